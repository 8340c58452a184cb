package io.fastdp.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.fastdp.controller.testing.FakeBridge;
import io.fastdp.ipam.AllocatorEvent.ContainerObserved;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContainerLifecycleTest {
    private static final String ID = "a".repeat(64);
    private static final Cidr ADDRESS = Cidr.parse("10.32.9.9/12");

    private final FakeBridge bridge = new FakeBridge();
    private final FakeDocker docker;
    private final ContainerLifecycle containers;

    /** Runs undelayed tasks on the test's thread. */
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1) {
        @Override
        public void execute(Runnable task) {
            task.run();
        }
    };

    ContainerLifecycleTest(@TempDir Path directory) throws IOException {
        Path socket = directory.resolve("docker.sock");
        docker = new FakeDocker(socket);
        containers = new ContainerLifecycle(
                new DockerApi(socket), bridge.attachments(), Optional.empty(), true, network -> true, thread);
        bridge.held.put(ID, ADDRESS);
    }

    @AfterEach
    void stop() throws IOException {
        thread.shutdownNow();
        docker.close();
    }

    @Test
    void eachStartAndStopIsReported() throws IOException {
        docker.states.put(ID, "running");

        containers.handle("start", ID);
        containers.handle("die", ID);
        containers.handle("start", ID);

        assertThat(bridge.observed).extracting(ContainerObserved::running).containsExactly(true, false, true);
    }

    @Test
    void containersThatStoppedOrWereRemovedWithoutAnAgentAreReported() throws IOException {
        String removed = "b".repeat(64);
        bridge.held.put(removed, Cidr.parse("10.32.9.10/12"));
        docker.states.put(ID, "exited");

        containers.resync();

        assertThat(sweep()).containsExactly(ID, removed);
    }

    @Test
    void pausedContainerIsAlive() throws IOException {
        docker.states.put(ID, "paused");

        containers.resync();

        assertThat(sweep()).isEmpty();
    }

    @Test
    void nothingIsReportedWhileDockerIsUnreachable() throws IOException {
        assertThat(sweep()).isEmpty();
        containers.resync();
        assertThat(sweep()).containsExactly(ID);

        docker.close();
        containers.connectionLost();
        assertThatIOException().isThrownBy(containers::resync);

        assertThat(sweep()).isEmpty();
    }

    @Test
    void identifierThatIsNoFullIdIsNotReported() throws IOException {
        bridge.held.put("web", Cidr.parse("10.32.9.10/12"));

        containers.resync();

        assertThat(sweep()).containsExactly(ID);
    }

    @Test
    void attachedContainerOfAnotherRuntimeIsAlive() throws IOException {
        bridge.attach("vethwepl1", ID, "weave");

        containers.resync();

        assertThat(sweep()).isEmpty();
    }

    @Test
    void addressesOutlastAStopButNotARemovalByDockerOrPodman() throws IOException {
        docker.variable = "WEAVE_CIDR=net:default";
        docker.states.put(ID, "running");
        for (String removal : List.of("destroy", "remove")) {
            bridge.held.put(ID, ADDRESS);
            containers.handle("start", ID);
            containers.handle("die", ID);
            assertThat(bridge.held).containsOnlyKeys(ID, "docker-env:" + ID);

            containers.handle(removal, ID);
            assertThat(bridge.held).as(removal).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"WEAVE_CIDR=net:default", " WEAVE_CIDR=net:default"})
    void variableOfTheImageAttachesNothing(String inImage) throws IOException {
        startWithVariable(FakeDocker.imageWith(inImage));

        assertThat(bridge.held).containsOnlyKeys(ID);
        assertThat(containers.problems()).singleElement().asString().contains("its image sets that value");
    }

    @Test
    void operatorOverridesTheVariableOfTheImage() throws IOException {
        startWithVariable(FakeDocker.imageWith("WEAVE_CIDR=net:10.32.1.0/24"));

        assertThat(bridge.held).containsKey("docker-env:" + ID);
    }

    @Test
    void containerWhoseImageIsGoneIsNotAttached() throws IOException {
        startWithVariable("404 Not Found\r\n\r\n");

        assertThat(bridge.held).containsOnlyKeys(ID);
        assertThat(containers.problems()).singleElement().asString().contains("its image was removed");
    }

    @Test
    void containerIsAttachedOnceItsImageCanBeRead() throws IOException {
        startWithVariable("500 Internal Server Error\r\n\r\nbusy");
        assertThat(bridge.held).containsOnlyKeys(ID);

        docker.image = FakeDocker.imageWith("TERM=dumb");
        List.copyOf(thread.getQueue()).forEach(Runnable::run);

        assertThat(bridge.held).containsKey("docker-env:" + ID);
        assertThat(containers.problems()).isEmpty();
    }

    private void startWithVariable(String image) throws IOException {
        docker.variable = "WEAVE_CIDR=net:default";
        docker.image = image;
        docker.states.put(ID, "running");
        containers.handle("start", ID);
    }

    /** Returns the containers that one sweep reports as stopped. */
    private List<String> sweep() {
        bridge.observed.clear();
        containers.sweep();
        return bridge.observed.stream()
                .filter(each -> !each.running())
                .map(ContainerObserved::identifier)
                .toList();
    }
}
