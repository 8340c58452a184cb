package io.fastdp.controller.testing;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.BridgePorts;
import io.fastdp.controller.attach.BridgePorts.AttachResult;
import io.fastdp.controller.attach.ExposeMode;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.service.AddressControl;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** A bridge and an allocator that keep attachments and addresses in maps. */
public final class FakeBridge implements BridgePorts, AddressControl {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");

    public final Map<String, Cidr> held = new TreeMap<>();
    public final Map<String, Attachment> links = new TreeMap<>();
    public final Set<IpPrefix> onBridge = new HashSet<>();
    public boolean allocates = true;
    public NetworkRole role = NetworkRole.PRIMARY;

    /** The allocator's answer to a release; blank: it succeeds. */
    public String refusal = "";

    public int refused;

    /** Requested interfaces. */
    public final List<InterfaceRequest> requests = new ArrayList<>();

    /** Makes changes of the bridge fail, if present. */
    public Optional<Exception> trouble = Optional.empty();

    /** Makes the enforcement of new containers' policies fail, if present. */
    public Optional<String> policyObstacle = Optional.empty();

    /** New interfaces wait for this. */
    public CompletableFuture<Void> kernel = CompletableFuture.completedFuture(null);

    /** If not empty, allocations wait, and a withdrawn one is answered. */
    public final Map<Long, CompletableFuture<AllocatorReply>> waiting = new TreeMap<>();

    public boolean isFull;

    /** The reports on whether containers run. All identifiers count as tracked containers. */
    public final List<AllocatorEvent.ContainerObserved> observed = new ArrayList<>();

    /** Work for the time when callers lose their patience. */
    public final List<Runnable> later = new ArrayList<>();

    private long last;
    private long number;

    /** What attaches to this bridge. */
    public AttachmentService attachments() {
        return attachments(AttachmentHooks.NONE);
    }

    /** The same, with hooks that precede the network policies. */
    public AttachmentService attachments(AttachmentHooks hooks) {
        AttachmentHooks all = hooks.withAdmission(
                "the pod's network policies",
                container -> policyObstacle
                        .<CompletionStage<Void>>map(why -> CompletableFuture.failedFuture(new IOException(why)))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
        return new AttachmentService(
                "weave",
                this,
                allocates ? Optional.of(this) : Optional.empty(),
                Optional.empty(),
                later::add,
                role,
                IsolatedSubnets.NONE,
                all);
    }

    /** An interface that is there already. */
    public Attachment attach(String hostLink, String container, String network) {
        Attachment made = new Attachment(
                hostLink,
                new LinkIndex(7),
                MacAddress.of(2),
                Set.of(),
                Optional.empty(),
                Optional.of(container),
                Optional.of(network),
                Optional.empty());
        links.put(hostLink, made);
        return made;
    }

    private <T> CompletionStage<T> unlessInTrouble(Supplier<T> what) {
        return trouble.<CompletionStage<T>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(what.get()));
    }

    @Override
    public AllocatorStatus status() {
        return new AllocatorStatus(
                "ready",
                Optional.empty(),
                RANGE,
                RANGE,
                RANGE.size(),
                held.size(),
                List.of(),
                List.of(),
                List.of(),
                AllocatorStatus.Problems.NONE);
    }

    @Override
    public CompletableFuture<AllocatorReply> ask(LongFunction<AllocatorEvent.Request> request) {
        AllocatorEvent.Request asked = request.apply(++number);
        if (isFull && asked instanceof AllocatorEvent.Allocate) {
            CompletableFuture<AllocatorReply> answer = new CompletableFuture<>();
            waiting.put(number, answer);
            return answer;
        }
        return CompletableFuture.completedFuture(answer(asked));
    }

    @Override
    public void withdraw(long request) {
        waiting.remove(request).complete(new AllocatorReply.Cancelled());
    }

