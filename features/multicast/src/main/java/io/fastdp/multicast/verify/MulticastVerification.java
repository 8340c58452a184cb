package io.fastdp.multicast.verify;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.report.Section;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.verify.VerifyExtension;
import io.fastdp.diagnostics.verify.VerifyRpcHandler;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.multicast.trace.GroupProbe;
import io.fastdp.multicast.trace.GroupView;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Tests the group that {@code --group} names, or else a random group of each IP version. */
public record MulticastVerification(Optional<InetAddress> named) implements VerifyExtension {
    private static final Section<MulticastCheck.Summary> SUMMARY =
            new Section<>("multicast", MulticastCheck.Summary.class);
    /** The agent's multicast settings are the same for every group. */
    private static final InetAddress ALL_HOSTS = InetAddresses.forString("224.0.0.1");

    public static MulticastVerification of(Arguments options) throws UsageException {
        Optional<String> text = options.option(Option.GROUP);
        Optional<InetAddress> group = text.flatMap(GroupProbe::parseGroup);
        if (text.isPresent() && group.isEmpty()) {
            throw new UsageException(Option.GROUP + ": \"" + text.get()
                    + "\" is not a multicast address, such as 239.1.1.1\n" + Command.VERIFY.usage());
        }
        return new MulticastVerification(group);
    }

    /**
     * Registers the agent's side of the test.
     *
     * @param groups returns what the agent knows about a group
     */
    public static void serve(PeerRpc rpc, VerifyRpcHandler verify, Function<InetAddress, GroupView> groups) {
        verify.describe(() -> {
            GroupView view = groups.apply(ALL_HOSTS);
            return MulticastRpc.SETTINGS.with(new MulticastRpc.Multicast(view.isAllowed(), view.isSnooping()));
        });
        var steps = verify.part(
                MulticastSteps.class,
                (namespace, run) ->
                        new MulticastSteps(namespace, run, rpc.self().toString(), groups));
        rpc.register(
                MulticastRpc.JOIN, (from, request) -> steps.of(request.run()).join(request));
        rpc.register(
                MulticastRpc.SEND, (from, request) -> steps.of(request.run()).send(request));
        rpc.register(
                MulticastRpc.COUNT, (from, request) -> steps.of(request.run()).count(request));
    }

    @Override
    public String subject() {
        return "multicast";
    }

    @Override
    public Result run(Run run) throws IOException {
        MulticastCheck check = new MulticastCheck(run.id(), run.nodes(), run.requests());
        SecureRandom random = new SecureRandom();
        List<InetAddress> groups = named.map(List::of)
                .orElseGet(() ->
                        List.of(MulticastCheck.randomGroup(false, random), MulticastCheck.randomGroup(true, random)));
        List<String> untested = new ArrayList<>();
        for (InetAddress group : groups) {
            if (!(group instanceof Inet6Address)) {
                check.test(group, run.overIpv4());
            } else if (run.overIpv6().isPresent()) {
                check.test(group, run.overIpv6().get());
            } else if (named.isPresent()) {
                untested.add("the group: fewer than two nodes give containers IPv6 addresses");
            }
        }
        return new Result(check.faults(), untested, check.lines(), SUMMARY.with(check.summary()));
    }
}
