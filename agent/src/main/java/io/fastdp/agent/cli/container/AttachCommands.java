package io.fastdp.agent.cli.container;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.fastdp.agent.cli.client.IpamApiClient;
import io.fastdp.agent.cli.client.ResponsePrinter;
import io.fastdp.agent.feature.Features;
import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.report.AllocatedAddresses;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.AgentTimeoutException;
import io.fastdp.feature.client.ResponseTimeout;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code fastdp attach}, {@code expose}, {@code detach} and {@code hide}: connect a container, or the host itself, to
 * the network, or remove its addresses and release them to the allocator. Used once.
 */
public final class AttachCommands {
    private static final Splitter WORDS = Splitter.onPattern("\\s").omitEmptyStrings();

    private final FeatureCommands.Context context;
    private final AgentClient agent;
    private final IpamApiClient addresses;
    private final ContainerDirectory directory;
    private final Console console;
    private final ResponsePrinter answers;

    public AttachCommands(FeatureCommands.Context context) throws IOException {
        this.context = context;
        this.directory = context.containersOfNode();
        this.agent = context.agent();
        this.console = context.console();
        this.addresses = new IpamApiClient(agent, console);
        this.answers = new ResponsePrinter(console);
    }

    /**
     * {@code fastdp attach}: connects a container to the network. Like {@link #expose}, it sends one request, which the
     * agent applies completely or not at all.
     */
    public int attach(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.ATTACH.parse(arguments);
        if (read.has(Option.REWRITE_HOSTS) || read.option(Option.ADD_HOST).isPresent()) {
            console.err().println("the container's /etc/hosts is not modified");
        }
        Optional<Duration> limit = ResponseTimeout.limit(read.option(Option.TIMEOUT));
        return guarded(() -> {
            AttachTarget target = AttachTarget.ContainerInterface.of(read, directory);
            List<String> wanted = wanted(read.words().subList(0, read.words().size() - 1));
            return answers.printIpam(target.attach(agent, wanted, addresses.timeout(limit)));
        });
    }

    /** {@code fastdp expose}: gives this host an address on the network. */
    public int expose(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.EXPOSE.parse(arguments);
        Optional<Duration> limit = ResponseTimeout.limit(read.option(Option.TIMEOUT));
        return guarded(() -> {
            HttpReply exposed = new AttachTarget.Host(!read.has(Option.WITHOUT_MASQUERADE), read.has(Option.HOST_ONLY))
                    .attach(agent, wanted(read.words()), addresses.timeout(limit));
            if (exposed.isSuccess()) {
                read.option(Option.EXPOSED_NAME)
                        .ifPresent(name -> registerName(exposed.body().lines().toList(), name));
            }
            return answers.printIpam(exposed);
        });
    }

    /** Registers a DNS name for the exposed addresses. A failure is reported, but the host stays exposed. */
    private void registerName(List<String> exposed, String name) {
        try {
            // Names are registered for the IPv4 address, and also resolve to its derived IPv6 addresses.
            List<String> ipv4 = exposed.stream()
                    .map(each -> Ipv6Range.ipv4Of(InetAddresses.forString(each)).getHostAddress())
                    .distinct()
                    .toList();
            List<String> arguments = new ArrayList<>(ipv4);
            arguments.addAll(List.of(AttachmentService.EXPOSED, "-h", name));
            Features.run("dns-add", arguments, context);
        } catch (IOException | UsageException e) {
            console.err().println(name + " is not registered: " + e.getMessage());
        }
    }

    /** Validates the address arguments as the agent does, so that a mistake is reported before any request is sent. */
    private static List<String> wanted(List<String> words) {
        words.stream().map(RequestedAddress::parse).forEach(AttachCommands::refuseNetwork);
        return words.isEmpty() ? List.of("net:default") : words;
    }

    private static void refuseNetwork(RequestedAddress wanted) {
        if (wanted instanceof RequestedAddress.Fixed fixed
                && fixed.address().isNetwork()
                && fixed.address().size() > 2) {
            throw new IllegalArgumentException(
                    fixed.address() + " is a network: use net:" + fixed.address() + " for a free address in it");
        }
    }

