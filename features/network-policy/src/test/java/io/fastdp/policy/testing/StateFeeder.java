package io.fastdp.policy.testing;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.policy.ClusterPolicySources;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.model.ClusterPolicyReader;
import io.fastdp.policy.model.PodAndNamespaceReader;
import io.fastdp.policy.model.PolicyReader;
import java.util.Map;

/** Parses objects as the API server has them, and passes them to a {@link PolicyState}. */
public final class StateFeeder {
    private StateFeeder() {}

    public static void feed(PolicyState state, PolicyState.Kind kind, Map<String, Object> fields) {
        JsonField object = JsonField.root(fields);
        switch (kind) {
            case NAMESPACE -> state.put(PodAndNamespaceReader.namespace(ObjectMeta.of(object)));
            case POD -> state.put(PodAndNamespaceReader.pod(object.asLenient(PodObject.class)));
            case NETWORK_POLICY -> state.put(PolicyReader.read(fields));
            case CLUSTER_POLICY ->
                state.put(ClusterPolicyReader.read(fields), ClusterPolicySources.line(ClusterObject.of(object)));
        }
    }
}
