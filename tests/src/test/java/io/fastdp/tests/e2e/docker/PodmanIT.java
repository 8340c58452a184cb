package io.fastdp.tests.e2e.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.DockerNode;
import io.fastdp.tests.lab.host.SystemdHost;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Sets up two hosts with a real systemd and Podman 5 as the manual says, and follows a container through its life. */
@AnyConfiguration(repeatedInMain = false)
@Thorough
@Needs(Need.SYSTEMD_ROOT)
class PodmanIT {
    private static final String RUN =
            "podman run -d --stop-timeout 0 --dns 10.88.0.1 --dns-search weave.local -e WEAVE_CIDR=net:default ";
    private static final String SERVE = " box httpd -f -h /www";
    private static final String FETCH = "timeout 10 podman exec client wget -qO- http://web | grep hello";
    private static final String FASTDP = "DOCKER_HOST=unix:///run/podman/podman.sock /opt/fastdp/bin/fastdp ";

    /** Removes Docker. The lab's hosts may lack cgroup controllers, and cannot raise their resource limits. */
    private static final String PREPARE = """
            systemctl disable --now docker.socket docker containerd
            rm /usr/bin/docker
            printf '%s\\n' '[containers]' 'cgroups="disabled"' 'pids_limit=0' \
                'default_ulimits=["nofile=1024:1024", "nproc=4096:4096"]' >/etc/containers/containers.conf
            """;

    @Test
    void containersOfTwoHostsFindEachOtherAcrossRestarts() throws IOException {
        try (SystemdHost one = SystemdHost.create(1);
                SystemdHost two = SystemdHost.create(2)) {
            install(one, 0);
            one.invite("", two);
            install(two, 1);
            one.shell(RUN + "--name client" + SERVE);
            two.shell(RUN + "--name web" + SERVE);
            one.await(FETCH);
            String address = two.shell(FASTDP + "dns-lookup web");

            two.shell(FASTDP + "dns-add web -h shop");
            two.shell("podman restart web");
            two.await("test -z \"$(" + FASTDP + "dns-lookup shop)\"");
            one.await(FETCH);
            assertThat(two.shell(FASTDP + "dns-lookup web")).isEqualTo(address);
            // Podman has deleted and recreated its bridge, on which the DNS server listens.
            two.await("timeout 10 podman exec web wget -qO- http://client | grep hello");

            two.shell("systemctl stop fastdp; " + RUN + "--name late" + SERVE + "; systemctl start fastdp");
            one.await(FETCH.replace("web", "late"));
            one.await(FETCH);

            // Only the event of the removal frees an address from 'attach'.
            String id = two.shell("podman run -d --stop-timeout 0 --name plain" + SERVE);
            two.shell(FASTDP + "attach plain");
            assertThat(two.shell(FASTDP + "ip list")).contains(id, address + "/");
            two.shell("podman rm -f web plain");
            two.await(FASTDP + "ip list >/run/list; ! grep -F -e " + id + " -e " + address + "/ /run/list");
            one.await("test -z \"$(" + FASTDP + "dns-lookup web)\"");

            attachPodAsTheMessageSays(one, two);
        }
    }

    private static void attachPodAsTheMessageSays(SystemdHost client, SystemdHost host) {
        host.shell(
                "podman pod create --share net --share-parent=false --infra-image localhost/box --infra-command 'sleep 3600' --name shop");
        host.shell("podman run -d --pod shop -e WEAVE_CIDR=net:default --name till" + SERVE);
        host.await(FASTDP + "status | grep \"run 'fastdp attach till'\"");

        client.await(FETCH.replace("web", host.shell(FASTDP + "attach till")));
        host.shell("podman pod rm -f -t 0 shop");
    }

    private static void install(SystemdHost host, int block) throws IOException {
        host.shell(PREPARE);
        host.reboot();
        host.connect();
        assertThat(host.shell("podman --version")).startsWith("podman version 5.");
        host.shell("cd /root\n" + DockerNode.IMAGE.replace("docker", "podman"));
        Lab.shell("cp -a '%s' '%s'".formatted(Environment.installation(), host.file("opt/fastdp")))
                .orFail();
        host.shell(Page.read("docs/guides/podman.md")
                .blocks()
                .get(block)
                .commands()
                .replace("ssh root@host1 fastdp invite", "cat /root/invitation"));
    }
}
