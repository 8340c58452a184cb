package io.fastdp.agent.cli.container;

import io.fastdp.agent.diagnostics.DockerRuntime;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.config.DockerOptions;
import io.fastdp.diagnostics.lookup.AgentNameLookup;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerMatch;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.diagnostics.lookup.LookupRpcHandler;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.docker.ContainerInfo;
import io.fastdp.docker.DockerApi;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.AgentTimeoutException;
import io.fastdp.feature.client.PeerRpcClient;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the {@link ContainerDirectory} with which commands resolve the container names that a user types. The
 * directory queries Docker at {@code DOCKER_HOST}, the local agent and, optionally, the other nodes. Stateless.
 */
public record ContainerDirectoryFactory(AgentClient agent, Map<String, String> environment) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_SHOWN = 3;

    /** Docker's Unix socket; empty if Docker is not reached through one. */
    Optional<Path> dockerSocket() {
        return DockerOptions.socket(environment.getOrDefault("DOCKER_HOST", LaunchFlag.DOCKER_API.defaultValue()));
    }

    /** The container's full Docker id; the argument itself if Docker is absent or does not know it. */
    public String dockerId(String container) throws IOException {
        Optional<Path> socket = dockerSocket().filter(Files::exists);
        return socket.isEmpty()
                ? container
                : new DockerApi(socket.get())
                        .container(container)
                        .map(ContainerInfo::id)
                        .orElse(container);
    }

    /** A directory for commands about containers on this node. */
    public ContainerDirectory ofNode() {
        return directory(ContainerDirectory.Peers.NONE);
    }

    /** A directory that also queries all other nodes as a last resort. */
    public ContainerDirectory ofNetwork() {
        return directory(this::queryPeers);
    }

    private ContainerDirectory directory(ContainerDirectory.Peers peers) {
        return new ContainerDirectory(
                new DockerContainers(DockerRuntime.at(dockerSocket())),
                new AgentNameLookup(page -> agent.getJson(page, TIMEOUT)),
                peers);
    }

    private List<ContainerMatch> queryPeers(String name) throws IOException {
        List<RpcReply<LookupRpcHandler.Response>> replies;
        try {
            replies = new PeerRpcClient(agent)
                    .request(LookupRpcHandler.KIND, new LookupRpcHandler.Request(name), RpcClient.ALL, TIMEOUT);
        } catch (AgentTimeoutException e) {
            throw new IOException("the other nodes did not respond in time", e);
        } catch (IOException e) {
            return List.of(); // the directory already reports that the agent is not responding
        }
        List<ContainerMatch> found = replies.stream()
                .flatMap(reply -> reply.answer().on(reply.node()).stream())
                .toList();
        List<String> late =
                replies.stream().filter(RpcReply::isLate).map(RpcReply::node).toList();
        if (found.isEmpty() && !late.isEmpty()) {
            throw new IOException(Abridged.join(late, MAX_SHOWN) + " did not respond in time");
        }
        return found;
    }
}
