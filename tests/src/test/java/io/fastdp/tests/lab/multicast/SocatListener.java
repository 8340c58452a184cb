package io.fastdp.tests.lab.multicast;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import java.util.function.Supplier;

/** Exchanges multicast datagrams by {@code socat}, naming no interface, so that each pod's routes choose it. */
public final class SocatListener {
    private final String group;
    private final RunningCommand socat;

    private SocatListener(String group, RunningCommand socat) {
        this.group = group;
        this.socat = socat;
    }

    /** Joins an IPv4 or IPv6 group. */
    public static SocatListener join(TestPod pod, String group) {
        String source = group.contains(":")
                ? "UDP6-RECV:5006,ipv6-join-group=[" + group + "]:0"
                : "UDP4-RECV:5004,ip-add-membership=" + group + ":0.0.0.0";
        return new SocatListener(group, pod.start("listener", "socat", "-u", source, "STDOUT"));
    }

    /** Sends datagrams from another pod until one more has arrived. */
    public void awaitDatagramFrom(TestPod sender, Supplier<String> describe) {
        String target = group.contains(":") ? "UDP6-DATAGRAM:[" + group + "]:5006" : "UDP4-DATAGRAM:" + group + ":5004";
        int before = socat.output().length();
        Await.until("a datagram to " + group, Lab.COMMAND_LIMIT, () -> socat.errors() + describe.get(), () -> {
            sender.run("sh", "-c", "echo hello | socat -u STDIN '" + target + "'")
                    .orFail();
            return socat.output().length() > before;
        });
    }
}
