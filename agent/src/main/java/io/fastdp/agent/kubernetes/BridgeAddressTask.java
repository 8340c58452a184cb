package io.fastdp.agent.kubernetes;

import io.fastdp.agent.status.AgentControl;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.ExposeMode;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.AllocatorStatus.AddressConflict;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.Timing;
import io.fastdp.kubernetes.api.ApiBackoff;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A startup task on a Kubernetes node that assigns an IP address to the container bridge. It then activates the CNI
 * configuration and reports to Kubernetes that the node's network is up. It runs on its own thread, and retries each
 * step with backoff until the step succeeds.
 *
 * <p>Requesting the address also initializes the IPAM ring if necessary. The ring is the shared table that divides the
 * address range among the nodes.
 */
final class BridgeAddressTask implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(BridgeAddressTask.class);
    /** How long to wait for the owner of the bridge's address to report a conflict. The owner may be unreachable. */
    private static final Duration CONFLICT_TIMEOUT = Duration.ofSeconds(10);

    private final AgentControl agent;
    private final LocalAgentAdapter adapter;
    private final List<String> wanted;
    private final KubernetesClusterClient.Step onNetwork;
    private final Optional<ApiServerClient> api;
    private final String node;
    private final Timing timing;
    private Optional<Duration> waitingSince = Optional.empty();

    /**
     * Creates the task without starting it.
     *
     * @param wanted addresses; if empty, one is allocated
     * @param onNetwork runs when the bridge has its address
     * @param api the server to which the node's network is reported, if any
     */
    BridgeAddressTask(
            AgentControl agent,
            LocalAgentAdapter adapter,
            List<String> wanted,
            KubernetesClusterClient.Step onNetwork,
            Optional<ApiServerClient> api,
            String node,
            Timing timing) {
        this.agent = agent;
        this.adapter = adapter;
        this.wanted = wanted;
        this.onNetwork = onNetwork;
        this.api = api;
        this.node = node;
        this.timing = timing;
    }

    @Override
    public void run() {
        try {
            retry("Cannot assign an address to the bridge", this::expose);
            adapter.exposed();
            retry("Cannot activate the CNI configuration", onNetwork);
            if (api.isPresent()) {
                retry(
                        "Cannot report that this node's network is up",
                        () -> api.get().reportNetworkUp(node, timing.instant()));
                LOG.info("Reported to Kubernetes that the network of node {} is up", node);
            }
        } catch (InterruptedException e) {
            LOG.debug("The bridge address task has stopped");
        }
    }

    /** Repeats a step until it succeeds, also after unexpected exceptions, since no other thread would retry. */
    private void retry(String failure, KubernetesClusterClient.Step step) throws InterruptedException {
        ApiBackoff backoff = new ApiBackoff(timing::random);
        for (boolean first = true; ; first = false) {
            try {
                step.run();
                return;
            } catch (IOException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedException();
                }
                LOG.warn("{}: {}; retrying", failure, e.getMessage());
                timing.sleep(e instanceof ApiException refusal ? backoff.after(refusal) : backoff.next());
            } catch (RuntimeException e) {
                if (first) {
                    LOG.error("{} because of an internal error; retrying", failure, e);
                }
                timing.sleep(backoff.next());
            }
        }
    }

    private void expose() throws IOException {
        if (wanted.isEmpty()) {
            expose(allocate());
        }
        for (String text : wanted) {
            Cidr address = parse(text);
            AllocatorReply reply =
                    adapter.request(n -> new AllocatorEvent.Claim(n, AttachmentService.EXPOSED, address, false, true));
            if (reply instanceof AllocatorReply.Failed failed) {
                throw new IOException(failed.text());
            }
            requireNoConflict(address);
            expose(address);
        }
    }

    private Cidr allocate() throws IOException {
        AllocatorReply reply = adapter.request(
                n -> new AllocatorEvent.Allocate(n, AttachmentService.EXPOSED, Optional.empty(), false));
        if (reply instanceof AllocatorReply.Addresses got) {
            Cidr address = got.addresses().get(0);
            if (!got.fresh()) {
                requireNoConflict(address);
            }
            return address;
        }
        throw new IOException(reply instanceof AllocatorReply.Failed failed ? failed.text() : String.valueOf(reply));
    }

    /**
     * The bridge's previous address may belong to another node by now. If that node uses it, the bridge gets another
     * one.
     */
    private void requireNoConflict(Cidr address) throws IOException {
        AllocatorStatus status = adapter.addresses().status();
        Predicate<AddressConflict> isThis = each -> each.address().equals(address) && each.isOwnedByOther();
        if (status.problems().conflicts().stream().anyMatch(isThis)) {
            throw new IOException(address + " is also in use on the node that owns it");
        }
        boolean isUndecided = status.entries().isEmpty()
                || status.problems().strays().stream().anyMatch(isThis);
        Duration since = waitingSince.orElseGet(timing::now);
        waitingSince = Optional.of(since);
        if (isUndecided && timing.now().minus(since).compareTo(CONFLICT_TIMEOUT) < 0) {
            throw new IOException("it is not yet known whether another node also uses " + address);
        }
    }

    private static Cidr parse(String text) throws IOException {
        try {
            return Cidr.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IOException("WEAVE_EXPOSE_IP: " + e.getMessage(), e);
        }
    }

    private void expose(Cidr address) throws IOException {
        if (LocalAgentAdapter.await(agent.attachments()
                .orElseThrow(() -> new IOException("the agent is still starting"))
                .ports()
                .expose(address, ExposeMode.NODE_GATEWAY))) {
            LOG.info("The bridge has address {}", address);
        }
    }
}
