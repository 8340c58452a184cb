package io.fastdp.tests.lab.guest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.Need;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One QEMU process with the guest of {@link Need#GUEST_IMAGE}, and its monitor. It needs no KVM. */
public final class QemuProcess implements Closeable {
    public static final String KERNEL_PARAMETERS =
            "quiet nokaslr mitigations=off tsc=reliable ipv6.disable=1 cryptomgr.notests no_timer_check";

    /** With exactly 128 MiB, a guest crashes after QEMU 7.2 has moved it without KVM. */
    public static final int MEMORY_KIB = 131_080;

    private final RunningCommand process;
    private final Path incoming;
    private final SocketChannel monitor;
    private final BufferedReader messages;

    /** When the guest was stopped and resumed, in seconds since 1970. */
    public record Pause(double start, double end) {}

    /** Boots a guest, or waits for an incoming one. */
    public QemuProcess(Lab lab, Site site, String mac, String cidr, boolean isTarget) throws IOException {
        Path folder = lab.directory("qemu-" + site.namespace());
        Path socket = folder.resolve("qmp");
        Path image = Need.GUEST_IMAGE.location();
        incoming = folder.resolve("in");
        Lab.ipIn(site.namespace(), "tuntap add tap0 mode tap", "link set tap0 master " + site.bridge() + " up");
        process = lab.start(site.namespace(), "qemu", List.of("sh", "-c", """
    exec qemu-system-x86_64 -accel tcg -m %dk -nodefaults -display none -no-reboot -kernel %s/kernel -initrd %2$s/initramfs \
    -append '%s address=%s' -qmp unix:%s,server,nowait -netdev tap,id=net,ifname=tap0,script=no,downscript=no \
    -device virtio-net-pci,netdev=net,romfile=,host_mtu=1376,mac=%s %s""".formatted(
                        MEMORY_KIB,
                        image,
                        KERNEL_PARAMETERS,
                        cidr,
                        socket,
                        mac,
                        isTarget ? "-incoming unix:" + incoming : "")));
        Await.until(
                "QEMU's sockets",
                Lab.COMMAND_LIMIT,
                process::tail,
                () -> Files.exists(socket) && (!isTarget || Files.exists(incoming)));
        monitor = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        messages = new BufferedReader(Channels.newReader(monitor, UTF_8));
        send("qmp_capabilities", Map.of());
    }

    /** Moves the guest to another process, and returns when it runs there. */
    public Pause migrateTo(QemuProcess target) throws IOException {
        send("migrate-set-parameters", Map.of("downtime-limit", 50, "max-bandwidth", 64 << 20));
        send("migrate", Map.of("uri", "unix:" + target.incoming));
        return new Pause(awaitEvent("STOP"), target.awaitEvent("RESUME"));
    }

    private void send(String command, Map<String, Object> arguments) throws IOException {
        monitor.write(ByteBuffer.wrap(Json.write(Map.of("execute", command, "arguments", arguments))));
    }

    private double awaitEvent(String name) throws IOException {
        record Timestamp(long seconds, long microseconds) implements JsonRecord {}
        record Message(String event, Timestamp timestamp) implements JsonRecord {}
        while (true) {
            String line = messages.readLine();
            assertThat(line).as(process::tail).isNotNull().doesNotContain("\"error\"");
            Message message = JsonField.parse(line).asLenient(Message.class);
            if (message.event().equals(name)) {
                return message.timestamp().seconds() + message.timestamp().microseconds() / 1e6;
            }
        }
    }

    @Override
    public void close() throws IOException {
        messages.close();
        process.close();
    }
}
