package io.fastdp.tests.e2e.cni;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Follows the guide with a real Nomad and its Docker driver. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs({Need.NOMAD, Need.DOCKER, Need.POD_RUNTIME})
class NomadIT {
    /** Nomad gets no cloud detection, no update check and no Consul. */
    private static final String SETTINGS = """
            data_dir = "/run/nomad"
            bind_addr = "%1$s"
            disable_update_check = true
            server { enabled = true, bootstrap_expect = 1, heartbeat_grace = "10m" }
            consul { auto_advertise = false, server_auto_join = false, client_auto_join = false }
            client {
              enabled = true, servers = ["%1$s"], network_interface = "eth0", cpu_total_compute = 2000
              options {
                "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault"
                "driver.allowlist" = "docker"
              }
            }
            plugin "docker" { config { infra_image = "busybox:1.37", disable_log_collection = true, gc { image = false } } }
            """;

    /** Nomad sends CHECK only if the plugin {@code bridge} names a recent version, which Debian's build does not. */
    private static final String PREPARE = """
            mkdir -p /opt/cni/bin && cp /usr/lib/cni/portmap /usr/lib/cni/loopback /opt/cni/bin
            printf '#!/bin/sh\\necho CNI bridge plugin v1.9.1\\n' | install /dev/stdin /opt/cni/bin/bridge
            docker export "$(docker create box sh)" | docker import -c 'CMD ["sleep","9999"]' - busybox:1.37
            """;

    /** A bare {@code /sys} keeps Nomad away from the machine's control groups. */
    private static final String START = """
            unshare -m sh -c 'while umount -l /sys; do :; done; mount -t sysfs -o ro sys /sys
                exec %s/nomad agent -config=%s/nomad.hcl' >>%2$s/nomad.log 2>&1 </dev/null &
            """;

    @AutoClose
    private final Lab lab = Lab.open();

    private final Path folder = lab.directory("nomad");
    private final Node node = lab.node(1);
    private final String nomad = "NOMAD_ADDR=http://" + node.address() + ":4646 " + Need.NOMAD.location() + "/nomad ";

    @Test
    void allocationSurvivesRestartsAndItsAddressIsReleased() throws IOException {
        DockerNode host = new DockerNode(node, List.of(node), "--cni-socket=/run/fastdp/cni.sock");
        String guide = Files.readString(Environment.installation().resolveSibling("docs/guides/nomad.md"));
        Files.writeString(folder.resolve("web.hcl"), guide.replaceFirst("(?s).*```hcl(.*?)```.*", "$1"));
        Files.writeString(folder.resolve("nomad.hcl"), SETTINGS.formatted(node.address()));
        host.shell(PREPARE + Page.read("docs/guides/nomad.md").blocks().get(2).commands())
                .orFail();
        startNomad(host);
        List<String> first = runJob(host);
        String page = "curl -s --noproxy '*' http://" + first.get(1) + "/www/";
        host.await(page, "hello");
        host.await("fastdp trace " + first.get(0).substring(0, 8) + " " + node.address(), "is answered");

        host.shell("pkill -INT -x nomad; while pgrep -x -r R,S,D nomad; do sleep 0.2; done")
                .orFail();
        startNomad(host);
        host.await(nomad + "alloc exec -i=false " + first.get(0) + " ip address", first.get(1));
        host.await(page, "hello");
        assertThat(folder.resolve("nomad.log")).content().doesNotContain("check failed");

        host.killAgent();
        host.shell(nomad + "job stop -detach -purge web").orFail();
        host.await("ls /run/fastdp/deleted", first.get(0));
        host.startAgent();
        awaitRelease(host, first.get(0));

        List<String> second = runJob(host);
        host.cutPower();
        Files.writeString(lab.directory(node.name()).resolve("weaveboot-id"), "an earlier boot\n");
        host.boot();
        host.startAgent();
        host.await("fastdp ip list", second.get(0));
        awaitRelease(host, second.get(0));
    }

    private void startNomad(DockerNode host) {
        host.shell(START.formatted(Need.NOMAD.location(), folder)).orFail();
        host.await(nomad + "node status", "ready");
    }

    /** Returns the allocation's id and its address. */
    private List<String> runJob(DockerNode host) {
        host.shell(nomad + "job run -detach " + folder + "/web.hcl").orFail();
        host.await(nomad + "job allocs web", "running");
        Matcher line = Pattern.compile("([0-9a-f-]{36}) .* ([0-9.]+)/12")
                .matcher(host.shell("fastdp ps").orFail().output());
        assertThat(line.find()).isTrue();
        return List.of(line.group(1), line.group(2));
    }

    private static void awaitRelease(DockerNode host, String allocation) {
        host.agent().awaitReady();
        Await.until(
                "the release",
                Duration.ofMinutes(3),
                host::logs,
                () -> !host.agent().addresses().contains(allocation));
    }
}
