package io.fastdp.multicast.trace;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.text.Abridged;
import io.fastdp.base.text.Plural;
import io.fastdp.diagnostics.trace.TraceFormatter;
import io.fastdp.multicast.status.FloodReasonText;
import io.fastdp.multicast.trace.GroupTrace.Copy;
import io.fastdp.multicast.trace.GroupTrace.Joined;
import io.fastdp.multicast.trace.GroupTrace.Node;
import io.fastdp.multicast.trace.GroupTrace.SenderFault;
import io.fastdp.multicast.trace.GroupView.Announcement;
import io.fastdp.multicast.trace.NodeMembers.Member;
import java.net.Inet6Address;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Formats a {@link GroupTrace} as text that fits one screen, or as JSON, which omits nothing. Pure. */
public final class GroupTraceFormatter {
    /** The most rows in the list of copies, and in the list of subscribers. */
    private static final int MAX_ROWS = 6;
    /** The most nodes that one row names. */
    private static final int MAX_NAMES = 3;

    private static final String PASSES = "passes";
    private static final String STOPS = "stops";
    private static final String SPARED = "spared";
    private static final String UNKNOWN = "unknown";

    private final GroupTrace trace;
    private final GroupSender sender;

    private record Row(String name, String verdict, String what, Optional<String> toDo) implements JsonRecord {
        Row(String name, String verdict, String what) {
            this(name, verdict, what, Optional.empty());
        }

        Row advising(String advice) {
            return new Row(name, verdict, what, Optional.of(advice));
        }
    }

    public GroupTraceFormatter(GroupTrace trace) {
        this.trace = trace;
        this.sender = trace.sender();
    }

    /** Returns the text, which ends with a newline. */
    public String text() {
        StringBuilder text = new StringBuilder(headline()).append('\n');
        toDo().ifPresent(line -> text.append("To do: ").append(line).append('\n'));
        section(text, sender.name(), senderSteps());
        section(text, trace.ownNode(), nodeSteps());
        section(text, "copies from " + trace.ownNode(), copyRows());
        section(text, "subscribers", subscriberRows());
        return text.toString().replaceAll("(?m) +$", "");
    }

    private static void section(StringBuilder text, String title, List<Row> rows) {
        if (!rows.isEmpty()) {
            text.append("  ").append(title).append('\n');
        }
        for (Row row : rows) {
            boolean isLong = row.name().length() > TraceFormatter.NAME;
            if (isLong) {
                text.append("    ").append(row.name()).append('\n');
            }
            text.append(TraceFormatter.wrap(
                    String.format(
                            "    %-" + TraceFormatter.NAME + "s  %-7s  ", isLong ? "" : row.name(), row.verdict()),
                    row.what()));
        }
    }

    private String group() {
        return InetAddresses.toAddrString(trace.group());
    }

    private String connection() {
        String address = sender.address().map(InetAddresses::toAddrString).orElse(sender.name());
        return (address.equals(sender.name()) ? address : sender.name() + " (" + address + ")") + " to the group "
                + group() + (trace.port() == 0 ? "" : ", " + trace.port() + "/udp");
    }

    private String headline() {
        long subscribers = trace.subscribers();
        String reached = subscribers == 1 ? "its subscriber" : "all " + subscribers + " subscribers";
        String missed =
                subscribers == 1 ? "its subscriber" : trace.missed().size() + " of " + subscribers + " subscribers";
        String unknown = "the subscribers of " + Plural.of(trace.unknown().size(), "node") + " are unknown";
        return connection() + ": "
                + switch (trace.outcome()) {
                    case ARRIVED -> "arrives at " + reached;
                    case NO_SUBSCRIBER -> "has no subscriber";
                    case LOST ->
                        firstFault()
                                .map(step -> "is lost: " + step.name() + " " + step.what())
                                .orElse("misses " + missed);
                    case LEFT ->
                        trace.agentError().isPresent()
                                ? "leaves the sender; its arrival cannot be observed from here"
                                : subscribers == 0
                                        ? "has no known subscriber; " + unknown
                                        : "arrives at " + Plural.of(subscribers, "subscriber") + "; " + unknown;
                }
                + (trace.isolated() == 0
                        ? ""
                        : "; --isolate-subnets keeps it from " + Plural.of(trace.isolated(), "subscriber")
                                + " in other networks")
                + ignoring();
    }

