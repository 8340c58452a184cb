package io.fastdp.agent.cli.container;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.cli.client.IpamApiClient;
import io.fastdp.agent.cli.client.ResponsePrinter;
import io.fastdp.agent.cli.container.AttachedInterfaces.Port;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.report.AllocatedAddresses;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.ipam.AddressAssignments;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code fastdp ps}: lists the containers on this node with their IP and MAC addresses. The IP addresses come from the
 * agent's allocator, and the MAC addresses from the kernel. Interfaces that are attached to the bridge but have no
 * allocated address are listed last. Used once.
 */
public final class PsCommand {
    private final IpamApiClient client;
    private final AttachedInterfaces interfaces;
    private final ContainerDirectory directory;
    private final Console console;
    private final ResponsePrinter answers;

    public PsCommand(
            IpamApiClient client, AttachedInterfaces interfaces, ContainerDirectory directory, Console console) {
        this.directory = directory;
        this.client = client;
        this.interfaces = interfaces;
        this.console = console;
        this.answers = new ResponsePrinter(console);
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.PS.parse(arguments);
        HttpReply list = client.list();
        boolean off = list.status() == 404;
        if (!off && !list.isSuccess()) {
            return answers.printIpam(list);
        }
        AllocatedAddresses allocations =
                off ? new AllocatedAddresses(Map.of(), List.of(), List.of()) : AllocatedAddresses.read(list.body());
        int status = off ? answers.ipamDisabled() : Console.OK;
        List<Port> ports = List.of();
        try {
            ports = interfaces.list(read.value(Option.BRIDGE));
        } catch (IOException e) {
            status = console.failed("cannot read MAC addresses: " + e.getMessage());
        }
        print(read, rows(allocations, ports));
        directory.docker().failure().ifPresent(why -> console.note("ids and names may be missing: " + why));
        return status;
    }

    /**
     * A line of the output.
     *
     * @param key the identifier of its addresses, or the port if they are not recorded
     * @param rest the columns after the first
     */
    private record Row(String key, LocalInterface local, String rest) {}

    private void print(Arguments read, List<Row> rows) {
        List<LocalInterface> all = rows.stream().map(Row::local).toList();
        Set<LocalInterface> named =
                read.words().stream().flatMap(word -> find(word, all)).collect(Collectors.toSet());
        for (Row row : rows) {
            if (isSelected(row.key(), read.words()) || named.contains(row.local())) {
                String first =
                        read.has(Option.NAMES) ? directory.name(row.local()) : LogMessageFormatter.singleLine(id(row));
                console.out().println(first + " " + row.rest());
            }
        }
    }

    private Stream<LocalInterface> find(String word, List<LocalInterface> all) {
        return InetAddresses.isInetAddress(word)
                ? all.stream().filter(each -> each.addresses().contains(InetAddresses.forString(word)))
                : directory.find(word, all).stream().flatMap(match -> match.localInterfaces().stream());
    }

    /** An interface whose addresses are not recorded is shown by its port, unless Docker knows it. */
    private String id(Row row) {
        boolean isRecorded = !row.key().equals(row.local().port());
        return directory.id(
                isRecorded ? row.local() : new LocalInterface("", row.local().pod(), row.key(), Set.of()));
    }

    private static List<Row> rows(AllocatedAddresses allocations, List<Port> ports) {
        List<Row> rows = new ArrayList<>();
        Set<Port> recorded = new HashSet<>();
        allocations.byIdentifier().forEach((identifier, addresses) -> {
            if (identifier.equals(AddressAssignments.PROBE)) {
                return;
            }
            List<Port> of = ports.stream().filter(port -> has(port, addresses)).toList();
            recorded.addAll(of);
            rows.add(row(identifier, addresses, of));
        });
        ports.stream()
                .filter(port -> !recorded.contains(port) && !port.isBridge())
                .forEach(port -> rows.add(new Row(
                        port.device(),
                        new LocalInterface(port.identifier(), port.pod(), port.device(), port.addresses()),
                        port.mac() + texts(port.addresses()))));
        return rows;
    }

    private static Row row(String identifier, List<Cidr> addresses, List<Port> ports) {
        String macs = ports.isEmpty()
                ? "-"
                : ports.stream().map(port -> port.mac().toString()).collect(Collectors.joining(","));
        Set<InetAddress> ipv6 = ports.stream()
                .flatMap(port -> port.addresses().stream())
                .filter(each -> each instanceof Inet6Address && !each.isLinkLocalAddress())
                .collect(Collectors.toSet());
        Optional<Port> first = ports.stream().findFirst();
        LocalInterface local = new LocalInterface(
                identifier,
                first.flatMap(Port::pod),
                first.map(Port::device).orElse(""),
                Stream.concat(addresses.stream().map(Cidr::address), ipv6.stream())
                        .collect(Collectors.toSet()));
        return new Row(identifier, local, macs + " " + IpCommand.joined(addresses) + texts(ipv6));
    }

    private static boolean isSelected(String identifier, List<String> selectors) {
        return selectors.isEmpty()
                // 'fastdp attach' identifies containers as netns:NAME or pid:NUMBER.
                || selectors.stream()
                        .anyMatch(id -> identifier.startsWith(id)
                                || identifier.startsWith("netns:" + id)
                                || identifier.equals("pid:" + id));
    }

    private static boolean has(Port port, List<Cidr> addresses) {
        return addresses.stream()
                .anyMatch(address ->
                        port.addresses().stream().map(Ipv6Range::ipv4Of).anyMatch(address.address()::equals));
    }

    private static String texts(Set<InetAddress> addresses) {
        return addresses.stream()
                .map(address -> " " + InetAddresses.toAddrString(address))
                .sorted()
                .collect(Collectors.joining());
    }
}