    /** {@code fastdp detach}: takes addresses from a container. */
    public int detach(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.DETACH.parse(arguments);
        return guarded(() -> {
            AttachTarget target = AttachTarget.ContainerInterface.of(read, directory);
            return detach(target, read.words().subList(0, read.words().size() - 1));
        });
    }

    /** {@code fastdp hide}: removes addresses that {@code expose} gave this host. */
    public int hide(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.HIDE.parse(arguments);
        return guarded(() -> detach(new AttachTarget.Host(true, false), read.words()));
    }

    private int detach(AttachTarget target, List<String> words) throws IOException {
        List<Cidr> named = new ArrayList<>();
        for (String word : words) {
            RequestedAddress wanted = RequestedAddress.parse(word);
            if (wanted instanceof RequestedAddress.Fixed fixed) {
                named.add(fixed.address());
            } else if (wanted instanceof RequestedAddress.Free free) {
                named.addAll(allocatedIn(target, free.subnet()));
            }
        }
        HttpReply list = addresses.list();
        if (list.isSuccess()) {
            return detach(target, named, Optional.of(AllocatedAddresses.read(list.body())));
        }
        // An address that the operator named can be detached even if address allocation is disabled.
        return !named.isEmpty() && list.status() == 404
                ? detach(target, named, Optional.empty())
                : answers.printIpam(list);
    }

    /** The target's addresses in a subnet, by default in the default subnet. */
    private List<Cidr> allocatedIn(AttachTarget target, Optional<Cidr> subnet) throws IOException {
        HttpReply reply = addresses.lookup(target.identifier(), subnet);
        List<Cidr> held = reply.isSuccess()
                ? WORDS.splitToStream(reply.body().strip()).map(Cidr::parse).toList()
                : List.of();
        if (held.isEmpty()) {
            throw new IllegalArgumentException(target.identifier() + " has no address in "
                    + subnet.map(Cidr::toString).orElse("the default subnet"));
        }
        return held;
    }

    private int detach(AttachTarget target, List<Cidr> named, Optional<AllocatedAddresses> allocations)
            throws IOException {
        List<Cidr> all = named.isEmpty()
                ? allocations.map(held -> held.of(target.identifier())).orElse(List.of())
                : named;
        if (all.isEmpty()) {
            return console.failed("no address is recorded for " + target.identifier()
                    + ": name the one to detach; 'fastdp ip list' shows what is recorded");
        }
        int worst = Console.OK;
        for (Cidr address : all) {
            worst = Math.max(worst, detach(target, address, allocations));
        }
        return worst;
    }

    private int detach(AttachTarget target, Cidr address, Optional<AllocatedAddresses> allocations) throws IOException {
        HttpReply detached = target.detach(agent, address);
        Optional<String> holder = allocations.flatMap(held -> held.holderOf(address.address()));
        if (!detached.isSuccess() || holder.isEmpty()) {
            if (detached.isSuccess() && detached.body().isBlank()) {
                console.note(address + " is not on " + target);
            }
            return answers.print(detached);
        }
        String free =
                "'fastdp ip free " + holder.get() + " " + address.address().getHostAddress() + "' releases it";
        if (detached.body().isBlank()) {
            return console.failed(
                    address + " is not on " + target + " and remains allocated to " + holder.get() + "; " + free);
        }
        answers.print(detached);
        // An address is its own identifier if the agent found it at startup without knowing its owner.
        boolean ours = holder.get().equals(target.identifier())
                || holder.get().equals(address.address().getHostAddress());
        return ours
                ? answers.printIpam(addresses.free(holder.get(), address.address()))
                : console.failed(address + " remains allocated to " + holder.get() + "; " + free);
    }

    /** The body of a command, which returns its exit status. */
    private interface Work {
        int run() throws UsageException, IOException;
    }

    /** Runs a command, and reports invalid arguments or an allocation timeout as one line. */
    private int guarded(Work work) throws UsageException, IOException {
        try {
            int status = work.run();
            if (status != Console.OK) {
                directory.docker().failure().ifPresent(console::note);
            }
            return status;
        } catch (IllegalArgumentException e) {
            return console.failed(String.valueOf(e.getMessage()));
        } catch (AgentTimeoutException e) {
            return console.failed(addresses.withState(String.valueOf(e.getMessage())));
        }
    }
}
