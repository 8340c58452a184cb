package io.fastdp.kubernetes.api;

import static io.fastdp.kubernetes.api.ApiServerClient.encoded;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.kubernetes.objects.JsonFieldFilter;
import io.fastdp.kubernetes.objects.NodeObject;
import io.fastdp.kubernetes.objects.ObjectList;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.objects.PodObject;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reads what a node's kubelet reports to the API server about the network of its pods. This shows whether the container
 * runtime uses fastdp, without access to the runtime's files. Thread-safe; each call sends one request.
 *
 * @param node the name of the Node object
 */
public record PodNetworkStatus(ApiServerClient api, String node) {
    private record Event(String message, String lastTimestamp) implements JsonRecord {}

    /**
     * A pod that is pending or running, and that has or needs a network of its own.
     *
     * @param address its first address; empty until the runtime has set up its network
     * @param started when the kubelet accepted it, which precedes the setup of its network
     */
    public record Pod(String namespace, String name, String uid, String address, Instant started) {
        @Override
        public String toString() {
            return namespace + "/" + name;
        }
    }

    /** The kubelet's message, if the node is not ready because its runtime has no usable CNI configuration. */
    public Optional<String> networkNotReady() throws ApiException {
        JsonFieldFilter fields = JsonFieldFilter.of("status.conditions");
        NodeObject.Condition ready = api.get(
                        "read the node", "/api/v1/nodes/" + encoded(node), fields, NodeObject.class)
                .condition("Ready");
        return Optional.of(ready.message())
                .filter(message -> ready.status().equals("False"))
                .filter(message -> message.contains("NetworkPluginNotReady"));
    }

    /** The node's pods, the newest first. */
    public List<Pod> pods() throws ApiException {
        return api.pods("list the node's pods", node).stream()
                .flatMap(pod -> pod(pod).stream())
                .sorted(Comparator.comparing(Pod::started).reversed())
                .toList();
    }

    private static Optional<Pod> pod(PodObject pod) {
        ObjectMeta metadata = pod.metadata();
        PodObject.Status status = pod.status();
        if (pod.spec().hostNetwork() || !List.of("Pending", "Running").contains(status.phase())) {
            return Optional.empty();
        }
        return status.startTime()
                .map(started ->
                        new Pod(metadata.namespace(), metadata.name(), metadata.uid(), status.podIP(), started));
    }

    /** The message of the latest event which says that the runtime could not create the pod's sandbox. */
    public Optional<String> lastSandboxFailure(Pod pod) throws ApiException {
        String target = "/api/v1/namespaces/" + encoded(pod.namespace()) + "/events?fieldSelector="
                + encoded("involvedObject.uid=" + pod.uid() + ",reason=FailedCreatePodSandBox");
        JsonFieldFilter fields = JsonFieldFilter.of("items.message", "items.lastTimestamp");
        ObjectList events = api.get("list the events of the pod " + pod, target, fields, ObjectList.class);
        return events.itemsAs(Event.class).stream()
                .max(Comparator.comparing(Event::lastTimestamp))
                .map(Event::message);
    }
}
