package io.fastdp.agent.cli.container;

import io.fastdp.base.http.HttpReply;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.ResponseTimeout;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What {@code fastdp attach} or {@code expose} assigns addresses to: a container's interface, or the host's bridge. */
sealed interface AttachTarget {
    /**
     * The identifier under which its addresses are allocated. It differs between containers, and is stable for the same
     * command line.
     */
    String identifier();

    /**
     * Assigns all addresses or none; the reply lists them, one per line.
     *
     * @param wanted in the syntax of {@link RequestedAddress#parse}
     */
    HttpReply attach(AgentClient agent, List<String> wanted, ResponseTimeout timeout) throws IOException;

    /** Removes an address; the reply is blank if the target did not have it. */
    HttpReply detach(AgentClient agent, Cidr address) throws IOException;

    /**
     * This host, through the bridge's own interface.
     *
     * @param masquerade whether traffic between the container network and other networks is masqueraded
     */
    record Host(boolean masquerade, boolean hostOnly) implements AttachTarget {
        @Override
        public String identifier() {
            return AttachmentService.EXPOSED;
        }

        @Override
        public HttpReply attach(AgentClient agent, List<String> wanted, ResponseTimeout timeout) throws IOException {
            return agent.post(
                    "/expose",
                    Map.of(
                            "address",
                            wanted,
                            hostOnly ? "hostOnly" : "skipNAT",
                            List.of(String.valueOf(hostOnly || !masquerade))),
                    timeout);
        }

        @Override
        public HttpReply detach(AgentClient agent, Cidr address) throws IOException {
            return agent.delete("/expose/" + address);
        }

        @Override
        public String toString() {
            return "the bridge";
        }
    }

    /**
     * An interface inside a container. Immutable.
     *
     * @param namespace the container's network namespace
     * @param interfaceName the name of the interface in the container
     * @param container id given by the user, if any
     * @param multicast whether it gets a multicast route
     * @param saved the identifier, if the container's existing interfaces determine it
     */
    record ContainerInterface(
            NamespaceRef namespace,
            String interfaceName,
            Optional<String> container,
            boolean multicast,
            Optional<String> saved)
            implements AttachTarget {
        private static final Path NAMED = Path.of("/run/netns");

        /**
         * Parses the last argument and the options.
         *
         * @throws UsageException with the usage text if the container is missing
         * @throws IllegalArgumentException if the namespace or the id is invalid
         * @throws IOException if the argument matches several containers, or one that is not running here
         */
        static AttachTarget of(Arguments read, ContainerDirectory directory) throws UsageException, IOException {
            List<String> words = read.words();
            String last = words.isEmpty() ? "" : words.getLast();
            if (last.isEmpty() || (words.size() == 1 && isAddress(last))) {
                throw read.misuse();
            }
            String interfaceName = read.value(Option.IFNAME);
            Optional<String> id = read.option(Option.ID).map(IpCommand::checked);
            ResolvedContainer found = ResolvedContainer.find(last, read.value(Option.BRIDGE), directory);
            return new ContainerInterface(
                    found.namespace(),
                    interfaceName,
                    id.or(found::id),
                    !read.has(Option.NO_MULTICAST_ROUTE),
                    id.isEmpty() ? found.identifier(interfaceName) : Optional.empty());
        }

        private static boolean isAddress(String text) {
            try {
                RequestedAddress.parse(text);
                return true;
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        /** An additional interface has its own identifier, since each interface needs its own address. */
        @Override
        public String identifier() {
            String name = container.orElseGet(this::namespaceName);
            return saved.orElse(
                    interfaceName.equals(InterfaceRequest.DEFAULT_INTERFACE) ? name : name + ":" + interfaceName);
        }

        /** The identifier of the namespace. Slashes in a path are escaped, because identifiers appear in URL paths. */
        private String namespaceName() {
            if (namespace instanceof NamespaceRef.OfProcess process) {
                return "pid:" + process.id();
            }
            Path path = ((NamespaceRef.OfPath) namespace).path();
            String name = NAMED.equals(path.getParent()) ? String.valueOf(path.getFileName()) : path.toString();
            return "netns:" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        }

        @Override
        public HttpReply attach(AgentClient agent, List<String> wanted, ResponseTimeout timeout) throws IOException {
            return agent.post("/attach", form("address", wanted), timeout);
        }

        @Override
        public HttpReply detach(AgentClient agent, Cidr address) throws IOException {
            return agent.post("/detach", form("cidr", List.of(address.toString())));
        }

        private Map<String, List<String>> form(String name, List<String> addresses) {
            Map<String, List<String>> form = new HashMap<>();
            form.put(name, addresses);
            form.put("container", List.of(namespace.toString()));
            form.put("ifname", List.of(interfaceName));
            form.put("identifier", List.of(identifier()));
            container.ifPresent(id -> form.put("id", List.of(id)));
            if (!multicast) {
                form.put("multicast", List.of("false"));
            }
            return form;
        }

        @Override
        public String toString() {
            return interfaceName + " of " + namespace;
        }
    }
}
