package io.fastdp.cni;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import java.nio.charset.StandardCharsets;

/**
 * The agent's response to {@code fastdp-cni}, the CNI executable on the host, which forwards each CNI call to the
 * agent. The response is either the final result of the call, or an instruction to run a delegated IPAM plugin.
 * Immutable.
 *
 * @param directive what {@code fastdp-cni} must do. A number tells it to exit with that status. {@code exec PLUGIN}
 *     tells it to run that IPAM plugin. {@code undo PLUGIN} tells it to call that plugin with DEL, and then to report a
 *     failure
 * @param text the data for the directive. With an exit status, it is the call's standard output. With {@code exec}, it
 *     is the plugin's standard input. With {@code undo}, it is the plugin's input, a NUL, and then the failed call's
 *     output
 * @param error the message of a failed call, for the agent's status; otherwise empty
 */
record CniResponse(String directive, String text, String error) {
    /** Success without output. */
    static final CniResponse EMPTY = new CniResponse("0", "");

    private record Failure(
            CniVersion cniVersion,
            int code,
            String msg,
            @JsonInclude(NON_EMPTY) String details) implements JsonRecord {}

    CniResponse(String directive, String text) {
        this(directive, text, "");
    }

    boolean isSuccess() {
        return directive.equals(EMPTY.directive);
    }

    static CniResponse of(JsonRecord json) {
        return new CniResponse("0", JsonWriter.compact(json) + "\n");
    }

    static CniResponse execute(String plugin, String input) {
        return new CniResponse("exec " + plugin, input);
    }

    /** Makes {@code fastdp-cni} call the IPAM plugin with DEL before it reports this failure. */
    CniResponse withIpamRollback(String plugin, String input) {
        return new CniResponse("undo " + plugin, input + "\0" + text, error);
    }

    static CniResponse failed(CniVersion version, CniException failure) {
        Failure json = new Failure(version, failure.code().number(), failure.text(), failure.details());
        return new CniResponse("1", JsonWriter.compact(json) + "\n", failure.text());
    }

    byte[] encode() {
        return (directive + "\n" + text).getBytes(StandardCharsets.UTF_8);
    }
}
