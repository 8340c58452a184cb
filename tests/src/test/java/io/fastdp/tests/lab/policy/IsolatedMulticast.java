package io.fastdp.tests.lab.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Closer;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** Broadcast and multicast between a pod that is isolated in both directions, and a pod on another node that is not. */
public final class IsolatedMulticast {
    /** How many datagrams each stream sends before and after a fault. */
    private static final int MARGIN = 20;

    private static final List<String> DESTINATIONS = List.of("255.255.255.255", "239.1.2.3", "ff15::1234");

    private final KubernetesNode first;
    private final TestPod isolated;
    private final TestPod free;
    private boolean isAnnotated;
    private int port = 20_000;

    /** Starts the pods, checks that all datagrams arrive, and then isolates the one on the first node. */
    public IsolatedMulticast(KubernetesNode first, KubernetesNode second) throws IOException {
        this.first = first;
        isolated = first.runDualStack("quiet-0");
        free = second.runDualStack("free-0");
        awaitArrivals(true);
        first.isolate("quiet", "'policyTypes':['Ingress','Egress']");
        awaitArrivals(false);
    }

    /** Gives the pods' namespace the annotation that allows multicast, or removes it. */
    public void toggleAnnotation() {
        isAnnotated = !isAnnotated;
        String annotations = isAnnotated ? "{'fastdp.io/multicast-enabled':'true'}" : "{}";
        first.api()
                .put(
                        "namespaces",
                        KubernetesNode.object("{'metadata':{'name':'shop','annotations':" + annotations + "}}"));
        awaitVerdict();
    }

    /** Waits until all streams arrive if the namespace has the annotation, and otherwise until none does. */
    public void awaitVerdict() {
        awaitArrivals(isAnnotated);
    }

    /** Without the annotation, asserts that no datagram arrives during a fault. With it, all streams arrive afterwards. */
    public void assertVerdictDuring(BuildJobNetwork.Step fault) throws IOException {
        if (isAnnotated) {
            fault.take();
            awaitVerdict();
        } else {
            assertThat(arrivalsDuring(fault))
                    .as(() -> "multicast of an isolated pod\n" + first.agent().log())
                    .isEmpty();
        }
    }

    private void awaitArrivals(boolean all) {
        int expected = all ? 2 * DESTINATIONS.size() : 0;
        Await.until(
                "the arrival of " + expected + " streams",
                Lab.COMMAND_LIMIT,
                () -> arrivalsDuring(() -> {}) + "\n" + first.agent().log(),
                () -> arrivalsDuring(() -> {}).size() == expected);
    }

    /** Returns the streams of which a datagram has arrived. */
    private List<NewConnectionStream> arrivalsDuring(BuildJobNetwork.Step fault) {
        try (Closer closer = Closer.create()) {
            List<NewConnectionStream> streams = new ArrayList<>();
            for (String each : DESTINATIONS) {
                streams.add(
                        closer.register(new NewConnectionStream(isolated, free, new InetSocketAddress(each, ++port))));
                streams.add(
                        closer.register(new NewConnectionStream(free, isolated, new InetSocketAddress(each, ++port))));
            }
            streams.forEach(stream -> stream.awaitMore(MARGIN));
            fault.take();
            streams.forEach(stream -> stream.awaitMore(MARGIN));
            List<NewConnectionStream> arrived = new ArrayList<>();
            for (NewConnectionStream stream : streams) {
                if (stream.end() > 0) {
                    arrived.add(stream);
                }
            }
            return arrived;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
