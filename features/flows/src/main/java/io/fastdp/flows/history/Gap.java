package io.fastdp.flows.history;

import com.google.common.base.Ascii;
import io.fastdp.base.log.LogMessageFormatter;
import java.util.stream.Stream;

/** The reasons why a history can be incomplete. Their codes are part of the stored format. */
public enum Gap {
    MISSED("%d connections, because their source tried too many destinations, or the kernel's table was full"),
    EVICTED("%d rows of the source with the most rows, because the history was full"),
    INTERRUPTED("%d seconds in which the node may not have counted"),
    DAMAGED("some or all earlier rows, because the history file was damaged"),
    ONLY_TCP("other protocols than TCP between containers, because br_netfilter was off"),
    UNNAMED("%d connections whose ends have yet to be named"),
    LOST("%d connections, because the agent was killed before it had named their ends"),
    FAILING("connections while counting failed; the agent's log says why");

    private final String format;

    Gap(String format) {
        this.format = format;
    }

    public String code() {
        return Ascii.toLowerCase(name()).replace('_', '-');
    }

    /** Describes a gap for the operator. An unknown code, which a later release may send, is shown as it is. */
    public static String describe(String code, long count) {
        return Stream.of(values())
                .filter(each -> each.code().equals(code))
                .findFirst()
                .map(it -> it.format.formatted(count))
                .orElseGet(() -> LogMessageFormatter.singleLine(code));
    }
}
