package io.fastdp.tests.e2e.diagnostics;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Gives each test of a class a new client and server on the same two nodes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class IncidentFixture {
    IncidentStage stage;
    IncidentStage.Scene scene;

    @BeforeAll
    void startNodes() throws IOException {
        stage = newStage();
    }

    IncidentStage newStage() throws IOException {
        return new IncidentStage();
    }

    @BeforeEach
    void startPods() throws IOException {
        scene = stage.scene();
    }

    @AfterEach
    void removePods() throws IOException {
        scene.close();
    }

    @AfterAll
    void removeNodes() {
        stage.close();
    }

    void awaitBlocked() {
        Await.until(
                "a blocked ping", Lab.COMMAND_LIMIT, stage.first::status, () -> !scene.client.reaches(scene.server));
    }
}
