package io.fastdp.agent.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.feature.Features;
import io.fastdp.feature.flag.Flag;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class LaunchFlagTest {
    /** Name, kind and default of every flag: scripts and manifests depend on each of them. */
    private static final String PINNED = """
            H LIST ""
            admit TEXT ""
            admit-routed TEXT ""
            advertise-address TEXT ""
            allow-mcast SWITCH "false"
            awsvpc SWITCH "false"
            bridge-port-name TEXT "vethwe-bridge"
            bufsz NUMBER "8"
            check SWITCH "false"
            cni-socket TEXT ""
            conn-limit NUMBER "0"
            datapath TEXT ""
            db-prefix TEXT "/weavedb/weave"
            direct-routing SWITCH "false"
            dns-domain TEXT "weave.local."
            dns-fallback-timeout DURATION "5s"
            dns-listen-address TEXT "0.0.0.0:53"
            dns-ttl NUMBER "1"
            docker-api TEXT "unix:///var/run/docker.sock"
            docker-bridge TEXT ""
            drop-password SWITCH "false"
            ebpf SWITCH "false"
            esp-offload SWITCH "false"
            expect-npc SWITCH "false"
            fixed-range TEXT ""
            flows SWITCH "false"
            former-range TEXT ""
            help SWITCH "false"
            host TEXT ""
            host-root TEXT ""
            host-rules TEXT "auto"
            hostname-from-label TEXT ""
            hostname-match TEXT "(.*)"
            hostname-replacement TEXT "$1"
            http-addr TEXT "127.0.0.1:6784"
            http-allowed-hosts TEXT ""
            ipalloc-default-subnet TEXT ""
            ipalloc-init TEXT ""
            ipalloc-range TEXT "10.32.0.0/12"
            ipalloc-range6 TEXT ""
            ipv6-only SWITCH "false"
            isolate-subnets SWITCH "false"
            log-level TEXT "info"
            max-list-size NUMBER "1024"
            metrics-addr TEXT ""
            min-protocol-version NUMBER "2"
            mtu NUMBER "0"
            multicast-snooping SWITCH "false"
            name TEXT ""
            nat-traversal SWITCH "false"
            next-password-file TEXT ""
            nickname TEXT ""
            no-bridged-fastdp SWITCH "false"
            no-default-ipalloc SWITCH "false"
            no-discovery SWITCH "false"
            no-dns SWITCH "false"
            no-fastdp SWITCH "false"
            no-masq-fixed SWITCH "false"
            no-masq-local SWITCH "false"
            no-masq6 SWITCH "false"
            no-multicast-route SWITCH "false"
            no-openvswitch SWITCH "false"
            no-rewrite-hosts SWITCH "false"
            password SECRET ""
            password-file TEXT ""
            peer-discovery-url TEXT "https://cloud.weave.works/api/net"
            pkt-debug SWITCH "false"
            plugin SWITCH "false"
            plugin-mesh-socket TEXT "/run/docker/plugins/weavemesh.sock"
            plugin-socket TEXT "/run/docker/plugins/weave.sock"
            plugin-v2 SWITCH "false"
            plugin-v2-multicast SWITCH "false"
            policy-dns-servers TEXT ""
            port NUMBER "6783"
            print-peer-name SWITCH "false"
            proc-path TEXT "/proc"
            profile TEXT ""
            proxy SWITCH "false"
            rekey-after DURATION "8h"
            resolv-conf TEXT ""
            restrict-api SWITCH "true"
            resume SWITCH "false"
            rewrite-inspect SWITCH "false"
            secondary SWITCH "false"
            source-guard SWITCH "true"
            status-addr TEXT ""
            strict-policies SWITCH "false"
            tls SWITCH "false"
            tlscacert TEXT ""
            tlscert TEXT ""
            tlskey TEXT ""
            tlsverify SWITCH "false"
            token SECRET ""
            trusted-subnets TEXT ""
            tunnel-range TEXT "247.67.0.0/20"
            version SWITCH "false"
            weave-bridge TEXT "weave"
            without-dns SWITCH "false"
            """;

    @Test
    void namesKindsAndDefaultsArePinned() {
        String actual = Features.allFlags().stream()
                .sorted(Comparator.comparing(Flag::flagName))
                .map(flag -> flag.flagName() + " " + flag.kind() + " \"" + flag.defaultValue() + "\"\n")
                .collect(Collectors.joining());

        assertThat(actual).isEqualTo(PINNED);
    }

    @Test
    void variablesArePinned() {
        List<String> actual = LaunchVariable.all().stream()
                .map(variable -> variable.name() + " " + variable.flag().flagName())
                .toList();

        assertThat(actual)
                .containsExactlyInAnyOrder(
                        "WEAVE_PASSWORD password",
                        "WEAVE_PASSWORD_FILE password-file",
                        "WEAVE_MTU mtu",
                        "WEAVE_PORT port",
                        "WEAVE_NO_FASTDP no-fastdp",
                        "WEAVE_NO_BRIDGED_FASTDP no-bridged-fastdp",
                        "WEAVE_HTTP_ADDR http-addr",
                        "WEAVE_STATUS_ADDR status-addr",
                        "WEAVE_METRICS_ADDR metrics-addr",
                        "ADMIT admit",
                        "ADMIT_ROUTED admit-routed",
                        "HTTP_ALLOWED_HOSTS http-allowed-hosts",
                        "IPALLOC_RANGE6 ipalloc-range6",
                        "DIRECT_ROUTING direct-routing",
                        "EBPF ebpf",
                        "FLOWS flows",
                        "ESP_OFFLOAD esp-offload",
                        "ISOLATE_SUBNETS isolate-subnets",
                        "RESTRICT_API restrict-api",
                        "DROP_PASSWORD drop-password",
                        "FORMER_RANGE former-range",
                        "NEXT_PASSWORD_FILE next-password-file",
                        "MULTICAST_SNOOPING multicast-snooping",
                        "FIXED_RANGE fixed-range",
                        "NO_MASQ_FIXED no-masq-fixed",
                        "NAT_TRAVERSAL nat-traversal",
                        "TUNNEL_RANGE tunnel-range",
                        "SECONDARY_NETWORK secondary",
                        "SOURCE_GUARD source-guard",
                        "DOCKER_HOST docker-api",
                        "IPTABLES_BACKEND host-rules");
    }

    @Test
    void usageNamesEveryFlag() {
        for (Flag flag : Features.allFlags()) {
            String term = flag.dashed() + (flag.kind() == Flag.Kind.SWITCH ? "" : " [A-Z].*");
            assertThat(LaunchUsage.help().sections().entrySet())
                    .as("the sections of LaunchUsage that describe %s", flag.dashed())
                    .filteredOn(section -> section.getValue().stream()
                            .anyMatch(entry -> entry.term().lines().anyMatch(line -> line.matches(term))))
                    .singleElement()
                    .matches(section -> section.getKey().equals(LaunchUsage.WITHOUT_EFFECT) != flag.hasEffect());
        }
    }
}
