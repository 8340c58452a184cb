package io.fastdp.kubernetes.api;

import static io.fastdp.kubernetes.api.ApiServerClient.encoded;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.kubernetes.objects.JsonFieldFilter;
import io.fastdp.kubernetes.objects.ObjectList;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes the pod of a node's agent in JSON, for a support bundle. Thread-safe; each call sends one request.
 *
 * @param node the name of the Node object
 */
public record AgentPod(ApiServerConfig config, String node) {
    private static final List<String> CONTAINER_FIELDS =
            List.of("name", "image", "resources", "securityContext", "volumeMounts");

    /** The pod's images, limits, privileges and mounts. Variables, arguments and annotations may hold secrets, and are omitted. */
    public String spec(Duration timeout) throws IOException {
        List<String> fields = new ArrayList<>(List.of(
                "volumes.name", "volumes.hostPath", "hostNetwork", "hostPID", "priorityClassName", "securityContext"));
        for (String field : CONTAINER_FIELDS) {
            fields.add("initContainers." + field);
            fields.add("containers." + field);
        }
        return read(fields.stream().map(field -> "items.spec." + field).toList(), timeout);
    }

    /** The pod's conditions, and how often and why its containers have restarted. */
    public String status(Duration timeout) throws IOException {
        return read(List.of("items.status"), timeout);
    }

    private String read(List<String> fields, Duration timeout) throws IOException {
        // The manifests use one name for the pods' label and for the peer list.
        String label = "name=" + config.peerList();
        String target = "/api/v1/pods?resourceVersion=0&labelSelector=" + encoded(label) + "&fieldSelector="
                + encoded("metadata.namespace=kube-system,spec.nodeName=" + node);
        JsonField pods = new ApiServerClient(config, timeout)
                .get("read the agent's pod", target, JsonFieldFilter.of(fields), ObjectList.class)
                .items();
        if (pods.listOrEmpty().isEmpty()) {
            throw new IOException("no pod in kube-system on " + node + " has the label " + label);
        }
        return JsonWriter.goIndented(pods.value()) + "\n";
    }
}
