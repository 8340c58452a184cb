package io.fastdp.agent.cds;

import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** The part of the {@link CdsTrainingRun} that loads the classes of an agent on Kubernetes: TLS and HTTP. */
final class KubernetesTraining {
    private KubernetesTraining() {}

    /** @param httpPort a port of the loopback address on which an agent of the training run answers */
    static void run(int httpPort, Path directory) throws IOException {
        beginHandshake();
        URI server = URI.create("http://127.0.0.1:" + httpPort);
        try {
            new ApiServerClient(new ApiServerConfig(server, directory), Duration.ofSeconds(5)).nodes();
        } catch (ApiException expected) {
            // An agent knows no such path, but its answer has passed through the whole client.
        }
    }

    /** A server without a certificate ends the handshake, but only after both ends have loaded most of TLS. */
    private static void beginHandshake() throws IOException {
        try {
            SSLEngine client = SSLContext.getDefault().createSSLEngine();
            SSLEngine server = SSLContext.getDefault().createSSLEngine();
            client.setUseClientMode(true);
            server.setUseClientMode(false);
            ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
            client.wrap(ByteBuffer.allocate(0), hello);
            server.unwrap(hello.flip(), ByteBuffer.allocate(server.getSession().getApplicationBufferSize()));
            Optional.ofNullable(server.getDelegatedTask()).ifPresent(Runnable::run);
        } catch (GeneralSecurityException | SSLException e) {
            throw new IOException("TLS does not work", e);
        }
    }
}
