package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An agent takes over from weave-npc, whose leftover chains and ipsets block all pods that it did not know. */
@AnyConfiguration
class WeaveNpcTakeoverIT {
    private static final int STARTS = Environment.number("FASTDP_E2E_TAKEOVERS", 2);

    private static final String CONTROLLER = """
            set -e
            ipset create 'weave-k?Z;25^M}|1s7P3|H9i;*;MhG' hash:ip
            ipset create 'weave-E1ney4o[ojNrLk.6rOHi;7MPE' list:set size 8
            ipset add 'weave-E1ney4o[ojNrLk.6rOHi;7MPE' 'weave-k?Z;25^M}|1s7P3|H9i;*;MhG'
            for i in $(seq %2$d); do
                ipset create "weave-source-$i" hash:ip
                ipset create "weave-except-$i" hash:net
                ipset add "weave-source-$i" 10.32.0.$i
            done
            {
                cat <<'END'
            *filter
            :WEAVE-NPC - [0:0]
            :WEAVE-NPC-DEFAULT - [0:0]
            :WEAVE-NPC-INGRESS - [0:0]
            :WEAVE-NPC-EGRESS - [0:0]
            :WEAVE-NPC-EGRESS-DEFAULT - [0:0]
            :WEAVE-NPC-EGRESS-CUSTOM - [0:0]
            :WEAVE-NPC-EGRESS-ACCEPT - [0:0]
            -A INPUT -i weave -j WEAVE-NPC-EGRESS
            -A FORWARD -i weave -m comment --comment "NOTE: this must go before '-j KUBE-FORWARD'" -j WEAVE-NPC-EGRESS
            -A FORWARD -o weave -m comment --comment "NOTE: this must go before '-j KUBE-FORWARD'" -j WEAVE-NPC
            -A FORWARD -o weave -m state --state NEW -j NFLOG --nflog-group 86
            -A FORWARD -o weave -j DROP
            -A WEAVE-NPC -m state --state RELATED,ESTABLISHED -j ACCEPT
            -A WEAVE-NPC -m state --state NEW -j WEAVE-NPC-DEFAULT
            -A WEAVE-NPC -m state --state NEW -j WEAVE-NPC-INGRESS
            -A WEAVE-NPC-DEFAULT -m set --match-set "weave-k?Z;25^M}|1s7P3|H9i;*;MhG" dst -j ACCEPT
            -A WEAVE-NPC-EGRESS -m state --state RELATED,ESTABLISHED -j ACCEPT
            -A WEAVE-NPC-EGRESS -m state --state NEW -j WEAVE-NPC-EGRESS-DEFAULT
            -A WEAVE-NPC-EGRESS -m state --state NEW -m mark ! --mark 0x40000/0x40000 -j WEAVE-NPC-EGRESS-CUSTOM
            -A WEAVE-NPC-EGRESS -m mark ! --mark 0x40000/0x40000 -j DROP
            -A WEAVE-NPC-EGRESS-ACCEPT -j MARK --set-xmark 0x40000/0x40000
            END
                for i in $(seq %2$d); do
                    echo "-A WEAVE-NPC-INGRESS -p tcp -m set --match-set weave-source-$i src -m set ! --match-set weave-except-$i src -m tcp --dport 80 -j ACCEPT"
                    echo "-A WEAVE-NPC-EGRESS-CUSTOM -m set --match-set weave-source-$i src -j WEAVE-NPC-EGRESS-ACCEPT"
                done
                echo COMMIT
            } | %1$s-restore --noflush
            """;

    /** A controller that is gone: its variant of iptables, and how many policies it had. */
    record Gone(String iptables, int policies) {}

    static Stream<Gone> controllers() {
        return IntStream.range(0, STARTS)
                .mapToObj(start -> new Gone(start % 2 == 0 ? "iptables-legacy" : "iptables-nft", 5 * start));
    }

    @ParameterizedTest
    @MethodSource("controllers")
    void agentTakesOverFromAControllerThatIsGone(Gone controller) throws Exception {
        try (KubernetesNode kubernetes = new KubernetesNode()) {
            Node node = kubernetes.node();
            node.run("sh", "-c", CONTROLLER.formatted(controller.iptables(), controller.policies()))
                    .orFail();
            assertThat(leftovers(node)).contains("-j WEAVE-NPC-INGRESS\n", "weave-k?Z;25^M}|1s7P3|H9i;*;MhG");
            kubernetes.allow("db", "web");

            kubernetes.launch();
            kubernetes.awaitEnforced();

            Await.until(
                    "a node without leftovers",
                    Lab.COMMAND_LIMIT,
                    () -> leftovers(node) + kubernetes.agent().log(),
                    () -> !leftovers(node).contains("NPC") && !leftovers(node).contains("weave-"));
            TestPod db = kubernetes.run("db-0");
            TestPod web = kubernetes.run("web-0");
            TestPod other = kubernetes.run("other-0");
            web.awaitPing(db, kubernetes::status);
            assertThat(other.reaches(db)).isFalse();
            assertThat(db.reaches(other)).as("no policy isolates other").isTrue();
        }
    }

    /** All rules of iptables, and the names of all sets. */
    static String leftovers(Node node) {
        return node.run("iptables-legacy-save").output()
                + node.run("iptables-nft-save").output()
                + node.run("ipset", "list", "-name").output();
    }
}
