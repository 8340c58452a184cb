package io.fastdp.tests.bench.containers;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.bench.TcpPath;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.PingReport;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Measures two single-CPU nodes on which a pod uses all CPU time beyond the agent's CPU request in the manifest. */
@OnKernel(LabKernel.ANY)
class BusyNodeBench {
    private static final int WHOLE_PROCESSOR = 1000;

    private static final Pattern REQUEST = Pattern.compile("cpu: (\\d+)m");

    /** NAME MILLICORES PROCESS: in a group of its own, as the kubelet makes it under either version of cgroups. */
    private static final String GROUP = """
            mkdir -p /run/cpu
            mountpoint -q /run/cpu || mount -t cgroup -o cpu none /run/cpu 2>/dev/null ||
                { mount -t cgroup2 none /run/cpu && echo +cpu >/run/cpu/cgroup.subtree_control; } || exit
            group=/run/cpu/fastdp-bench-$1
            mkdir -p $group
            shares=$(($2 * 1024 / 1000))
            if [ -e $group/cpu.shares ]; then echo $shares >$group/cpu.shares
            else echo $((1 + (shares - 2) * 9999 / 262142)) >$group/cpu.weight; fi
            echo $3 >$group/cgroup.procs
            """;

    @Test
    void pingOverSleeveBesideABusyPod() throws IOException {
        Matcher request =
                REQUEST.matcher(Files.readString(Environment.installation().resolveSibling("deploy/fastdp.yaml")));
        if (!request.find()) {
            throw new AssertionError("the manifest asks for no processor time");
        }
        List<RunningCommand> busy = new ArrayList<>();
        try (NodePair pair = NodePair.startSleeveOnly()) {
            TcpPath.serveIperf(pair.right());
            for (int number = 1; number <= 2; number++) {
                RunningCommand pod = pair.cluster().node(number).start("busy", "sh", "-c", "while :; do :; done");
                busy.add(pod);
                place("pod" + number, WHOLE_PROCESSOR, pod.pid(), number - 1);
                place(
                        "agent" + number,
                        Integer.parseInt(request.group(1)),
                        pair.cluster().agent(number).pid(),
                        number - 1);
            }
            RunningCommand stream = pair.left().startIperf(pair.right(), 10, "-u", "-b", "20M", "-l", "1200");
            PingReport pings = pair.left().ping(pair.right(), 100, 0.05);
            stream.terminate();
            double millis = pings.times().stream()
                    .mapToDouble(Double::doubleValue)
                    .average()
                    .orElseThrow();
            String what = "sleeve at 20 Mbit/s on nodes with busy CPUs: ping round-trip time";
            Figures.record(Subject.PATHS, what, millis, "ms", Goal.atMost(5));
        } finally {
            busy.forEach(RunningCommand::terminate);
            Lab.shell("sleep 1; rmdir /run/cpu/fastdp-bench-*");
        }
    }

    private static void place(String group, int millicores, long process, int processor) {
        RunningCommand.run(
                        Lab.COMMAND_LIMIT,
                        "sh",
                        "-c",
                        GROUP,
                        "group",
                        group,
                        String.valueOf(millicores),
                        String.valueOf(process))
                .orFail();
        Lab.shell("taskset -a -p -c " + processor + " " + process).orFail();
    }
}
