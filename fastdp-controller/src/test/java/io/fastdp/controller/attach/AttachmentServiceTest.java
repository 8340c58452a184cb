package io.fastdp.controller.attach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.concurrent.Transaction;
import io.fastdp.controller.attach.AttachmentService.Attached;
import io.fastdp.controller.testing.FakeBridge;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AttachmentServiceTest {
    private static final Cidr FIXED = Cidr.parse("10.32.0.9/12");

    private final FakeBridge bridge = new FakeBridge();

    @Test
    void containerGetsAnAddressAndRoutesToTheBridge() {
        Attached made = attach(true, RequestedAddress.ANY).result().join();

        assertThat(made.addresses()).extracting(Cidr::toString).containsExactly("10.32.0.1/12");
        assertThat(made.gateway().orElseThrow().getHostAddress())
                .as("the bridge had no address")
                .isEqualTo("10.32.0.2");
        assertThat(bridge.held).containsOnlyKeys("c1", AttachmentService.EXPOSED);
    }

    @Test
    void bridgeWithAnAddressOfAFormerRangeGetsOneOfThis() {
        bridge.onBridge.add(new IpPrefix(Cidr.parseAddress("10.50.0.1"), 16));

        Attached made = attach(true, RequestedAddress.ANY).result().join();

        assertThat(made.gateway().orElseThrow().getHostAddress()).isEqualTo("10.32.0.2");
        assertThat(bridge.onBridge).hasSize(2);
    }

    @Test
    void severalAddressesComeInTheirOrder() {
        Attached made = attach(false, new RequestedAddress.Fixed(FIXED, true), RequestedAddress.ANY)
                .result()
                .join();

        assertThat(made.addresses()).first().isEqualTo(FIXED);
        assertThat(bridge.requests).extracting(InterfaceRequest::addresses).containsExactly(made.addresses());
    }

    @Test
    void failedInterfaceGivesItsAddressBack() {
        bridge.trouble = Optional.of(new IOException("no kernel here"));

        Transaction<Attached> attempt = attach(false, RequestedAddress.ANY);

        assertThat(failure(attempt)).hasMessage("no kernel here");
        assertThat(bridge.held).isEmpty();
    }

    @Test
    void addressFromBeforeIsKept() {
        bridge.held.put("c1", FIXED);
        bridge.trouble = Optional.of(new IOException("no kernel here"));

        attach(false, RequestedAddress.ANY);
        attach(false, new RequestedAddress.Fixed(FIXED, false));

        assertThat(bridge.held).containsEntry("c1", FIXED);
    }

    @Test
    void containerMustPassEveryAdmissionInTurn() {
        CompletableFuture<Void> quota = new CompletableFuture<>();
        bridge.policyObstacle = Optional.of("network policies do not hold yet");
        AttachmentService service =
                bridge.attachments(AttachmentHooks.NONE.withAdmission("its quota", container -> quota));

        Transaction<Attached> attempt = service.attach(request(false, RequestedAddress.ANY));
        assertThat(attempt.result()).isNotDone();
        assertThat(attempt.waitingFor()).isEqualTo("its quota");

        quota.complete(null);
        assertThat(failure(attempt)).hasMessage("network policies do not hold yet");
    }

    @Test
    void containerWhosePoliciesAreNotInForceIsRemoved() {
        bridge.policyObstacle = Optional.of("network policies do not hold yet");

        Transaction<Attached> attempt = attach(false, RequestedAddress.ANY);

        assertThat(failure(attempt)).hasMessage("network policies do not hold yet");
        assertThat(bridge.links).isEmpty();
        assertThat(bridge.held).isEmpty();
    }

    @Test
    void callerThatLeavesTakesItsRequestForAnAddressBack() {
        bridge.isFull = true;
        Transaction<Attached> attempt = attach(false, RequestedAddress.ANY);
        assertThat(bridge.waiting).hasSize(1);

        attempt.result().cancel(false);

        assertThat(attempt.finished().toCompletableFuture()).isCompleted();
        assertThat(bridge.waiting).isEmpty();
        assertThat(bridge.requests).isEmpty();
    }

    /** The allocator may answer while the caller leaves. */
    @Test
    void addressThatComesTooLateIsGivenBack() {
        bridge.isFull = true;
        Transaction<Attached> attempt = attach(false, RequestedAddress.ANY);
        CompletableFuture<AllocatorReply> answer =
                bridge.waiting.values().iterator().next();
        var _ = attempt.result().handle((made, failure) -> {
            bridge.held.put("c1", FIXED);
            return answer.complete(new AllocatorReply.Addresses(List.of(FIXED), true));
        });

        attempt.result().cancel(false);

        assertThat(attempt.finished().toCompletableFuture()).isCompleted();
        assertThat(bridge.held).isEmpty();
        assertThat(bridge.links).isEmpty();
    }

    /** Else another container could get the address of an interface that is there. */
    @Test
    void slowKernelKeepsTheAddressUntilItsInterfaceIsGone() {
        bridge.kernel = new CompletableFuture<>();
        Transaction<Attached> attempt = attach(false, RequestedAddress.ANY);

        bridge.later.forEach(Runnable::run);

        assertThat(failure(attempt)).hasMessageStartingWith("not done within 10 s");
        assertThat(bridge.held).containsKey("c1");
        assertThat(attempt.finished().toCompletableFuture()).isNotDone();

        bridge.kernel.complete(null);

        assertThat(attempt.finished().toCompletableFuture()).isCompleted();
        assertThat(bridge.held).isEmpty();
    }

    @Test
    void retryAfterATimeoutIsNotUndoneByTheFirstAttempt() {
        CompletableFuture<Void> slowKernel = new CompletableFuture<>();
        bridge.kernel = slowKernel;
        AttachmentService service = bridge.attachments();
        service.attach(request(false, RequestedAddress.ANY));
        bridge.later.forEach(Runnable::run);
        bridge.kernel = CompletableFuture.completedFuture(null);

        Transaction<Attached> retry = service.attach(request(false, RequestedAddress.ANY));
        slowKernel.complete(null);

        assertThat(retry.result()).isCompleted();
        assertThat(bridge.held).containsKey("c1");
        assertThat(bridge.links).hasSize(1);
    }

    @Test
    void exposedAddressesAreTakenBackTogether() {
        bridge.held.put("other", FIXED);

        Transaction<List<Cidr>> attempt = bridge.attachments()
                .expose(List.of(RequestedAddress.ANY, new RequestedAddress.Fixed(FIXED, true)), ExposeMode.MASQUERADED);

        assertThat(failure(attempt)).hasMessageEndingWith("is in use");
        assertThat(bridge.held).containsOnlyKeys("other");
        assertThat(bridge.onBridge).isEmpty();
    }

    @Test
    void withoutAnAllocatorOnlyGivenAddressesAreUsed() {
        bridge.allocates = false;

        assertThat(attach(false, new RequestedAddress.Fixed(FIXED, true)).result())
                .isCompleted();
        assertThat(failure(attach(false, RequestedAddress.ANY))).hasMessage("IPAM is disabled on this agent");
    }

    private Transaction<Attached> attach(boolean routed, RequestedAddress... wanted) {
        return bridge.attachments().attach(request(routed, wanted));
    }

    private static AttachRequest request(boolean routed, RequestedAddress... wanted) {
        return new AttachRequest(
                "c1",
                List.of(wanted),
                routed,
                new InterfaceRequest(
                        "c1",
                        NamespaceRef.parse("pod1"),
                        List.of(),
                        "ethwe",
                        Optional.of("c1"),
                        InterfaceOptions.DEFAULT),
                /* derivesIpv6= */ true);
    }

    private static Throwable failure(Transaction<?> attempt) {
        return attempt.result().handle((made, failure) -> failure).join();
    }
}
