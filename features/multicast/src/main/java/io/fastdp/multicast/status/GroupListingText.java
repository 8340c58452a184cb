package io.fastdp.multicast.status;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Columns;
import io.fastdp.base.text.Plural;
import io.fastdp.multicast.status.GroupListing.Entry;
import io.fastdp.multicast.status.GroupListing.FloodedNode;
import io.fastdp.multicast.status.GroupListing.SubscribedNode;
import io.fastdp.multicast.status.GroupListing.Subscriber;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Renders a {@link GroupListing} for a terminal. Unless everything is asked for, the text fits one screen, and says what
 * it leaves out. Pure.
 */
public final class GroupListingText {
    /** A screen of 24 lines, without the prompt. */
    private static final int SCREEN = 23;

    private static final int MIN_ROWS = 5;
    /** The characters that a list of names may take before the remaining names are only counted. */
    private static final int NAMES_WIDTH = 30;

    private static final int MAX_NAME = 64;
    private static final String NOTHING = "-";
    private static final String THIS_NODE = "this node";

    private final GroupListing listing;
    private final boolean all;

    private GroupListingText(GroupListing listing, boolean all) {
        this.listing = listing;
        this.all = all;
    }

    /**
     * Returns the text.
     *
     * @param all whether every row is printed, however many there are
     */
    public static String of(GroupListing listing, boolean all) {
        return new GroupListingText(listing, all).text();
    }

    private String text() {
        List<String> after = new ArrayList<>();
        if (listing.group().isPresent()) {
            after.addAll(aliases());
        }
        after.addAll(flooded());
        listing.error()
                .ifPresent(error -> after.addAll(List.of(
                        "",
                        "The kernel does not filter, so VXLAN paths carry all groups: "
                                + LogMessageFormatter.singleLine(error))));
        int room = SCREEN - after.size();
        List<String> lines = listing.group().isPresent() ? oneGroup(room) : allGroups(room);
        return String.join("\n", Iterables.concat(lines, after)) + "\n";
    }

