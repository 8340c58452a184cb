package io.fastdp.diagnostics.trace;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.IptablesEvaluator;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks this node's kernel whether the destination of {@code fastdp policy explain} only leads to a pod. Blocks. */
public final class ForwardedPorts {
    private record Explanation(String verdict, End source, End destination, String port) implements JsonRecord {}

    private record End(Optional<InetAddress> address, Optional<String> pod, Optional<String> node)
            implements JsonRecord {}

    private static final Pattern PORT = Pattern.compile("(\\d{1,5})/(tcp|udp)");

    private ForwardedPorts() {}

    /**
     * Returns whether it is a NodePort, a local hostPort or an external address of a Service.
     *
     * @param explanation the agent's response in JSON, which has the addresses
     */
    public static boolean isForwarded(NetlinkKernel kernel, String explanation) throws IOException {
        Explanation asked = JsonField.parse(explanation).asLenient(Explanation.class);
        Matcher port = PORT.matcher(asked.port());
        if (!port.matches()
                || asked.source().address().isEmpty()
                || asked.destination().address().isEmpty()
                || asked.destination().pod().isPresent()) {
            return false;
        }
        InetAddress destination = asked.destination().address().get();
        Set<InetAddress> own = new HashSet<>();
        List<InetAddress> candidates = new ArrayList<>(List.of(destination));
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            route.addresses().list().forEach(each -> own.add(each.prefix().address()));
            // Another node has the same NodePorts as this one. It translates after this node has judged the egress.
            if (asked.destination().node().isPresent() && asked.verdict().equals("allowed")) {
                route.routes().ask(RouteQuestion.to(destination)).source().ifPresent(candidates::add);
            }
        }
        IptablesEvaluator rules = FirewallSimulator.readWithServices(kernel, IpVersion.of(destination))
                .iptables();
        for (InetAddress address : candidates) {
            TracedConnection question = new TracedConnection(
                    asked.source().address().get(),
                    address,
                    port.group(2).equals("tcp") ? IpProtocols.TCP : IpProtocols.UDP,
                    Integer.parseInt(port.group(1)));
            if (ServiceBackends.find(kernel, question, rules, HostResourceNames.DEFAULT_BRIDGE, own)
                    .isPresent()) {
                return true;
            }
        }
        return false;
    }
}