    /** Points out containers that receive the probe but discard it, since the user probably means one of them. */
    private String ignoring() {
        if (trace.outcome() == GroupTrace.Outcome.LOST) {
            return "";
        }
        long elsewhere = trace.joined().stream()
                .filter(each -> !each.member().isSubscriber())
                .count();
        if (elsewhere > 0) {
            return "; " + Plural.of(elsewhere, "container") + (elsewhere == 1 ? " has" : " have")
                    + " joined on another interface";
        }
        boolean isPortClosed = trace.joined().stream()
                .anyMatch(each -> each.member().isSubscriber() && !each.member().listens());
        return isPortClosed ? "; not every subscriber listens at that port" : "";
    }

    private Optional<Row> firstFault() {
        return trace.senderFaults().stream().findFirst().map(this::step);
    }

    private Optional<String> toDo() {
        return firstFault()
                .flatMap(Row::toDo)
                .or(() ->
                        worstFirst().flatMap(each -> row(each).toDo().stream()).findFirst())
                .or(() -> trace.outcome() == GroupTrace.Outcome.NO_SUBSCRIBER && trace.isolated() == 0
                        ? Optional.of(
                                "check that the receiver joins the group: 'ip maddr' in its container lists its groups")
                        : Optional.empty());
    }

    private Row step(SenderFault fault) {
        boolean isIpv6 = trace.group() instanceof Inet6Address;
        String device = sender.device();
        // Linux puts a route for ff00::/8 on every interface into the table "local", which it consults first.
        String route = isIpv6
                ? "'ip -6 route add multicast " + group() + " dev " + device + " table local'"
                : "'ip route add " + group() + " dev " + device + "'";
        String select = "run " + route + " in " + sender.name() + ", or make the program select " + device;
        return switch (fault) {
            case INTERFACE_DOWN ->
                new Row(device, STOPS, "is down, or its port on the bridge is")
                        .advising("set both up with 'ip link set'");
            case NO_ADDRESS ->
                new Row(device, STOPS, "has no " + (isIpv6 ? "IPv6" : "IPv4") + " address")
                        .advising("use a group of the other IP family, or give " + sender.name() + " such an address");
            case NO_ROUTE -> new Row("routing table", STOPS, "has no route for the group").advising(select);
            case OTHER_INTERFACE ->
                new Row(
                                "routing table",
                                STOPS,
                                "chooses " + sender.routedBy().orElseThrow() + ", but fastdp's interface is " + device)
                        .advising(select);
            case REFUSED ->
                new Row(
                                device,
                                STOPS,
                                "does not send it: the kernel reports "
                                        + trace.sendError().orElseThrow())
                        .advising("look for a rule that drops it: 'nft list ruleset' in " + sender.name());
            case NOT_ALLOWED ->
                new Row("agent", STOPS, "drops all multicast from pods, because it runs with --allow-mcast=false")
                        .advising("remove that flag from the agent on " + trace.ownNode());
            case ISOLATED ->
                new Row("network policy", STOPS, "blocks the sender's multicast")
                        .advising(explain(sender.name(), group()));
        };
    }

    private static String explain(String source, String destination) {
        return "'fastdp policy explain " + source + " " + destination + " 9/udp' names the policy and the remedy";
    }

    private List<Row> senderSteps() {
        List<SenderFault> faults = trace.senderFaults();
        List<Row> steps = new ArrayList<>();
        boolean isMisrouted = faults.contains(SenderFault.NO_ROUTE) || faults.contains(SenderFault.OTHER_INTERFACE);
        if (sender.canSend() && !isMisrouted) {
            steps.add(new Row(
                    "routing table",
                    PASSES,
                    trace.isLinkScoped()
                            ? "does not apply to a link-local group: the program must select " + sender.device()
                            : "chooses " + sender.device() + ", fastdp's interface"));
        }
        faults.stream().filter(fault -> !fault.isOnNode()).map(this::step).forEach(steps::add);
        if (isMisrouted && trace.isProbeSent() && trace.agentError().isEmpty()) {
            steps.add(new Row(
                    sender.device(), PASSES, "sends the probe anyway, like a program that selects this interface"));
        }
        return steps;
    }

    private List<Row> nodeSteps() {
        if (trace.agentError().isPresent()) {
            return List.of(new Row(
                    "agent",
                    UNKNOWN,
                    "cannot be asked for the copies and the subscribers: "
                            + trace.agentError().get()));
        }
        List<Row> faults = trace.senderFaults().stream()
                .filter(SenderFault::isOnNode)
                .map(this::step)
                .toList();
        if (!faults.isEmpty()) {
            return faults;
        }
        String what = trace.isAlwaysFlooded()
                ? "never applies to this group, so every node gets a copy"
                : !trace.view().isSnooping()
                        ? "is off, so every neighbour gets a copy"
                        : trace.view()
                                .kernelError()
                                .map(error -> "is on, but VXLAN carries all groups: " + error)
                                .orElse("is on, so copies go only towards subscribers");
        return List.of(new Row("snooping", PASSES, what));
    }

