package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.host.SystemdHost;
import io.fastdp.tests.lab.manual.EncryptedPing;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.manual.Terminal;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Runs the commands of the quick start on Docker hosts, on two hosts with a real systemd and Docker. The hosts have the
 * names that the page uses.
 *
 * <p>The lab has no Internet access and no SSH server, so four things differ from a reader's hosts: the package is
 * already built, apt has no sources, the busybox image is already there, and SSH is simulated.
 */
@AnyConfiguration
@Thorough
@Needs({Need.SYSTEMD_ROOT, Need.PACKAGE})
class DockerQuickStartIT {
    private static final String BUILD = "./scripts/build && ./scripts/package\n";
    private static final String IMAGE = "busybox:1.37";
    private static final Pattern PLACE = Pattern.compile("\\*\\*On (host 1|host 2|both hosts)\\*\\*");

    /** Stands in for the two calls of host 1, whose results {@link #follow} delivers beforehand. */
    private static final String SSH = """
            scp() { [ "$1" = root@host1:/root/fastdp.deb ] && mv /root/delivered "$2/fastdp.deb"; }
            ssh() { [ "$*" = 'root@host1 fastdp invite' ] && cat /root/invitation; }
            """;

    @AutoClose
    private final Lab lab = Lab.open();

    @AutoClose
    private SystemdHost host1;

    @AutoClose
    private SystemdHost host2;

    private Terminal terminal1;
    private Terminal terminal2;

    @BeforeEach
    void prepareHosts() {
        host1 = SystemdHost.create(1);
        host2 = SystemdHost.create(2);
        for (SystemdHost host : List.of(host1, host2)) {
            host.connect();
            host.shell("rm -f /etc/apt/sources.list /etc/apt/sources.list.d/*");
            host.shell("cd /tmp\n" + DockerNode.IMAGE + "docker tag box " + IMAGE);
        }
        host1.shell("mkdir /root/clone");
        Lab.shell("cd '%s' && cp -a --parents dist target/package '%s'"
                        .formatted(Environment.installation().getParent(), host1.file("root/clone")))
                .orFail();
        terminal1 = host1.terminal();
        terminal2 = host2.terminal();
        terminal1.paste("cd /root/clone");
        terminal2.paste(SSH);
    }

    @Test
    void quickStartLeadsToAnEncryptedPingAndCleansUp() throws IOException {
        Page page = EncryptedPing.forThisKernel(Page.read("docs/start/quickstart-docker.md"))
                .replacing(BUILD, "");

        assertEncryptedPing(follow(page.before("Clean up")));
        DoctorRuns.expectNoNote(
                host -> (host == 1 ? host1 : host2).shell("fastdp doctor --timeout=2m 2>/dev/null || true"));

        follow(page.from("Clean up"));
        for (SystemdHost host : List.of(host1, host2)) {
            assertThat(host.shell("docker ps -a; docker network ls; ip link; ls /root /etc /etc/docker /opt"))
                    .doesNotContain("fastdp", "weave", "daemon.json", IMAGE);
        }
    }

    private void assertEncryptedPing(String output) {
        EncryptedPing.assertShownIn(output);
        assertThat(output)
                .contains("joined: traffic to host1 is encrypted"
                        + (Environment.encryptedOverlay().equals("fastdp")
                                ? " and stays in the kernel\n"
                                : ", but uses sleeve"));
        assertThat(host2.shell("busybox wget -qO- http://127.0.0.1:6782/status/page"))
                .containsPattern(
                        "\"name\":\"demo\",\"subnet\":\"10.32.1.0/24\",\"isolated\":true.*\\[\"web\"][^}]*\"node\":\"host1\"");
        assertThat(host1.shell("ip -brief link show type openvswitch").contains("datapath"))
                .isEqualTo(Environment.hasOpenvswitch());
        String web = host1.shell("docker inspect -f {{.NetworkSettings.Networks.demo.IPAddress}} web");
        EncryptedPing.assertUnreadableOn(
                lab,
                host2.uplink(),
                ping -> host2.shell("docker run --rm --network demo %s %s %s".formatted(IMAGE, ping, web)));
    }

    /** Pastes each block on the hosts that the page names for it, and returns all output. */
    private String follow(Page page) {
        StringBuilder output = new StringBuilder();
        for (Page.Block block : page.blocks()) {
            if (block.commands().contains("ssh ")) {
                host2.copy(host1.file("root/fastdp.deb").toString(), "root/delivered");
                host1.invite("", host2);
            }
            for (Terminal terminal : terminalsFor(block)) {
                output.append(terminal.paste(block.commands()));
            }
        }
        return output.toString();
    }

    private List<Terminal> terminalsFor(Page.Block block) {
        List<String> places = PLACE.matcher(block.introduction())
                .results()
                .map(place -> place.group(1))
                .toList();
        assertThat(places).as("where the page says to run " + block.commands()).hasSize(1);
        return switch (places.get(0)) {
            case "host 1" -> List.of(terminal1);
            case "host 2" -> List.of(terminal2);
            default -> List.of(terminal1, terminal2);
        };
    }
}
