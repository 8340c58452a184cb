package io.fastdp.diagnostics.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.mesh.peer.ConnectionFailure;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The messages here are those of Weave Net and of the released agents. They are never reworded. */
class LegacyTextTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cannot connect to ourself, retry: never | SELF
            Multiple connections to 00:00:00:00:00:02(b) added to 00:00:00:00:00:01(a) | DUPLICATE
            no password specificed, but peer requested an encrypted connection | PASSWORD
            password specified, but peer requested an unencrypted connection | PASSWORD
            EOF (the other host probably has another password), retry: never | PASSWORD
            local "00:00:00:00:00:01(a)" and remote "00:00:00:00:00:01(b)" peer names collision | NAME_COLLISION
            two machines have the peer name 00:00:00:00:00:02: 00:00:00:00:00:02(b) at 10.0.0.2:6783 | NAME_COLLISION
            IP allocation was seeded by different peers (received: [a], ours: [b]) | IPAM_SEEDS
            Incompatible IP allocation ranges (received: 10.9.0.0/16, ours: 10.32.0.0/12) | IPAM_RANGE
            Connection limit reached (200) | CONNECTION_LIMIT
            dial tcp :0->10.0.0.9:6783: connect: connection timed out | DIAL_TIMEOUT
            dial tcp :0->10.0.0.9:6783: connect: no route to host | DIAL_TIMEOUT
            dial tcp :0->10.0.0.9:6783: connect: connection refused | DIAL_REFUSED
            dial tcp :0->10.0.0.9:6783: connect: network is unreachable | DIAL_ERROR
            read tcp 10.0.0.1:4000->10.0.0.9:6783: i/o timeout | TIMEOUT
            no overlays in common | OTHER
            """)
    void connectionFailures(String info, ConnectionFailure expected) {
        assertThat(LegacyText.failure(info)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            this node has no fast datapath: started with --no-fastdp | NO_DATAPATH
            the peer does not offer it | NOT_OFFERED
            the peer has no short id, so it cannot be addressed there | NOT_OFFERED
            the peer no longer receives our frames (UDP blocked, or the path's MTU is smaller than ours?) | NOT_RECEIVED
            no heartbeat was acknowledged yet | UNPROVED
            no heartbeat arrived for 60 s (UDP blocked?) | SILENCE
            the path carries packets of 1200 octets, and IPv6 needs 1280 | TOO_SMALL
            InitSARemote of the remote: too short | ENCRYPTION
            """)
    void fallbackReasons(String reason, FallbackReason.Kind expected) {
        assertThat(LegacyText.fallback(reason)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            NotReady: no other node can be reached: 2 connections, none established | NO_PEER_REACHABLE
            NotReady: another program changed weave | DEVICES_CHANGED
            Problem: no connection to 10.0.0.9:6783: EOF | CONNECTION_FAILED
            Problem: 2 more connections failed: 'fastdp status connections' | CONNECTION_FAILED
            Problem: 1 of 3 connections by sleeve, which is slower: no heartbeat was acknowledged yet | SLEEVE_FALLBACK
            Problem: 1 address is in use at another peer, too: 'fastdp status ipam' | IPAM_CONFLICT
            Problem: 2 addresses are in use at another peer, too: 'fastdp status ipam' | IPAM_CONFLICT
            Problem: 1 peer that owns addresses cannot be reached: 'fastdp status ipam' | IPAM_OWNER_UNREACHABLE
            Problem: 2 peers that own addresses cannot be reached: 'fastdp status ipam' | IPAM_OWNER_UNREACHABLE
            Problem: host rules: nftables (not in place: no rights) | HOST_RULES
            Problem: Cannot write /weavedb/weavestate.json: No space left on device; a restart loses frames | OTHER
            """)
    void problemsOfTheStatusPage(String line, ProblemCode expected) {
        assertThat(LegacyText.problems("   " + line + "\n    Version: 0.1\n", "ok\n"))
                .containsExactly(new Problem(expected, line.split(": ", 2)[1]));
    }

    @Test
    void missingVxlanNamesItsPeerAndAHangComesFromTheLivenessPage() {
        String silence = "UDP 6784 (VXLAN) from 00:00:00:00:00:02(node02) does not arrive here";
        String hang = "the agent has been at one piece of work for 70 s";

        assertThat(LegacyText.problems("Problem: " + silence, hang + "\n"))
                .containsExactly(
                        new Problem(ProblemCode.VXLAN_NOT_RECEIVED, silence, Optional.of("00:00:00:00:00:02")),
                        new Problem(ProblemCode.AGENT_HUNG, hang));
    }

    @Test
    void peerIsTakenFromTheInfoOfALiveConnection() {
        assertThat(LegacyText.peer("encrypted   sleeve 7e:ae:cd:d5:23:8d(node c)"))
                .contains(new ConnectionReport.Peer("7e:ae:cd:d5:23:8d", "node c"));
    }

    @Test
    void allocatorStatusIsNotConfusedWithThatOfAnotherService() {
        String policies = "Service: network-policy\n Status: in force\n";

        assertThat(LegacyText.ipamStatus(policies)).isEmpty();
        assertThat(LegacyText.ipamStatus("Service: ipam\n Status: ready\n\n" + policies))
                .contains(new IpamReport.Status(true, "ready", Optional.empty()));
    }
}