    private List<String> allGroups(int room) {
        List<Entry> groups = listing.groups();
        if (groups.isEmpty()) {
            return List.of(
                    listing.flooded().isEmpty()
                            ? "No container has joined a multicast group."
                            : "No multicast group is known. The nodes below may have subscribers.");
        }
        // The heading and up to three lines of remarks take the rest.
        List<Entry> shown = first(groups, Math.max(MIN_ROWS, room - 4));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "SUBSCRIBERS", "ON THIS NODE", "ON OTHER NODES"));
        boolean shortened = false;
        for (Entry entry : shown) {
            List<String> local =
                    fitting(entry.local().stream().map(GroupListingText::label).toList());
            List<String> nodes = fitting(labels(entry.nodes()));
            shortened |= local.size() < entry.localCount() || nodes.size() < entry.nodeCount();
            rows.add(List.of(
                    entry.group(),
                    Long.toString(entry.subscriberCount()),
                    joined(local, entry.localCount()),
                    joined(nodes, entry.nodeCount())));
        }
        List<String> lines = Columns.align(rows, 2);
        if (shown.size() < groups.size()) {
            lines.add("... and " + Plural.of(groups.size() - shown.size(), "more group")
                    + "; 'fastdp status multicast --all' lists them.");
        }
        if (!listing.complete()) {
            lines.add("Other nodes have more groups than the " + groups.size() + " that can be listed.");
        }
        if (shortened || !listing.complete()) {
            lines.add("'fastdp status multicast GROUP' lists all subscribers and nodes of a group.");
        }
        return lines;
    }

    private List<String> oneGroup(int room) {
        Entry entry = listing.groups().get(0);
        int nodes = entry.nodeCount() + (entry.localCount() > 0 ? 1 : 0);
        if (nodes == 0) {
            return List.of(entry.group() + " has no " + (listing.flooded().isEmpty() ? "" : "known ") + "subscribers.");
        }
        // The summary, a blank line, the heading and one remark take the rest.
        int rowsInAll = Math.max(MIN_ROWS, room - 4);
        List<Subscriber> local = first(entry.local(), Math.max(rowsInAll / 2, rowsInAll - entry.nodeCount()));
        List<SubscribedNode> others = first(entry.nodes(), rowsInAll - local.size());
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "SUBSCRIBERS"));
        local.forEach(subscriber -> rows.add(List.of(THIS_NODE, label(subscriber, subscriber.addresses()))));
        others.forEach(node ->
                rows.add(List.of(label(node.name(), node.nickName()), Plural.of(node.subscribers(), "subscriber"))));
        List<String> lines = new ArrayList<>(List.of(
                entry.group() + " has " + Plural.of(entry.subscriberCount(), "subscriber") + " on "
                        + Plural.of(nodes, "node") + ".",
                ""));
        lines.addAll(Columns.align(rows, 2));
        List<String> omitted = new ArrayList<>();
        if (local.size() < entry.localCount()) {
            omitted.add(entry.localCount() - local.size() + " more on this node");
        }
        if (others.size() < entry.nodeCount()) {
            omitted.add(Plural.of(entry.nodeCount() - others.size(), "more node"));
        }
        if (!omitted.isEmpty()) {
            lines.add("... and " + String.join(" and ", omitted) + "; 'fastdp status multicast " + entry.group()
                    + " --all' lists them.");
        }
        return Collections.unmodifiableList(lines);
    }

    /** The other groups of the MAC address, whose nodes are sent this group as well. */
    private List<String> aliases() {
        List<Entry> aliases = listing.groups().subList(1, listing.groups().size());
        if (aliases.isEmpty()) {
            return List.of();
        }
        List<String> lines = new ArrayList<>(
                List.of("", "Also sent to the nodes of these groups, which have the same MAC address:"));
        List<Entry> shown = first(aliases, 2);
        for (Entry alias : shown) {
            List<String> nodes = new ArrayList<>(alias.localCount() > 0 ? List.of(THIS_NODE) : List.of());
            nodes.addAll(labels(alias.nodes()));
            lines.add("  " + alias.group() + ": " + joined(all ? nodes : fitting(nodes), nodes.size()));
        }
        if (shown.size() < aliases.size()) {
            lines.add("  ... and " + Plural.of(aliases.size() - shown.size(), "more group") + "; --all lists them.");
        }
        return Collections.unmodifiableList(lines);
    }

    private List<String> flooded() {
        if (listing.flooded().isEmpty()) {
            return List.of();
        }
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        for (FloodedNode node : listing.flooded()) {
            byReason.computeIfAbsent(node.reason(), reason -> new ArrayList<>())
                    .add(node.isLocal() ? THIS_NODE : label(node.name(), node.nickName()));
        }
        List<String> lines = new ArrayList<>();
        boolean shortened = false;
        for (Map.Entry<String, List<String>> reason : byReason.entrySet()) {
            List<String> nodes = reason.getValue();
            List<String> named = all ? nodes : fitting(nodes);
            shortened |= named.size() < nodes.size();
            lines.add("  " + joined(named, nodes.size()) + ": " + FloodReasonText.ofCode(reason.getKey()));
        }
        lines.addAll(0, List.of("", "Nodes that are sent all groups" + (shortened ? " (--all names them all):" : ":")));
        return Collections.unmodifiableList(lines);
    }

    private <T> List<T> first(List<T> rows, int limit) {
        return all ? rows : rows.stream().limit(limit).toList();
    }

    /** The first name, and as many more as fit. */
    private static List<String> fitting(List<String> names) {
        int count = Math.min(1, names.size());
        while (count < names.size()
                && String.join(", ", names.subList(0, count + 1)).length() <= NAMES_WIDTH) {
            count++;
        }
        return names.subList(0, count);
    }

    private static String joined(List<String> names, int total) {
        return total == 0
                ? NOTHING
                : String.join(", ", names) + (names.size() < total ? " and " + (total - names.size()) + " more" : "");
    }

    private static List<String> labels(List<SubscribedNode> nodes) {
        return nodes.stream().map(node -> label(node.name(), node.nickName())).toList();
    }

    /** A nickname comes from another node, and could contain terminal escape sequences. */
    private static String label(String name, String nickName) {
        return nickName.isEmpty() ? name : Ascii.truncate(LogMessageFormatter.singleLine(nickName), MAX_NAME, "...");
    }

    private static String label(Subscriber subscriber) {
        return label(subscriber, subscriber.addresses().stream().limit(1).toList());
    }

    private static String label(Subscriber subscriber, List<String> addresses) {
        return subscriber.name() + (addresses.isEmpty() ? "" : " (" + String.join(", ", addresses) + ")");
    }
}
