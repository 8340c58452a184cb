package io.fastdp.agent.cli.node;

import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.agent.nodes.NodeTableText;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** {@code fastdp nodes}: prints the members of the network and their health. */
public record NodesCommand(AgentClient agent, Console console) {
    private static final int NOT_FOUND = 404;

    /** Asks the agent, which asks the other members. */
    public static NodeTable fetch(AgentClient agent) throws IOException {
        HttpReply reply = agent.get(NodeTable.PATH);
        if (reply.status() == NOT_FOUND) {
            throw new IOException("the running agent is too old to list the members: restart it");
        }
        if (!reply.isSuccess()) {
            throw new IOException(reply.body().strip());
        }
        try {
            return JsonField.parse(reply.body()).as(NodeTable.class);
        } catch (JsonFieldException e) {
            throw new IOException("the agent's response is malformed: " + e.getMessage(), e);
        }
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.NODES.parse(arguments).requireWords(0, 0);
        if (read.has(Option.JSON) && read.has(Option.QUIET)) {
            throw read.misuse();
        }
        NodeTable table = fetch(agent);
        NodeTableText text = new NodeTableText(table, Instant.now());
        if (read.has(Option.JSON)) {
            console.out().println(JsonWriter.compact(table));
        } else if (read.has(Option.QUIET)) {
            text.names().forEach(name -> console.out().println(LogMessageFormatter.singleLine(name)));
        } else {
            text.lines().forEach(console.out()::println);
            console.out().flush();
            text.details().forEach(console.err()::println);
        }
        return table.needsAttention() ? Console.FAILED : Console.OK;
    }
}
