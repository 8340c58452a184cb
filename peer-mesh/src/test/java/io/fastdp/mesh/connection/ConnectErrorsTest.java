package io.fastdp.mesh.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class ConnectErrorsTest {
    @Test
    void systemErrorHasTheTextOfTheCLibrary() {
        assertThat(ConnectErrors.text(
                        new ConnectException("finishConnect(..) failed: Connection refused: /192.0.2.1:6783")))
                .isEqualTo("connection refused");
    }

    @Test
    void missingRouteIsNamedWithoutATextOfTheException() {
        String text = ConnectErrors.text(new NoRouteToHostException("null: /192.0.2.1:6783"));

        assertThat(text).isEqualTo("no route to host");
        assertThat(ConnectErrors.isPathFailure(text)).isTrue();
    }

    @Test
    void dialThatAShutdownInterruptsIsNotReportedByAClassName() {
        assertThat(ConnectErrors.text(new ClosedChannelException())).isEqualTo("use of closed network connection");
    }

    @Test
    void otherErrorsKeepTheirText() {
        assertThat(ConnectErrors.text(new IOException("something else"))).isEqualTo("something else");
    }
}
