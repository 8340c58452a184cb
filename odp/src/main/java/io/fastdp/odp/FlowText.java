package io.fastdp.odp;

import io.fastdp.netlink.MalformedMessageException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * Formats and parses Open vSwitch datapath flows in the text syntax of {@code ovs-dpctl}. Immutable.
 *
 * <p>Unlike {@code ovs-dpctl}, it does not decode network service headers, ERSPAN options and user data, but writes
 * these rare attributes as plain bytes. Unknown kinds of keys and actions get names with their type number, such as
 * {@code key40} and {@code action30}.
 */
public final class FlowText {
    private static final String TCP_FLAGS = "SFPRU.ECN";
    private static final int[] TCP_FLAG_BITS = {0x2, 0x1, 0x8, 0x4, 0x20, 0x10, 0x40, 0x80, 0x100};

    private final boolean verbose;
    private final PortNames ports;
    private final Duration now;

    private FlowText(boolean verbose, PortNames ports, Duration now) {
        this.verbose = verbose;
        this.ports = ports;
        this.now = now;
    }

    /** Every field with its mask, as {@code dump-flows -m} prints them; vports by number. */
    public static FlowText verbose() {
        return new FlowText(true, PortNames.NONE, Duration.ZERO);
    }

    /** Only the matched fields, as {@code dump-flows} prints them; vports by number. */
    public static FlowText brief() {
        return new FlowText(false, PortNames.NONE, Duration.ZERO);
    }

    /** Returns a format that prints vports by name, where they have one. */
    public FlowText withPortNames(Map<VportNumber, String> names) {
        return new FlowText(verbose, new PortNames(names), now);
    }

    /**
     * Returns a format that knows the current time, from which the age of a flow's last use is computed.
     *
     * @param monotonicNow on the clock of {@link FlowStats#used}
     */
    public FlowText at(Duration monotonicNow) {
        return new FlowText(verbose, ports, monotonicNow);
    }

    /** The match alone. */
    public String format(FlowMatch match) {
        return new KeyFormatter(verbose, ports).format(match);
    }

    /** The key of a packet. */
    public String format(FlowKeys keys) {
        KeyFormatter formatter = new KeyFormatter(verbose, ports);
        return String.join(",", keys.keys().stream().map(formatter::format).toList());
    }

    /** A list of actions; {@code drop} for the empty one. */
    public String formatActions(List<Action> actions) {
        return new ActionFormatter(ports).format(actions);
    }

    /** A whole flow on one line. */
    public String format(Flow flow) {
        StringBuilder text = new StringBuilder();
        if (verbose) {
            flow.ufid().ifPresent(ufid -> text.append("ufid:").append(ufid).append(", "));
        }
        FlowStats stats = flow.stats();
        text.append(format(flow.match()));
        text.append(", packets:").append(Long.toUnsignedString(stats.packets()));
        text.append(", bytes:").append(Long.toUnsignedString(stats.bytes()));
        text.append(", used:").append(stats.age(now).map(FlowText::seconds).orElse("never"));
        if (stats.tcpFlags() != 0) {
            text.append(", flags:").append(tcpFlags(stats.tcpFlags()));
        }
        if (verbose) {
            text.append(", dp:ovs");
        }
        return text.append(", actions:").append(formatActions(flow.actions())).toString();
    }

    private static String seconds(Duration age) {
        return String.format(Locale.ROOT, "%.3fs", BigDecimal.valueOf(age.toMillis(), 3));
    }

    private static String tcpFlags(int flags) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < TCP_FLAG_BITS.length; i++) {
            if ((flags & TCP_FLAG_BITS[i]) != 0) {
                text.append(TCP_FLAGS.charAt(i));
            }
        }
        return text.toString();
    }

    /**
     * Reads a match.
     *
     * @throws FlowTextException if the text is anything else
     */
    public FlowMatch parseMatch(String text) {
        return parseWhole(text, new KeyParser(ports)::parseMatch);
    }

    /**
     * Reads a list of actions.
     *
     * @throws FlowTextException if the text is anything else
     */
    public List<Action> parseActions(String text) {
        return List.copyOf(parseWhole(text, new ActionParser(ports)::parse));
    }

    private static <T> T parseWhole(String text, Function<TextCursor, T> parser) {
        TextCursor cursor = new TextCursor(text);
        try {
            T parsed = parser.apply(cursor);
            if (!cursor.atEnd()) {
                throw cursor.failure("unexpected text");
            }
            return parsed;
        } catch (MalformedMessageException e) {
            throw cursor.failure(String.valueOf(e.getMessage()));
        }
    }
}
