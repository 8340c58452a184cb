package io.fastdp.agent.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.kubernetes.api.ApiException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import org.junit.jupiter.api.Test;

class ApiServerCheckTest {
    @Test
    void adviceFollowsTheHttpStatusAndNotTheMessage() {
        assertThat(ApiServerCheck.finding("list nodes: denied", true).toDo()).contains("ClusterRole");
        assertThat(ApiServerCheck.finding("no connection to https://10.96.0.1:4030", false)
                        .toDo())
                .contains("kube-proxy");
    }

    @Test
    void findingNamesTheFailure() {
        assertThat(ApiServerCheck.finding("list nodes: no answer", false).what())
                .isEqualTo("the agent cannot use the API server: list nodes: no answer");
    }

    @Test
    void slowHandshakeIsATimeoutAndNoFault() {
        Throwable slow = new HttpConnectTimeoutException("timed out").initCause(new ConnectException());

        assertThat(ApiServerCheck.hasTimedOut(ApiException.noResponse("list nodes", slow)))
                .isTrue();
        assertThat(ApiServerCheck.hasTimedOut(ApiException.noResponse("list nodes", new ConnectException())))
                .isFalse();
    }
}