    private AllocatorReply answer(AllocatorEvent.Request request) {
        if (request instanceof AllocatorEvent.Allocate wanted) {
            boolean fresh = !held.containsKey(wanted.identifier());
            Cidr address = held.computeIfAbsent(
                    wanted.identifier(), id -> next(wanted.subnet().orElse(RANGE)));
            return new AllocatorReply.Addresses(List.of(address), fresh);
        }
        if (request instanceof AllocatorEvent.Claim wanted) {
            if (!wanted.address().equals(held.getOrDefault(wanted.identifier(), wanted.address()))
                    || (held.containsValue(wanted.address()) && !held.containsKey(wanted.identifier()))) {
                return new AllocatorReply.Failed("address " + wanted.address() + " is in use");
            }
            held.put(wanted.identifier(), wanted.address());
            return new AllocatorReply.Done();
        }
        if (request instanceof AllocatorEvent.Lookup wanted) {
            Cidr address = held.get(wanted.identifier());
            return address == null
                    ? new AllocatorReply.Addresses(List.of())
                    : new AllocatorReply.Addresses(List.of(address));
        }
        if (request instanceof AllocatorEvent.ContainerObserved report) {
            observed.add(report);
            return new AllocatorReply.Done();
        }
        boolean givesBack = request instanceof AllocatorEvent.Delete || request instanceof AllocatorEvent.Free;
        if (givesBack && !refusal.isEmpty()) {
            refused++;
            return new AllocatorReply.Failed(refusal);
        }
        if (request instanceof AllocatorEvent.Delete gone) {
            return held.remove(gone.identifier()) == null
                    ? new AllocatorReply.Failed("Delete: no addresses for " + gone.identifier(), true)
                    : new AllocatorReply.Done();
        }
        if (request instanceof AllocatorEvent.Free free) {
            held.remove(free.identifier());
            return new AllocatorReply.Done();
        }
        Map<String, List<Cidr>> all = new TreeMap<>();
        held.forEach((id, address) -> all.put(id, List.of(address)));
        return new AllocatorReply.Listing(all, Optional.empty());
    }

    private Cidr next(Cidr subnet) {
        return new Cidr(Ipv4.ofLong(Ipv4.toLong(subnet.address()) + ++last), subnet.prefixLength());
    }

    @Override
    public CompletionStage<AttachResult> attach(InterfaceRequest wanted, BooleanSupplier awaited) {
        requests.add(wanted);
        String identifier = wanted.identifier().orElse(wanted.container());
        return kernel.thenCompose(ready -> unlessInTrouble(() -> {
            if (!awaited.getAsBoolean()) {
                throw new IllegalStateException("its caller has left");
            }
            boolean isNew = !links.containsKey("vethwepl-" + identifier);
            return new AttachResult(
                    attach(
                            "vethwepl-" + identifier,
                            identifier,
                            wanted.network().orElse("")),
                    isNew,
                    wanted);
        }));
    }

    @Override
    public CompletionStage<Boolean> undo(AttachResult made) {
        return unlessInTrouble(() -> links.remove(made.attachment().hostLink()) != null);
    }

    @Override
    public CompletionStage<Boolean> detach(InterfaceRequest request) {
        return unlessInTrouble(() -> requests.removeIf(each -> each.addresses().equals(request.addresses())));
    }

    @Override
    public CompletionStage<Boolean> removeInterface(NamespaceRef namespace, String interfaceName, String identifier) {
        return unlessInTrouble(() -> links.remove("vethwepl-" + identifier) != null);
    }

    @Override
    public CompletionStage<Boolean> removeInterface(String hostLink) {
        return CompletableFuture.completedFuture(links.remove(hostLink) != null);
    }

    @Override
    public CompletionStage<Boolean> removeInterfaces(String identifier) {
        return unlessInTrouble(() -> links.values()
                .removeIf(link -> link.identifier().filter(identifier::equals).isPresent()));
    }

    @Override
    public CompletionStage<Optional<Attachment>> find(NamespaceRef namespace, String interfaceName) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    @Override
    public CompletionStage<List<Attachment>> list() {
        return CompletableFuture.completedFuture(new ArrayList<>(links.values()));
    }

    @Override
    public CompletionStage<Set<IpPrefix>> bridgeAddresses() {
        return CompletableFuture.completedFuture(Set.copyOf(onBridge));
    }

    @Override
    public CompletionStage<Boolean> expose(Cidr address, ExposeMode mode) {
        return unlessInTrouble(() -> onBridge.add(address.prefix()));
    }

    @Override
    public CompletionStage<Boolean> hide(Cidr address) {
        return unlessInTrouble(() -> onBridge.remove(address.prefix()));
    }
}
