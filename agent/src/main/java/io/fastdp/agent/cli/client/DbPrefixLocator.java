package io.fastdp.agent.cli.client;

import io.fastdp.agent.cli.launch.ManifestVariables;
import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the path prefix ({@code --db-prefix}) of the local agent's state and event files, even if the agent is hung or
 * not running. Stateless.
 */
public record DbPrefixLocator(AgentClient agent) {
    /** The request for the agent's bridge name, datapath name and file prefix, one per line. */
    public static final String HOST_RESOURCES_REQUEST = "/report?"
            + AgentClient.encoded(
                    Map.of("format", List.of("{{.Host.Bridge}}\n{{.Host.Datapath}}\n{{.Host.DBPrefix}}")));

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** The prefix, as seen from the host, of an agent that runs in a Kubernetes pod. */
    private static final String POD_PREFIX = "/var/lib/weave/weave-net";

    /** Returns the given prefix, or else the agent's own, or else the usual one with the newest event file. */
    public String prefix(Optional<String> given) {
        if (given.isPresent()) {
            return given.get();
        }
        Optional<String> reported =
                hostResources(agent, TIMEOUT).map(names -> names.dbPrefix().strip());
        // An agent in a container reports a path inside that container, which may not exist here.
        return reported.filter(DbPrefixLocator::hasEvents)
                .or(DbPrefixLocator::latest)
                .or(() -> reported)
                .orElse(LaunchFlag.DB_PREFIX.defaultValue());
    }

    /** The names that the agent uses; empty if it does not answer in time, or is of a release that does not name them. */
    public static Optional<HostResourceNames> hostResources(AgentClient agent, Duration timeout) {
        try {
            HttpReply reply = agent.get(HOST_RESOURCES_REQUEST, timeout);
            String[] names = reply.body().split("\n", 3);
            return reply.isSuccess() && names.length == 3
                    ? Optional.of(new HostResourceNames(names[0], names[1], names[2]))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // the agent is not running, or is hung
        }
    }

    private static Optional<String> latest() {
        return List.of(LaunchFlag.DB_PREFIX.defaultValue(), ManifestVariables.DEFAULT_DB_PREFIX, POD_PREFIX).stream()
                .filter(DbPrefixLocator::hasEvents)
                .max(Comparator.comparingLong(DbPrefixLocator::lastModified));
    }

    private static boolean hasEvents(String prefix) {
        return Files.exists(EventFile.of(prefix).path());
    }

    private static long lastModified(String prefix) {
        return EventFile.of(prefix).path().toFile().lastModified();
    }
}
