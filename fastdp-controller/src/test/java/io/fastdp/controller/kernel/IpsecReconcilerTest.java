package io.fastdp.controller.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.forwarding.path.ConnectionEncryption;
import io.fastdp.controller.forwarding.plan.EncryptionPlan;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.testing.FakeXfrmKernel;
import io.fastdp.netlink.xfrm.AeadKey;
import io.fastdp.netlink.xfrm.Association;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.InstalledAssociation;
import io.fastdp.netlink.xfrm.Limits;
import io.fastdp.netlink.xfrm.Network;
import io.fastdp.netlink.xfrm.Policy;
import io.fastdp.netlink.xfrm.Spi;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IpsecReconcilerTest {
    private static final Inet4Address US = (Inet4Address) InetAddresses.forString("172.17.0.1");
    private static final Inet4Address PEER = (Inet4Address) InetAddresses.forString("172.17.0.2");
    private static final AeadKey KEY = AeadKey.of(new byte[AeadKey.BYTES]);
    private static final EncryptionPlan.Hosts PAIR = new EncryptionPlan.Hosts(US, PEER);

    private final FakeXfrmKernel kernel = new FakeXfrmKernel();
    private final List<AgentEvent> events = new ArrayList<>();
    private Duration now = Duration.ZERO;
    private XfrmNetlink ipsec;
    private IpsecReconciler table;

    @BeforeEach
    void open() throws NetlinkException {
        ipsec = XfrmNetlink.open(kernel);
        table = new IpsecReconciler(InstalledIpsec.read(ipsec), events::add, () -> now);
    }

    @AfterEach
    void close() {
        ipsec.close();
    }

    private static Association in(int spi) {
        return new Association(PEER, US, new Spi(spi), ConnectionEncryption.REQ_ID, Limits.NONE);
    }

    private static Association out(int spi) {
        return new Association(US, PEER, new Spi(spi), ConnectionEncryption.REQ_ID, Limits.NONE);
    }

    private static EncryptionPlan plan(Association... associations) {
        ImmutableMap.Builder<Association, AeadKey> keys = ImmutableMap.builder();
        for (Association association : associations) {
            keys.put(association, KEY);
        }
        return new EncryptionPlan(
                ImmutableSet.of(
                        Policy.between(Direction.OUT, US, PEER, 6784, ConnectionEncryption.REQ_ID),
                        Policy.between(Direction.IN, PEER, US, 6784, ConnectionEncryption.REQ_ID)),
                keys.buildOrThrow(),
                ImmutableSet.of(),
                ImmutableSet.of());
    }

    private static EncryptionPlan kept() {
        return new EncryptionPlan(plan().policies(), ImmutableMap.of(), ImmutableSet.of(PAIR), ImmutableSet.of());
    }

    private List<Association> inKernel() throws NetlinkException {
        return ipsec.allAssociations().stream()
                .map(InstalledAssociation::association)
                .toList();
    }

    @Test
    void policiesAreInstalledBeforeKeysAndKeysBeforeTheyAreReported() throws NetlinkException {
        table.want(plan(in(0x1000)));

        assertThat(kernel.changes()).containsExactly("+policy", "+policy", "+sa");
        assertThat(events).containsExactly(new AgentEvent.AssociationsInstalled(ImmutableSet.of(in(0x1000))));
        assertThat(ipsec.allPolicies()).containsExactlyInAnyOrderElementsOf(plan().policies());
    }

    @Test
    void aReplacedKeyIsRemovedSoonForSendingAndLaterForReceiving() throws NetlinkException {
        table.want(plan(in(0x1000), out(0x1001)));
        table.want(plan(in(0x2000), out(0x2001)));

        assertThat(inKernel())
                .as("frames may still be encrypted with it")
                .containsExactlyInAnyOrder(in(0x1000), out(0x1001), in(0x2000), out(0x2001));

        now = IpsecReconciler.IN_FLIGHT;
        table.audit();

        assertThat(inKernel()).containsExactlyInAnyOrder(in(0x1000), in(0x2000), out(0x2001));

        now = IpsecReconciler.GRACE;
        table.audit();

        assertThat(inKernel()).containsExactlyInAnyOrder(in(0x2000), out(0x2001));
    }

    @Test
    void aKeyThatIsReplacedLateStaysForTheFramesInFlight() throws NetlinkException {
        table.want(plan(in(0x1000), out(0x1001)));
        table.want(plan(in(0x2000)));

        now = Duration.ofSeconds(5);
        table.want(plan(in(0x2000), out(0x2001)));
        assertThat(inKernel()).contains(out(0x1001));

        now = now.plus(IpsecReconciler.IN_FLIGHT);
        table.audit();
        assertThat(inKernel()).doesNotContain(out(0x1001));
    }

    @Test
    void theKeysOfAPeerWhoseAgentIsAwayStay() throws NetlinkException {
        table.want(plan(in(0x1000), out(0x1001)));
        table.want(kept());
        now = IpsecReconciler.GRACE.multipliedBy(5);
        table.audit();

        assertThat(inKernel()).containsExactlyInAnyOrder(in(0x1000), out(0x1001));

        table.want(EncryptionPlan.NOTHING);
        now = now.plus(IpsecReconciler.GRACE);
        table.audit();

        assertThat(inKernel()).isEmpty();
        assertThat(ipsec.allPolicies()).isEmpty();
    }

    @Test
    void onlySupersededPoliciesAreRemovedWithoutAGracePeriod() throws NetlinkException {
        table.want(plan(in(0x1000), out(0x1001)));
        table.want(EncryptionPlan.NOTHING);

        assertThat(ipsec.allPolicies()).hasSize(2);

        table.want(new EncryptionPlan(ImmutableSet.of(), ImmutableMap.of(), ImmutableSet.of(), plan().policies())
                .with(ImmutableSet.of())
                .betweenHosts());

        assertThat(ipsec.allPolicies()).isEmpty();
        assertThat(inKernel()).as("ESP packets may still arrive").contains(in(0x1000));
    }

    @Test
    void keysOfAnEarlierAgentStayUntilTheyAreReplaced() throws NetlinkException {
        table.want(plan(in(0x1000), out(0x1001)));
        kernel.changes();
        events.clear();

        IpsecReconciler next = new IpsecReconciler(InstalledIpsec.read(ipsec), events::add, () -> now);
        next.want(kept());
        now = IpsecReconciler.GRACE;
        next.audit();

        assertThat(kernel.changes()).isEmpty();
        assertThat(next.size()).isEqualTo(4);

        next.want(plan(in(0x2000), out(0x2001)));
        now = now.plus(IpsecReconciler.GRACE);
        next.audit();

        assertThat(inKernel()).containsExactlyInAnyOrder(in(0x2000), out(0x2001));
    }

    @Test
    void anAuditReportsTheUseOfKeys() throws NetlinkException {
        ipsec.add(new Association(PEER, US, new Spi(0x5000), 7, Limits.NONE), KEY);
        table.want(plan(in(0x1000), out(0x1001)));
        kernel.carry(0x1000, 3, 300);
        kernel.carry(0x1000, 1, 100);
        events.clear();

        table.audit();

        assertThat(events)
                .containsExactly(new AgentEvent.AssociationsUsed(ImmutableMap.of(
                        in(0x1000),
                        new InstalledAssociation(in(0x1000), 400, 4),
                        out(0x1001),
                        new InstalledAssociation(out(0x1001), 0, 0))));
    }

    @Test
    void policiesAgainstPlaintextSurviveARestartAndEndWithThePassword() throws NetlinkException {
        CleartextAllowlist trusted = new CleartextAllowlist(ImmutableSet.of(new Network(PEER, 24)));
        table.want(EncryptionPlan.NOTHING.with(trusted.policies(Set.of(6784, 7784), Network.ANY)));
        assertThat(ipsec.allPolicies()).hasSize(4);
        kernel.changes();

        IpsecReconciler next = new IpsecReconciler(InstalledIpsec.read(ipsec), events::add, () -> now);
        next.audit();
        assertThat(kernel.changes()).as("before anything is wanted").isEmpty();

        next.want(EncryptionPlan.NOTHING.with(CleartextAllowlist.ALL.policies(Set.of(6784, 7784), Network.ANY)));
        assertThat(ipsec.allPolicies()).isEmpty();
    }

    @Test
    void foreignAssociationsAndPoliciesStay() throws NetlinkException {
        Association foreign = new Association(PEER, US, new Spi(0x5000), 7, Limits.NONE);
        Policy foreignPolicy = Policy.between(Direction.OUT, US, PEER, 500, 7);
        ipsec.add(foreign, KEY);
        ipsec.put(foreignPolicy);

        IpsecReconciler next = new IpsecReconciler(InstalledIpsec.read(ipsec), events::add, () -> now);
        next.want(EncryptionPlan.NOTHING);
        now = IpsecReconciler.GRACE.multipliedBy(2);
        next.audit();

        assertThat(inKernel()).containsExactly(foreign);
        assertThat(ipsec.allPolicies()).containsExactly(foreignPolicy);
    }

    @Test
    void removedAssociationsAndPoliciesAreRestored() throws NetlinkException {
        table.want(plan(in(0x1000), out(0x1001)));
        kernel.flush();
        events.clear();

        table.audit();

        assertThat(inKernel()).containsExactlyInAnyOrder(in(0x1000), out(0x1001));
        assertThat(ipsec.allPolicies()).hasSize(2);
        assertThat(events).containsExactly(new AgentEvent.AssociationsUsed(ImmutableMap.of()));
    }

    @Test
    void aKernelWithoutEncryptionIsReportedWithARemedyAndTriedAgain() throws NetlinkException {
        kernel.refuseChanges(Errno.ENOENT);
        table.want(plan(in(0x1000)));

        assertThat(events).isNotEmpty().allSatisfy(event -> {
            AgentEvent.EncryptionRefused refused = (AgentEvent.EncryptionRefused) event;
            assertThat(refused.remote()).isEqualTo(PEER);
            assertThat(refused.reason()).contains("modprobe esp4", "--trusted-subnets", "turns encryption off");
        });

        events.clear();
        kernel.allowChanges();
        table.audit();

        assertThat(events)
                .containsExactly(
                        new AgentEvent.AssociationsUsed(ImmutableMap.of()),
                        new AgentEvent.AssociationsInstalled(ImmutableSet.of(in(0x1000))));
    }

    @Test
    void aKeyWhoseOutcomeIsUnknownWaitsForTheNextAudit() throws NetlinkException {
        table.want(plan());
        events.clear();
        kernel.refuseNext(Errno.ETIMEDOUT);
        table.want(plan(in(0x1000)));
        kernel.loseReplies(1);
        table.want(plan(in(0x1000), out(0x1001)));
        table.want(plan(in(0x1000), out(0x1001)));

        assertThat(inKernel()).as("added, but without an acknowledgement").containsExactly(out(0x1001));
        assertThat(events).isEmpty();

        table.audit();

        assertThat(inKernel()).containsExactlyInAnyOrder(in(0x1000), out(0x1001));
        assertThat(events)
                .last()
                .isEqualTo(new AgentEvent.AssociationsInstalled(ImmutableSet.of(in(0x1000), out(0x1001))));
    }

    @Test
    void aPolicyIsTriedAgainAtOnce() throws NetlinkException {
        kernel.refuseNext(Errno.ETIMEDOUT);

        table.want(plan());

        assertThat(ipsec.allPolicies()).containsExactlyInAnyOrderElementsOf(plan().policies());
        assertThat(events).isEmpty();
    }

    @Test
    void anAuditWithoutAnswerChangesNothing() throws NetlinkException {
        table.want(plan(in(0x1000)));
        events.clear();
        kernel.refuseNext(Errno.ETIMEDOUT);

        assertThatThrownBy(table::audit).isInstanceOf(NetlinkException.class);
        table.want(plan(in(0x1000)));

        assertThat(events).isEmpty();
    }
}
