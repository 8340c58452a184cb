package io.fastdp.diagnostics.doctor;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.NodeFindings;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs the checks of {@code fastdp doctor} inside the agent, when another node requests them by RPC or the status page
 * needs them. The result is cached for a few seconds. Thread-safe.
 */
public final class DoctorRpcHandler implements RpcHandler<DoctorRpcHandler.Request, DoctorRpcHandler.Response> {
    public static final RpcKind<Request, Response> KIND =
            RpcKind.of("doctor", RpcKind.Access.MEMBERS, Request.class, Response.class);

    /** The requester's timeout in milliseconds. */
    public record Request(Optional<Integer> within) implements JsonRecord {
        public static Request of(DoctorTimeout timeout) {
            return new Request(Optional.of((int) timeout.otherNodes().toMillis()));
        }
    }

    /** The {@link NodeFindings} and the agent's version.  */
    public record Response(
            List<Finding.Plain> findings,
            String version,
            List<String> notSeen,
            Optional<Boolean> isolatesSubnets,
            Optional<Boolean> timedOut)
            implements JsonRecord {}

    private static final long CACHE_NANOS = Duration.ofSeconds(3).toNanos();

    private final Doctor doctor;
    private final boolean isolatesSubnets;
    private final ReentrantLock lock = new ReentrantLock();
    private Optional<NodeFindings> last = Optional.empty();
    private DoctorTimeout lastTimeout = DoctorTimeout.DEFAULT;
    private long cachedAt;

    /** Creates the handler without running the doctor. */
    public DoctorRpcHandler(Doctor doctor, boolean isolatesSubnets) {
        this.isolatesSubnets = isolatesSubnets;
        this.doctor = doctor;
    }

    /** Returns this node's findings. Blocks for several seconds unless a recent result is cached. */
    public NodeFindings findings() throws InterruptedException {
        return findings(DoctorTimeout.DEFAULT);
    }

    private NodeFindings findings(DoctorTimeout timeout) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (last.isEmpty()
                    || System.nanoTime() - cachedAt > CACHE_NANOS
                    || (last.get().isPartial() && timeout.isLongerThan(lastTimeout))) {
                last = Optional.of(doctor.diagnose(timeout));
                lastTimeout = timeout;
                cachedAt = System.nanoTime();
            }
            return last.get();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Response handle(PeerName requester, Request request) throws InterruptedException {
        NodeFindings result = findings(
                DoctorTimeout.ofRequest(Duration.ofMillis(request.within().orElse(0))));
        List<Finding.Plain> findings =
                result.findings().stream().map(Finding::withoutMarkup).toList();
        return new Response(
                findings,
                ProgramVersion.text(),
                result.unseen(),
                Optional.of(isolatesSubnets),
                Optional.of(result.isPartial()));
    }
}
