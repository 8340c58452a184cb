package io.fastdp.policy.feature;

import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.CommandOption;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.policy.explain.PolicyQueries;
import io.fastdp.policy.explain.PolicyReport;
import io.fastdp.policy.explain.Verdict;
import io.fastdp.policy.model.Policy;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The recorded connections that {@code fastdp policy check} judges, and from which {@code suggest} derives policies. */
public interface ConnectionHistory {
    /** One run of a command. */
    record Call(
            AgentClient agent,
            Arguments options,
            Map<String, String> environment,
            InputStream standardInput,
            Console console) {}

    /** The history that the options of one command have selected. */
    interface Selection {
        /**
         * Reads the history, and warns on standard error of those rules of the policies that may not last. Blocks.
         *
         * @param namespaces those whose connections are wanted; empty for all
         * @return empty if there is no history
         */
        Optional<Rows> read(List<String> namespaces, List<Policy> policies) throws IOException;
    }

    /** Recorded connections. */
    interface Rows {
        /** Has the agent judge them, and returns the result together with its answer about the open connections. */
        String judge(Agent agent, String answer, Verdict ofAnswer, boolean isJson) throws IOException;
    }

    /** Passes encoded rows to {@link #judge} in the agent, and returns the JSON of its report. */
    interface Agent {
        String judge(String encodedRows) throws IOException;
    }

    List<CommandOption> checkOptions();

    List<CommandOption> suggestOptions();

    /** Reads an export at once, because on standard input it precedes the policies. */
    Selection select(Call call) throws UsageException, IOException;

    /** Returns a manifest of policies that allow the recorded connections of a namespace, and prints its warnings. Blocks. */
    String suggest(Call call, String namespace) throws UsageException, IOException;

    /**
     * Reports which of the rows the changed policies would block. Does not block.
     *
     * @throws IOException if the rows are malformed
     */
    CompletionStage<PolicyReport> judge(PolicyQueries queries, List<Policy> changed, String encodedRows)
            throws IOException;
}
