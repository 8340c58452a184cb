package io.fastdp.diagnostics.report;

import io.fastdp.base.json.JsonRecord.Capitalized;
import java.util.List;

/**
 * The state of the eBPF cache, which only an agent with {@code --ebpf} reports. Immutable.
 *
 * @param state {@code on}, {@code starting}, or the code of the reason why the cache is off
 * @param summary the state in words
 * @param containers the containers whose connections may be cached
 * @param cards the network cards that have the programs
 */
public record CacheReport(String state, String summary, int containers, List<String> cards) implements Capitalized {
    public static final Section<CacheReport> SECTION = new Section<>("EBPF", CacheReport.class);

    /** A kernel that is too old is no failure: a new network has the flag on all hosts, whatever their kernels. */
    public boolean hasFailed() {
        return !state.equals("on") && !state.equals("starting") && !state.equals("no_tcx");
    }
}
