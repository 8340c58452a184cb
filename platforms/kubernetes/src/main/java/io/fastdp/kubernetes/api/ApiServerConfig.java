package io.fastdp.kubernetes.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The address of the Kubernetes API server and the credentials of the pod's service account. Immutable; the credential
 * files are read on use, because Kubernetes rotates them.
 *
 * @param server the URL, without a path
 * @param secrets the directory with the service account's token and CA certificate
 * @param peerList the name of the ConfigMap in {@code kube-system} that holds the peer list
 */
public record ApiServerConfig(URI server, Path secrets, String peerList) {
    private static final Path IN_CLUSTER = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final String SERVER = "FASTDP_KUBE_API";
    private static final int HTTPS = 443;

    /** The access of a primary network, which shares its peer list with Weave Net. */
    public ApiServerConfig(URI server, Path secrets) {
        this(server, secrets, "weave-net");
    }

    /** The same access for a secondary network, whose peer list must not be mistaken for a primary's. */
    public ApiServerConfig ofSecondaryNetwork() {
        return new ApiServerConfig(server, secrets, "fastdp-secondary");
    }

    /**
     * Takes the address from the environment of a pod.
     *
     * @throws IOException if this process does not run in a pod; the message is for the operator
     */
    public static ApiServerConfig of(Map<String, String> environment) throws IOException {
        Optional<String> given = Optional.ofNullable(environment.get(SERVER)).filter(text -> !text.isEmpty());
        if (given.isPresent()) {
            return new ApiServerConfig(parse(given.get()), IN_CLUSTER);
        }
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443");
        if (host.isEmpty()) {
            throw new IOException("KUBERNETES_SERVICE_HOST is not set: is this a pod? Otherwise set " + SERVER
                    + ", such as http://127.0.0.1:8001 of 'kubectl proxy'");
        }
        return new ApiServerConfig(
                parse("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port), IN_CLUSTER);
    }

    private static URI parse(String text) throws IOException {
        try {
            URI server = URI.create(text);
            if (server.getHost() != null) {
                return server;
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("\"" + text + "\" is not a valid API server URL: " + e.getMessage(), e);
        }
        throw new IOException("\"" + text + "\" is not a valid API server URL, such as https://10.96.0.1:443");
    }

    /** The token of the service account; read each time, since tokens are valid for an hour. */
    Optional<String> token() throws IOException {
        Path file = secrets.resolve("token");
        return Files.exists(file)
                ? Optional.of(Files.readString(file, StandardCharsets.US_ASCII).strip())
                : Optional.empty();
    }

    /** The version of the certificate authority's file, which changes when the file is replaced. */
    String authorityVersion() throws IOException {
        Path file = authority();
        return Files.exists(file) ? Files.getLastModifiedTime(file) + " " + Files.size(file) : "";
    }

    /**
     * The source address from which this host reaches the server; empty if there is no route. When it changes, existing
     * connections are dead, which an idle watch would not notice. Sends no packet.
     */
    String ownAddress() {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(server.getHost(), HTTPS));
            return socket.getLocalAddress().getHostAddress();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            return "";
        }
    }

    /** Trusts certificates of the cluster's certificate authority; without its file, those that the JDK trusts. */
    SSLContext trust() throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            TrustManagerFactory trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trusted.init(Files.exists(authority()) ? authorities() : null);
            context.init(null, trusted.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + authority() + ": " + e.getMessage(), e);
        }
    }

    private KeyStore authorities() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream file = Files.newInputStream(authority())) {
            int number = 0;
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
                store.setCertificateEntry("ca" + number++, each);
            }
        }
        return store;
    }

    private Path authority() {
        return secrets.resolve("ca.crt");
    }
}
