package io.fastdp.tests.deploy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Kubernetes objects, parsed with the API server's strict validation: an unknown field is an error. */
public record Manifest(List<HasMetadata> objects) {

    /** The folder, seen from this module or, in the lab, from the project. */
    public static final Path DEPLOY =
            Path.of("deploy").toFile().isDirectory() ? Path.of("deploy") : Path.of("..", "deploy");

    static final ObjectMapper YAML = YAMLMapper.builder()
            .annotationIntrospector(new Strict())
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private static final Map<String, Class<? extends HasMetadata>> KINDS = Map.of(
            "v1/ServiceAccount", ServiceAccount.class,
            "rbac.authorization.k8s.io/v1/ClusterRole", ClusterRole.class,
            "rbac.authorization.k8s.io/v1/ClusterRoleBinding", ClusterRoleBinding.class,
            "rbac.authorization.k8s.io/v1/Role", Role.class,
            "rbac.authorization.k8s.io/v1/RoleBinding", RoleBinding.class,
            "apps/v1/DaemonSet", DaemonSet.class,
            "k8s.cni.cncf.io/v1/NetworkAttachmentDefinition", NetworkAttachmentDefinition.class);

    /** Multus's custom resource. */
    @JsonDeserialize
    record NetworkAttachmentDefinition(String apiVersion, String kind, ObjectMeta metadata, Spec spec)
            implements HasMetadata {
        record Spec(String config) {}

        @Override
        public String getKind() {
            return kind;
        }

        @Override
        public ObjectMeta getMetadata() {
            return metadata;
        }

        @Override
        public void setMetadata(ObjectMeta other) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void setApiVersion(String other) {
            throw new UnsupportedOperationException();
        }
    }

    /** The classes would keep fields that they do not know. */
    private static final class Strict extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public Boolean hasAnySetter(MapperConfig<?> config, Annotated field) {
            return false;
        }
    }

    /** The one in {@code deploy/}. */
    public static Manifest ours() throws IOException {
        return read("fastdp.yaml");
    }

    static Manifest read(String file) throws IOException {
        return parse(Files.readString(DEPLOY.resolve(file)));
    }

    /** Renders the chart with values in the form of Helm's {@code --set}, such as {@code preset=talos}. */
    public static String renderChart(String... values) {
        TemplateCommand command =
                new Helm(DEPLOY.resolve("chart").toAbsolutePath().normalize()).template();
        for (String value : values) {
            String[] parts = value.split("=", 2);
            command.set(parts[0], parts[1]);
        }
        return command.withName("fastdp").call();
    }

    public static Manifest parse(String yaml) throws IOException {
        List<HasMetadata> objects = new ArrayList<>();
        try (MappingIterator<JsonNode> documents =
                YAML.readerFor(JsonNode.class).readValues(yaml)) {
            while (documents.hasNext()) {
                JsonNode document = documents.next();
                String kind = document.path("apiVersion").asString() + "/"
                        + document.path("kind").asString();
                Class<? extends HasMetadata> type = KINDS.get(kind);
                if (type == null) {
                    throw new IOException("no object of ours: " + kind);
                }
                objects.add(YAML.treeToValue(document, type));
            }
        }
        return new Manifest(objects);
    }

    <T extends HasMetadata> T one(Class<T> type) {
        return objects.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    DaemonSet daemonSet() {
        return one(DaemonSet.class);
    }

    public PodSpec pod() {
        return daemonSet().getSpec().getTemplate().getSpec();
    }

    /** The container that prepares a node. */
    public Container init() {
        return pod().getInitContainers().get(0);
    }

    /** The container with the agent. */
    public Container agent() {
        return pod().getContainers().get(0);
    }
}
