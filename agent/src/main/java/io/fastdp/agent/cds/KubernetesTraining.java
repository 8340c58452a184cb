package io.fastdp.agent.cds;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.objects.PodObject;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.AttachedContainer;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PodAndNamespaceReader;
import io.fastdp.policy.model.PolicyReader;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.table.RuleEncoder;
import io.fastdp.policy.table.TableDiff;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** The part of the {@link CdsTrainingRun} that loads the classes of an agent on Kubernetes: TLS, HTTP and policies. */
final class KubernetesTraining {
    private static final String POD = """
                    {'metadata': {'namespace': 'shop', 'name': 'web', 'labels': {'app': 'web'}},
                     'spec': {'nodeName': 'training'}, 'status': {'phase': 'Running', 'podIP': '10.32.0.2'}}
                    """;
    private static final String POLICY = """
                    {'metadata': {'namespace': 'shop', 'name': 'web'},
                     'spec': {'podSelector': {'matchLabels': {'app': 'web'}}, 'policyTypes': ['Ingress', 'Egress'],
                              'ingress': [{'from': [{'podSelector': {}}], 'ports': [{'port': 80}]}],
                              'egress': [{'to': [{'ipBlock': {'cidr': '192.0.2.0/24'}}]}]}}
                    """;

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
        compilePolicy();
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

    private static void compilePolicy() throws IOException {
        PolicyState state = new PolicyState(CompilerSettings.of("training"));
        state.put(new Namespace("shop", Map.of()));
        state.put(PodAndNamespaceReader.pod(JsonField.root(json(POD)).asLenient(PodObject.class)));
        state.put(PolicyReader.read(json(POLICY)));
        List.of(Kind.values()).forEach(state::listed);
        state.network(List.of(Range.of(IpPrefix.parse("10.32.0.0/12"))));
        state.attach(new AttachedContainer(
                1,
                Optional.of(new NamespacedName("shop", "web")),
                "",
                List.of(IpPrefix.parse("10.32.0.2/32").address())));
        TableDiff.between(List.of(), state.compile().tables(), new RuleEncoder(true));
    }

    private static Map<String, Object> json(String text) throws IOException {
        return Json.read(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