    /** Lists the neighbours with subscribers on or behind them one by one, and merges others that are alike. */
    private List<Row> copyRows() {
        if (!trace.isProbeSent()) {
            return List.of();
        }
        List<Copy> sorted = trace.copies().stream()
                .sorted(Comparator.comparing(copy -> !hasSubscribers(copy)))
                .toList();
        ImmutableListMultimap<String, Copy> alike = Multimaps.index(
                sorted,
                copy -> hasSubscribers(copy) && isFiltered() ? copy.neighbour().peer() : what(copy));
        List<Row> rows = new ArrayList<>();
        int others = 0;
        for (List<Copy> copies : Multimaps.asMap(alike).values()) {
            Copy first = copies.get(0);
            List<Node> neighbours = copies.stream().map(Copy::neighbour).toList();
            // The spared neighbours are the effect of snooping, so their first row is always shown.
            boolean isFirstSpared = !first.isSent()
                    && rows.stream().noneMatch(row -> row.verdict().equals(SPARED));
            if (rows.size() < MAX_ROWS - 1 || isFirstSpared) {
                rows.add(merged(neighbours, first.isSent() ? "sent" : SPARED, what(first)));
            } else {
                others += copies.size();
            }
        }
        addRest(rows, others, "neighbour");
        return List.copyOf(rows);
    }

    private static Row merged(List<Node> nodes, String verdict, String what) {
        return nodes.size() == 1
                ? new Row(nodes.get(0).name(), verdict, what)
                : new Row(Plural.of(nodes.size(), "node"), verdict, names(nodes) + ": " + what);
    }

    private static void addRest(List<Row> rows, long others, String noun) {
        if (others != 0) {
            rows.add(new Row("", "", "and " + Plural.of(others, "more " + noun) + " (see --json)"));
        }
    }

    private boolean isFiltered() {
        return trace.view().isSnooping() && !trace.isAlwaysFlooded();
    }

    private static Stream<Node> served(Copy copy) {
        return Stream.concat(Stream.of(copy.neighbour()), copy.behind().stream());
    }

    private boolean hasSubscribers(Copy copy) {
        return served(copy)
                .anyMatch(node -> trace.view().announcementOf(node.peer()).subscribers() > 0
                        || node.members().stream()
                                .flatMap(found -> found.members().stream())
                                .anyMatch(Member::isSubscriber));
    }

    private String what(Copy copy) {
        Node neighbour = copy.neighbour();
        if (!copy.isSent()) {
            return "no subscriber is announced there"
                    + (copy.behind().isEmpty() ? "" : ", nor on " + names(copy.behind()) + " behind it");
        }
        String overlay =
                "over " + (neighbour.isSleeve() ? "sleeve" : "VXLAN") + (neighbour.isEncrypted() ? ", encrypted" : "");
        if (trace.view().withheld().contains(neighbour.peer())) {
            return overlay + "; no subscriber is announced there, but the filter is not in force";
        }
        if (!isFiltered()) {
            return overlay + (copy.behind().isEmpty() ? "" : "; relayed to " + names(copy.behind()));
        }
        List<String> reasons = served(copy)
                .filter(node -> trace.view().announcementOf(node.peer()).wantsCopy())
                .sorted(Comparator.comparing(
                        node -> trace.view().announcementOf(node.peer()).subscribers() == 0))
                .map(node -> (node.equals(neighbour) ? "" : "relayed to " + node.name() + ": ")
                        + reason(trace.view().announcementOf(node.peer())))
                .toList();
        return reasons.isEmpty()
                ? overlay + "; it was the next hop to a subscriber until a few seconds ago"
                : overlay + "; " + Abridged.join(reasons, MAX_NAMES, "; ");
    }

    private static String reason(Announcement announced) {
        if (announced.subscribers() > 0) {
            return Plural.of(announced.subscribers(), "subscriber");
        }
        return announced
                .flood()
                .map(reason -> "all groups, because on that node " + FloodReasonText.of(reason))
                .orElseGet(() ->
                        "a subscriber of " + announced.alias().orElseThrow() + ", which has the same MAC address");
    }

    private Stream<Joined> worstFirst() {
        return trace.joined().stream()
                .sorted(Comparator.comparing((Joined each) -> !each.member().isMissed())
                        .thenComparing(each -> each.member().isSubscriber())
                        .thenComparing(each -> each.member().listens()));
    }

