package io.fastdp.diagnostics.verify;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.diagnostics.rpc.RpcKind;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** A feature's part of one run of {@code fastdp verify}, on the command's side. It follows the tests of unicast. */
public interface VerifyExtension {
    /**
     * A node that has a test endpoint.
     *
     * @param name its name, safe to print
     */
    record Node(String peer, String name, VerifyRpc.Endpoint endpoint) {}

    /** Sends one step of the run to several nodes. */
    interface Requests {
        /** Returns the responses by peer name. It omits a node that has not responded, and reports that itself. */
        <Q extends JsonRecord, R extends JsonRecord> Map<String, R> send(
                RpcKind<Q, R> step, Q request, List<String> peers) throws IOException;
    }

    /**
     * The run so far.
     *
     * @param overIpv4 whether unicast works between two peers
     * @param overIpv6 the same for IPv6; empty if fewer than two endpoints have it
     */
    record Run(
            String id,
            List<Node> nodes,
            Requests requests,
            BiPredicate<String, String> overIpv4,
            Optional<BiPredicate<String, String>> overIpv6) {}

    /**
     * The outcome of the test.
     *
     * @param untested what could not be tested, which makes the run inconclusive
     * @param lines the summary for people
     * @param summary the summary for programs
     */
    record Result(List<String> faults, List<String> untested, List<String> lines, Sections summary) {}

    /** What is being tested, for the line that shows the progress. */
    String subject();

    Result run(Run run) throws IOException;
}
