package io.fastdp.agent.cli.container;

import io.fastdp.agent.cli.client.AgentClient;
import io.fastdp.agent.cli.terminal.Arguments;
import io.fastdp.agent.cli.terminal.Command;
import io.fastdp.agent.cli.terminal.Console;
import io.fastdp.agent.cli.terminal.UsageException;
import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.report.AllocatedAddresses;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code fastdp detach} and {@code fastdp hide}: remove addresses from a container or the host's bridge, and then
 * release them to the allocator. Used once.
 */
public final class DetachCommand extends AttachCommandBase {
    public DetachCommand(AgentClient agent, ContainerDirectory directory, Console console) {
        super(agent, directory, console);
    }

    public int run(List<String> arguments) throws UsageException, IOException {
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
        List<Cidr> held = new ArrayList<>();
        for (String text : reply.isSuccess() ? reply.body().strip().split("\\s+") : new String[0]) {
            if (!text.isEmpty()) {
                held.add(Cidr.parse(text));
            }
        }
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
                console.err().println("fastdp: " + address + " is not on " + target);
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
}
