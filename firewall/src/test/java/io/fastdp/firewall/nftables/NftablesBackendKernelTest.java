package io.fastdp.firewall.nftables;

import static io.fastdp.firewall.SampleRules.EXPOSED;
import static io.fastdp.firewall.SampleRules.OWNED;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.process.HostProgram;
import io.fastdp.firewall.NoMasqLocalRanges;
import io.fastdp.firewall.RuleOptions;
import io.fastdp.firewall.SampleRules;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.backend.RuleBackend.Outcome;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** Tests the backend with the real kernel's nftables, in a private network namespace. */
class NftablesBackendKernelTest {
    private static final RuleOptions OWNED_APART = new RuleOptions(
            "weave",
            false,
            false,
            OptionalInt.of(6784),
            6783,
            Optional.of(new RuleOptions.DockerBridge("docker0", Optional.empty())),
            true,
            false);

    private static HostRules wanted() {
        return SampleRules.of(OWNED_APART, List.of(EXPOSED), OWNED, true);
    }

    /** A test inside the namespace. */
    private interface Work {
        void run(NftablesBackend backend, NetlinkKernel kernel) throws IOException;
    }

    private static void inside(Work work) throws IOException {
        KernelFeature.NFTABLES.require();
        try (NetworkNamespace own = NetworkNamespace.create();
                NftNetlink nft = NftNetlink.open(own.kernel());
                NftablesBackend backend = new NftablesBackend(nft, IpVersion.IPV4)) {
            own.call(() -> {
                work.run(backend, own.kernel());
                return true;
            });
        }
    }

    @Test
    void rulesAreInstalledKeptAndRemoved() throws IOException {
        inside((backend, kernel) -> {
            assertThat(backend.converge(wanted())).isEqualTo(Outcome.CHANGED);
            assertThat(backend.converge(wanted())).isEqualTo(Outcome.SAME);
            assertThat(backend.converge(SampleRules.plain(EXPOSED))).isEqualTo(Outcome.CHANGED);
            assertThat(backend.converge(SampleRules.plain(EXPOSED))).isEqualTo(Outcome.SAME);
            assertThat(backend.remove()).isTrue();
            assertThat(backend.remove()).isFalse();
        });
    }

    @Test
    void changesOfOurTableAreRevertedAndForeignTablesStay() throws IOException {
        inside((backend, kernel) -> {
            backend.converge(wanted());
            try (NftNetlink other = NftNetlink.open(kernel)) {
                other.commit(new TableChanges(new TableName(NftFamily.IP, "other")).emptyTable());
                assertThat(backend.converge(wanted())).isEqualTo(Outcome.SAME);

                other.commit(List.of(new TableChanges(NftablesEncoder.TABLE).deleteTable()));
                assertThat(backend.converge(wanted())).isEqualTo(Outcome.FLUSHED);
                assertThat(backend.converge(wanted())).isEqualTo(Outcome.SAME);
                assertThat(other.tables()).contains(new TableName(NftFamily.IP, "other"));
            }
        });
    }

    @Test
    void rulesArePutBackAfterAFlush() throws IOException {
        inside((backend, kernel) -> {
            backend.converge(wanted());
            try (NftNetlink other = NftNetlink.open(kernel)) {
                var before = List.of(
                        other.rules(NftablesEncoder.TABLE),
                        other.elements(NftablesEncoder.TABLE, NftablesEncoder.OWNED));
                other.commit(List.of(new TableChanges(NftablesEncoder.TABLE).deleteTable()));

                backend.converge(wanted());

                assertThat(List.of(
                                other.rules(NftablesEncoder.TABLE),
                                other.elements(NftablesEncoder.TABLE, NftablesEncoder.OWNED)))
                        .isEqualTo(before);
            }
        });
    }

