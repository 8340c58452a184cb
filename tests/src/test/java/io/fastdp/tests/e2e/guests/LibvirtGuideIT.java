package io.fastdp.tests.e2e.guests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.guest.QemuProcess;
import io.fastdp.tests.lab.host.SystemdHost;
import io.fastdp.tests.lab.manual.Page;
import io.fastdp.tests.lab.run.AgentCensus;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Pastes the guide for plain hosts on two Debian hosts with the package, libvirt, dnsmasq and a real guest. */
@AnyConfiguration
@Thorough
@Needs({Need.LIBVIRT_ROOT, Need.PACKAGE, Need.GUEST_IMAGE})
class LibvirtGuideIT {
    private static final String GUEST = "10.47.0.5";

    /** A lab's host has no device nodes or DMI table of its own, and cannot confine QEMU. */
    private static final String PREPARATION = """
   mkdir -p /dev/net /root/.ssh
   [ -e /dev/net/tun ] || mknod -m 666 /dev/net/tun c 10 200
   echo 192.0.2.12 host2 | cat - /etc/hosts | sed 's/localhost host./localhost/' >/tmp/hosts
   cp /tmp/hosts /etc/hosts
   printf 'security_driver="none"\\nnamespaces=[]\\ncgroup_controllers=[]\\nremember_owner=0\\nmax_core=0\\n' >>/etc/libvirt/qemu.conf
   echo 'host_uuid_source="machine-id"' >>/etc/libvirt/libvirtd.conf
   systemctl restart libvirtd
   cp /etc/ssh/ssh_host_ed25519_key /root/.ssh/id_ed25519
   cp /etc/ssh/ssh_host_ed25519_key.pub /root/.ssh/authorized_keys
   echo host2 $(cat /root/.ssh/authorized_keys) >/root/.ssh/known_hosts""";

    private static final String DOMAIN = """
   <domain type="qemu"><name>vm1</name><memory unit="MiB">161</memory><features><acpi/></features>
   <os><type>hvm</type><kernel>/srv/kernel</kernel><initrd>/srv/initramfs</initrd><cmdline>%s</cmdline></os></domain>""".formatted(QemuProcess.KERNEL_PARAMETERS);

    @AutoClose
    private final SystemdHost first = SystemdHost.create(1, Need.LIBVIRT_ROOT);

    @AutoClose
    private final SystemdHost second = SystemdHost.create(2, Need.LIBVIRT_ROOT);

    @Test
    void guestKeepsItsConnectionAndOutlivesItsFirstHost() throws IOException {
        install();
        List<Page.Block> blocks = Page.read("docs/guides/virtual-machines.md")
                .before("With KubeVirt")
                .blocks();
        for (Page.Block block : blocks) {
            if (block.introduction().contains("Once it has booted")) {
                Await.until(
                        "the guest's boot",
                        Duration.ofMinutes(10),
                        () -> first.shell("journalctl -n 60"),
                        () -> second.attempt("busybox ping -c1 -W2 " + GUEST).succeeded());
                second.shell(
                        "systemd-run sh -c '(echo before; until [ -e /tmp/moved ]; do sleep 1; done; echo after; sleep 600) | busybox nc "
                                + GUEST + " 7 >/tmp/echoed'");
                second.await("grep before /tmp/echoed");
            }
            first.terminal().paste(block.commands());
            if (block.introduction().contains("On every host")) {
                second.terminal().paste(block.commands());
            }
        }
        assertThat(DoctorRuns.findings(second.attempt("fastdp doctor --timeout=2m")))
                .doesNotContain("MTU", "guest");
        Lab.ip("link set %s down", first.uplink());
        first.shell("systemctl stop fastdp");

        second.await("touch /tmp/moved; grep after /tmp/echoed");
        assertThat(second.shell("fastdp status")).contains("moved from host1 to host2");
        assertThat(second.shell(
                        "echo 'ip neigh flush dev eth0; ip link; ping -c1 192.0.2.1; nslookup -type=a vm1.weave.local; exit' | busybox nc "
                                + GUEST + " 23"))
                .contains("mtu 1376", "1 packets received", "Address: " + GUEST);
        AgentCensus.count(second.shell("journalctl -u fastdp"));
    }

    private void install() {
        Lab.shell("modprobe -q tun");
        for (SystemdHost host : List.of(first, second)) {
            host.connect();
            host.installPackage();
            host.shell(PREPARATION);
            Stream.of("kernel", "initramfs")
                    .forEach(file ->
                            host.copy(Need.GUEST_IMAGE.location().resolve(file).toString(), "srv"));
        }
        Lab.ip("address replace 192.0.2.1/24 dev systemd-hosts");
        first.shell("/opt/fastdp/bootstrap-node --new");
        first.invite("", second);
        second.shell("/opt/fastdp/bootstrap-node --join - </root/invitation");
        first.shell("echo '" + DOMAIN + "' | virsh define /dev/stdin");
    }
}
