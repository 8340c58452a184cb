package io.fastdp.cni;

import com.google.common.collect.ImmutableList;
import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentService.Attached;
import io.fastdp.controller.attach.InterfaceOptions;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.attach.PodRoute;
import io.fastdp.controller.attach.RequestedMacValidator;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes, checks and removes the interface of one CNI call. The methods that return no stage may block. */
record ContainerInterface(ContainerCall call) {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerInterface.class);

    /** Refuses an invalid ADD before the agent or a delegated IPAM plugin allocates an address. */
    void validateAdd() throws CniException {
        validate();
        mac();
    }

    void validate() throws CniException {
        call.config.requireBridge(call.attachments.bridge());
        call.request.interfaceName();
        call.request.requiredNamespace();
    }

    RouteSelector routes() {
        return new RouteSelector(call.config, call.attachments.isSecondary());
    }

    InterfaceRequest link(List<IpPrefix> ipv6, List<PodRoute> routes, Optional<MacAddress> mac) throws CniException {
        return new InterfaceRequest(
                call.request.container(),
                call.request.requiredNamespace(),
                List.of(),
                call.request.interfaceName(),
                Optional.of(call.identifier),
                Optional.of(call.config.name()),
                new InterfaceOptions(
                        call.config.hairpin(),
                        call.config.mtu(),
                        ipv6,
                        routes,
                        true,
                        mac,
                        call.attachments.isSecondary()),
                call.request.pod());
    }

    /** The MAC address that the configuration or the runtime asks for. */
    Optional<MacAddress> mac() throws CniException {
        try {
            return call.config.mac().or(call.request::mac).map(RequestedMacValidator::parse);
        } catch (IllegalArgumentException e) {
            throw call.config.mac().isPresent()
                    ? new CniException(
                            Code.INVALID_CONFIGURATION, "invalid mac in the configuration: " + e.getMessage(), e)
                    : new CniException(Code.INVALID_ENVIRONMENT, "invalid MAC in CNI_ARGS: " + e.getMessage(), e);
        }
    }

    /** The MAC address of an interface that precedes its IP address. It never changes, as a lease is bound to it. */
    MacAddress lastingMac() throws CniException {
        Optional<MacAddress> present = find(call.request.requiredNamespace(), call.request.interfaceName())
                .map(Attachment::mac);
        return mac().or(() -> present).orElseGet(Attachment::randomMac);
    }

    CniResponse response(InterfaceRequest pod, Attached created, CniResult ipamResult) {
        Attachment link = created.attachment();
        return CniResponse.of(new CniResult(
                        ImmutableList.of(
                                new CniResult.Interface(link.hostLink(), "", ""),
                                new CniResult.Interface(
                                        pod.interfaceName(),
                                        link.mac().toString(),
                                        pod.namespace().toString())),
                        ipamResult.ips(),
                        routes().permitted(ipamResult.routes()),
                        ipamResult.dns().isEmpty() ? call.config.dns() : ipamResult.dns())
                .toJson(call.config.version(), call.config.previous().orElse(PreviousResult.NONE)));
    }

    /** Removes the interface. Failures are only logged, since the runtime would repeat the call forever. */
    void detach() throws CniException {
        try {
            CniFutures.await(detachAsync());
        } catch (CniException e) {
            if (e.code() == Code.TRY_AGAIN_LATER) {
                throw e; // the interface may still exist, so its address must not be reassigned
            }
            String name = call.request.uncheckedInterfaceName();
            LOG.warn("weave-cni: error removing interface \"{}\": {}", name, e.text());
        }
    }

    CompletionStage<Boolean> detachAsync() {
        try {
            Optional<NamespaceRef> namespace =
                    call.request.namespace().filter(path -> Files.exists(Path.of(path.toString())));
            CompletionStage<Boolean> byName = namespace.isPresent()
                    ? call.attachments
                            .ports()
                            .removeInterface(namespace.get(), call.request.interfaceName(), call.identifier)
                    : CompletableFuture.completedFuture(false);
            // The interface may have been renamed, or a remaining process may hold a namespace that has no path.
            return byName.thenCompose(removed -> removed
                    ? CompletableFuture.completedFuture(true)
                    : call.attachments.ports().removeInterfaces(call.identifier));
        } catch (CniException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    void check(CniResult created) throws CniException {
        NamespaceRef namespace = call.request.requiredNamespace();
        String name = call.request.interfaceName();
        PodInterfaceChecker checker = new PodInterfaceChecker(namespace, name);
        for (String bridged : checker.bridgedVeths()) {
            // KubeVirt renames the interface, makes it a bridge's port, and gives its addresses to the guest.
            if (find(namespace, bridged).flatMap(Attachment::identifier).equals(Optional.of(call.identifier))) {
                return;
            }
        }
        checker.check(created);
        if (find(namespace, name).filter(this::isOurs).isEmpty()) {
            throw new CniException(
                    Code.OTHER,
                    "container " + call.identifier + " is not attached to bridge \"" + call.attachments.bridge()
                            + "\"");
        }
    }

    private Optional<Attachment> find(NamespaceRef namespace, String interfaceName) throws CniException {
        return CniFutures.await(call.attachments.ports().find(namespace, interfaceName));
    }

    private boolean isOurs(Attachment attachment) {
        return attachment.identifier().orElse(call.identifier).equals(call.identifier);
    }
}
