package io.fastdp.diagnostics.packetpath;

import io.fastdp.diagnostics.report.Advice;
import java.util.List;

/**
 * Describes a sysctl, firewall rule or route of this host that drops or misroutes a packet, and how to fix it.
 * Immutable.
 *
 * @param name the name of the setting, rule or route at fault; {@link #HOST} for the host as a whole
 * @param what what it does to the packet, and why, worded to follow the name in a sentence
 * @param advice the advice for the operator, in the markup of {@link Advice#parse}
 * @param repair the arguments of a command that fixes the fault safely; empty if there is none
 */
public record HostFault(String name, String what, String advice, List<String> repair) {
    public static final String HOST = "this host";

    public HostFault {
        repair = List.copyOf(repair);
    }

    /** A fault that no single command repairs. */
    HostFault(String name, String what, String advice) {
        this(name, what, advice, List.of());
    }

    /** The advice as plain text. */
    public String toDo() {
        return Advice.parse(advice).text();
    }

    /** Returns whether the cause is a single setting that a command can change. */
    boolean isSetting() {
        return !repair.isEmpty();
    }

    /** Returns a sentence without the final period. */
    @Override
    public String toString() {
        return name + " " + what;
    }
}
