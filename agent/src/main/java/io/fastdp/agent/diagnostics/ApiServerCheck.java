package io.fastdp.agent.diagnostics;

import com.google.common.base.Throwables;
import io.fastdp.diagnostics.doctor.ExternalCheck;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.api.StoredPeerList;
import io.fastdp.kubernetes.peers.PeerList;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/** The {@code fastdp doctor} check that the Kubernetes API server answers the requests that the agent makes. It adds the {@link MembershipAdvice}. */
public record ApiServerCheck(ApiServerConfig access) implements ExternalCheck {
    /** The share of the check's time for connecting. The kernel accepts connections however busy the server is. */
    private static final double CONNECT_SHARE = 0.45;

    /** The HTTP statuses of an overloaded server. */
    private static final Set<Integer> BUSY = Set.of(429, 503, 504);

    @Override
    public String subject() {
        return "API server";
    }

    /** Throws if the server is too busy to answer, which is not a fault of this node. */
    @Override
    public List<Finding> run(Optional<AgentReport> report, Duration timeout) throws IOException {
        ApiServerClient api = new ApiServerClient(access, timeout.dividedBy(2));
        Optional<InetSocketAddress> address = api.service();
        if (address.isPresent()) {
            try (Socket socket = new Socket()) {
                socket.connect(address.get(), (int) (timeout.toMillis() * CONNECT_SHARE));
            } catch (IOException e) {
                return List.of(finding("no connection to " + access.server() + ": " + e.getMessage(), false));
            }
        }
        try {
            Set<String> nodes = api.nodes().names();
            PeerList list = api.peerList().map(StoredPeerList::peerList).orElse(PeerList.EMPTY);
            return report.flatMap(it -> MembershipAdvice.strangers(it, nodes, list)).stream()
                    .toList();
        } catch (ApiException e) {
            if (BUSY.contains(e.status()) || hasTimedOut(e)) {
                throw e;
            }
            return List.of(finding(String.valueOf(e.getMessage()), e.isForbidden()));
        }
    }

    /** A slow TLS handshake counts as a timeout of the connection, although TCP has connected. */
    static boolean hasTimedOut(ApiException failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(each -> each instanceof TimeoutException || each instanceof HttpTimeoutException);
    }

    static Finding finding(String failure, boolean forbidden) {
        return Finding.of(
                Finding.Severity.ERROR,
                "the agent cannot use the API server: " + failure,
                forbidden
                        ? "reapply the manifest, whose ClusterRole grants the required permissions"
                        : "check that it is reachable from this node and that kube-proxy is running");
    }
}