    private List<Row> subscriberRows() {
        List<Row> rows =
                new ArrayList<>(worstFirst().limit(MAX_ROWS).map(this::row).toList());
        addRest(rows, (long) trace.joined().size() - rows.size() + trace.omitted(), "subscriber");
        Multimaps.asMap(Multimaps.index(trace.unknown(), this::whyUnknown)).entrySet().stream()
                .limit(MAX_ROWS)
                .forEach(alike -> rows.add(merged(alike.getValue(), UNKNOWN, alike.getKey())));
        return rows;
    }

    private String whyUnknown(Node node) {
        int announced = trace.view().announcementOf(node.peer()).subscribers();
        return node.trouble() + (announced == 0 ? "" : "; it has announced " + Plural.of(announced, "subscriber"));
    }

    private Row row(Joined joined) {
        Member member = joined.member();
        String name = member.name();
        String on = "on " + joined.node().name();
        if (!member.isSubscriber()) {
            String what = "; it has joined on " + member.joinedOn() + ", but fastdp's interface is " + member.device();
            return new Row(name, "ignores", on + what)
                    .advising("make the program in " + name + " join the group on " + member.device());
        }
        if (member.isMissed()) {
            return missed(member, joined.node());
        }
        return member.listens()
                ? new Row(name, "reached", on)
                : new Row(name, "reached", on + "; no program there listens at port " + trace.port())
                        .advising("compare the ports of the sender and of " + name + ": 'ss -lun' there lists them");
    }

    private Row missed(Member member, Node node) {
        String here = trace.ownNode();
        String there = node.name();
        Function<String, Row> because = why -> new Row(member.name(), "missed", "on " + there + "; " + why);
        if (member.blocked().isPresent()) {
            return because.apply("a network policy blocks it").advising(explain(group(), member.name()));
        }
        return switch (trace.lossAt(node)) {
            case NOT_SENT -> because.apply("the probe was not sent");
            case NO_PATH ->
                because.apply(here + " has no path to that node")
                        .advising("run 'fastdp doctor' on " + here + " and on " + there);
            case WITHHELD ->
                because.apply("no announcement of its membership has reached " + here)
                        .advising("check 'fastdp status multicast' on " + there + ", and that no firewall in "
                                + member.name() + " drops IGMP or MLD");
            case BETWEEN_NODES ->
                because.apply("the probe does not reach that node")
                        .advising("'fastdp verify' shows whether unicast to " + there
                                + " fails too; if not, look for a rule that drops multicast on " + here
                                + ": 'nft list ruleset'");
            case ON_ITS_NODE ->
                because.apply("the probe reaches that node, but its bridge does not pass it on")
                        .advising("look for a rule that drops multicast on " + there
                                + ": 'nft list ruleset', 'fastdp doctor'");
        };
    }

    private static String names(List<Node> nodes) {
        return Abridged.join(nodes.stream().map(Node::name).sorted().toList(), MAX_NAMES);
    }

    private record Output(
            String connection,
            String outcome,
            String summary,
            Optional<String> toDo,
            Optional<String> notSeen,
            String group,
            boolean alwaysFlooded,
            Optional<Boolean> snooping,
            List<Row> steps,
            List<CopyEntry> copies,
            List<Subscriber> subscribers,
            long omittedSubscribers,
            List<UnknownNode> unknown)
            implements JsonRecord {}

    private record CopyEntry(String node, boolean sent, String overlay, List<String> behind, String what)
            implements JsonRecord {}

    private record Subscriber(@JsonUnwrapped Row row, String node, String joinedOn) implements JsonRecord {}

    private record UnknownNode(String node, String what) implements JsonRecord {}

    /** Returns the trace as one line of JSON. */
    public String json() {
        return JsonWriter.compact(new Output(
                connection(),
                trace.outcome().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                headline(),
                toDo(),
                trace.agentError(),
                group(),
                trace.isAlwaysFlooded(),
                trace.agentError().isEmpty() ? Optional.of(trace.view().isSnooping()) : Optional.empty(),
                Stream.concat(senderSteps().stream(), nodeSteps().stream()).toList(),
                trace.isProbeSent() ? trace.copies().stream().map(this::entry).toList() : List.of(),
                worstFirst().map(this::entry).toList(),
                trace.omitted(),
                trace.unknown().stream()
                        .map(node -> new UnknownNode(node.name(), whyUnknown(node)))
                        .toList()));
    }

    private CopyEntry entry(Copy copy) {
        Node node = copy.neighbour();
        List<String> behind = copy.behind().stream().map(Node::name).toList();
        return new CopyEntry(node.name(), copy.isSent(), node.isSleeve() ? "sleeve" : "fastdp", behind, what(copy));
    }

    private Subscriber entry(Joined joined) {
        return new Subscriber(row(joined), joined.node().name(), joined.member().joinedOn());
    }
}
