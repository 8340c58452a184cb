package io.fastdp.policy.enforcement;

import io.fastdp.base.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Objects of Kubernetes, written as JSON with ' for ". */
public final class Objects {
    private Objects() {}

    static Map<String, Object> object(String json) {
        try {
            return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Map<String, Object> namespace(String name) {
        return object("{'metadata':{'name':'" + name + "','uid':'ns-" + name + "'}}");
    }

    /** A running pod of the namespace "shop", with one container of the given name. */
    public static Map<String, Object> pod(String name, String node, String app, String address, String container) {
        return object("{'metadata':{'namespace':'shop','name':'" + name + "','uid':'uid-" + name + "','labels':{'app':'"
                + app + "'}},'spec':{'nodeName':'" + node + "','containers':[{'name':'" + container
                + "'}]},'status':{'phase':'Running','podIPs':[" + (address.isEmpty() ? "" : "{'ip':'" + address + "'}")
                + "]}}");
    }

    /** Allows only pods of one app to reach those of another. */
    public static Map<String, Object> allow(String policy, String app, String client) {
        return object("{'metadata':{'namespace':'shop','name':'" + policy + "'},'spec':{'podSelector':{'matchLabels':"
                + "{'app':'" + app + "'}},'ingress':[{'from':[{'podSelector':{'matchLabels':{'app':'" + client
                + "'}}}]}]}}");
    }
}
