package io.fastdp.agent.cli.container;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.cli.client.AgentClient;
import io.fastdp.agent.cli.client.ResponseTimeout;
import io.fastdp.agent.cli.terminal.Arguments;
import io.fastdp.agent.cli.terminal.Command;
import io.fastdp.agent.cli.terminal.Console;
import io.fastdp.agent.cli.terminal.Option;
import io.fastdp.agent.cli.terminal.UsageException;
import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * {@code fastdp attach} and {@code fastdp expose}: connect a container, or the host itself, to the network. Each sends
 * one request, which the agent applies completely or not at all. Used once.
 */
public final class AttachCommand extends AttachCommandBase {
    public AttachCommand(AgentClient agent, ContainerDirectory directory, Console console) {
        super(agent, directory, console);
    }

    public int run(List<String> arguments) throws UsageException, IOException {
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
            if (exposed.isSuccess() && read.option(Option.EXPOSED_NAME).isPresent()) {
                registerName(
                        exposed.body().lines().toList(),
                        read.option(Option.EXPOSED_NAME).get());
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
            DnsCommands.change(agent, "PUT", AttachmentService.EXPOSED, ipv4, Optional.of(name));
        } catch (IOException e) {
            console.err().println(name + " is not registered: " + e.getMessage());
        }
    }

    /** Validates the address arguments as the agent does, so that a mistake is reported before any request is sent. */
    private static List<String> wanted(List<String> words) {
        words.stream().map(RequestedAddress::parse).forEach(AttachCommand::refuseNetwork);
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
}