    /** A packet in flight can miss the rules of a table that is replaced. A counter in the table shows whether it was. */
    @Test
    void tableIsChangedInPlace() throws IOException {
        inside((backend, kernel) -> {
            backend.converge(wanted());
            try (NftNetlink other = NftNetlink.open(kernel);
                    NftablesBackend next = new NftablesBackend(NftNetlink.open(kernel), IpVersion.IPV4)) {
                other.commit(List.of(new TableChanges(NftablesEncoder.TABLE).addCounter("witness")));
                List<Cidr> split =
                        List.of(Cidr.parse("10.32.0.0/14"), Cidr.parse("10.38.0.0/15"), Cidr.parse("10.40.0.7/32"));

                next.converge(wanted());
                next.converge(SampleRules.of(OWNED_APART, List.of(), split, false));
                assertThat(NoMasqLocalRanges.read(kernel)).isEqualTo(split);
                next.converge(SampleRules.plain(EXPOSED));

                assertThat(other.counters(NftablesEncoder.TABLE)).hasSize(1);
                assertThat(other.sets(NftablesEncoder.TABLE)).isEmpty();
            }
        });
    }

    @Test
    void foreignPartsOfOurTableAreRemoved() throws IOException {
        inside((backend, kernel) -> {
            try (NftNetlink other = NftNetlink.open(kernel)) {
                backend.converge(wanted());
                List<NftChain> right = other.chains(NftablesEncoder.TABLE);
                TableChanges make = new TableChanges(NftablesEncoder.TABLE);
                NftRule drop = NftRule.builder().drop();
                for (List<NftChange> foreign : List.of(
                        List.of(
                                make.addChain(NftChain.at(NftHook.INPUT, 5, false, "more")),
                                make.appendRule("more", drop)),
                        List.of(
                                make.deleteTable(),
                                make.addTable(),
                                make.addChain(NftChain.at(NftHook.OUTPUT, 7, false, "input"))))) {
                    other.commit(foreign);

                    backend.converge(wanted());

                    assertThat(other.chains(NftablesEncoder.TABLE)).isEqualTo(right);
                }
            }
        });
    }

    @Test
    void theProgramNftPrintsTheExpectedRules() throws IOException {
        Optional<HostProgram> program = HostProgram.find("nft");
        Assumptions.assumeTrue(program.isPresent(), "needs the program nft");
        inside((backend, kernel) -> {
            backend.converge(wanted());

            assertThat(program.get().run("", "list", "ruleset").output()).isEqualToIgnoringNewLines("""
                    table ip fastdp {
                    	set weaver-no-masq-local {
                    		type ipv4_addr
                    		flags interval
                    		elements = { 10.32.0.0/13, 10.40.0.7 }
                    	}

                    	chain WEAVE-EXPOSE {
                    		ip daddr 10.32.0.0/12 accept
                    	}

                    	chain input {
                    		type filter hook input priority filter; policy accept;
                    		ip daddr 127.0.0.1 tcp dport 6784 fib saddr type != local ct state ! established,related drop comment "Block non-local access to Weave Net control port"
                    		iifname "docker0" udp dport 53 accept
                    		iifname "docker0" tcp dport 53 accept
                    	}

                    	chain forward {
                    		type filter hook forward priority filter; policy accept;
                    		iifname "docker0" oifname "weave" drop
                    		iifname "weave" oifname "weave" accept
                    		oifname "weave" jump WEAVE-EXPOSE
                    		iifname "weave" oifname != "weave" accept
                    		oifname "weave" ct state established,related accept
                    	}

                    	chain postrouting {
                    		type nat hook postrouting priority srcnat; policy accept;
                    		ip daddr @weaver-no-masq-local return comment "Prevent SNAT to locally running containers"
                    		ip saddr 10.32.0.0/12 ip daddr 224.0.0.0/4 return
                    		ip saddr != 10.32.0.0/12 ip daddr 10.32.0.0/12 masquerade
                    		ip saddr 10.32.0.0/12 ip daddr != 10.32.0.0/12 masquerade
                    	}
                    }
                    """);
        });
    }
}
