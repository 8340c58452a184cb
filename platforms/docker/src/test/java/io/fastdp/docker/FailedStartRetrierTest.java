package io.fastdp.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FailedStartRetrierTest {
    private static final String OWNER_DOWN = "cannot join network of a non running container";

    private final DockerApi docker = mock();
    private final List<ContainerInfo.Summary> listed = new ArrayList<>();
    private final List<String> started = new ArrayList<>();

    @BeforeEach
    void listContainers() throws IOException {
        when(docker.allContainers()).thenReturn(listed);
        when(docker.isOurNetwork("ours")).thenReturn(true);
        doAnswer(call -> started.add(call.getArgument(0))).when(docker).start(any());
    }

    /** Adds a container that has no process until it is started. */
    private void stopped(String id, String policy, String network, String error) throws IOException {
        listed.add(ContainerInfoTest.json("'State':'exited','Id':'" + id + "'").asLenient(ContainerInfo.Summary.class));
        when(docker.container(id)).thenAnswer(call -> {
            String members = """
                    'Id':'%s','State':{'Pid':%d,'Error':'%s'},
                    'HostConfig':{'RestartPolicy':{'Name':'%s'},'NetworkMode':'%s'},
                    'NetworkSettings':{'Networks':{'net':{'NetworkID':'%s'}}}
                    """.formatted(id, started.contains(id) ? 42 : 0, error, policy, network, network);
            return Optional.of(ContainerInfoTest.json(members).asLenient(ContainerInfo.class));
        });
    }

    private List<String> retry() throws IOException {
        new FailedStartRetrier(docker).retry();
        return started;
    }

    @Test
    void startNeedsARestartPolicyAndAnErrorOfThePlugin() throws IOException {
        stopped("waiting", "always", "ours", NetworkPlugin.NOT_READY);
        stopped("missing", "on-failure", "ours", "plugin weavemesh not found");
        stopped("once", "no", "ours", NetworkPlugin.NOT_READY);
        stopped("broken", "always", "ours", "no such file");
        assertThat(retry()).containsExactly("waiting", "missing");
    }

    @Test
    void sidecarsStartAfterTheirOwners() throws IOException {
        stopped("inner", "always", "container:outer", OWNER_DOWN);
        stopped("outer", "always", "container:web", OWNER_DOWN);
        stopped("web", "always", "ours", NetworkPlugin.NOT_READY);
        assertThat(retry()).containsExactly("web", "outer", "inner");
    }

    @Test
    void sidecarOnAnotherNetworkIsLeftAlone() throws IOException {
        stopped("sidecar", "always", "container:web", OWNER_DOWN);
        stopped("web", "always", "bridge", "");
        started.add("web");
        assertThat(retry()).containsExactly("web");
    }

    @Test
    void failedStartHoldsBackOnlyItsSidecars() throws IOException {
        stopped("web", "always", "ours", NetworkPlugin.NOT_READY);
        stopped("sidecar", "always", "container:web", OWNER_DOWN);
        stopped("db", "always", "ours", NetworkPlugin.NOT_READY);
        doThrow(new IOException("refused")).when(docker).start("web");
        assertThat(retry()).containsExactly("db");
    }
}
