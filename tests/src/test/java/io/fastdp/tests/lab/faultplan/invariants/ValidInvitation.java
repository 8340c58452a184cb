package io.fastdp.tests.lab.faultplan.invariants;

import com.google.common.collect.Iterables;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.faultplan.cluster.FaultCluster;
import io.fastdp.tests.lab.faultplan.cluster.Feature;
import io.fastdp.tests.lab.faultplan.cluster.Host;
import io.fastdp.tests.lab.faultplan.cluster.Violation;
import io.fastdp.tests.lab.faultplan.cluster.Violations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** An invitation passes the check of another host, at any stage of a change of the password, and leads it to other members. */
public record ValidInvitation(FaultCluster cluster) implements Invariant {
    @Override
    public void check(Violations found) throws IOException {
        Host member = cluster.host(1);
        Host guest = Iterables.getLast(cluster.hosts());
        if (!member.has(Feature.PASSWORD)) {
            return;
        }
        Path settings = Files.writeString(
                cluster.lab().directory("invitation").resolve("fastdp.env"),
                "FASTDP_FLAGS=\"" + String.join(" ", member.agent().arguments()) + "\"\n");
        // The directory stands for the guest's empty disk. The status 10 means only that it lacks a kernel and a
        // machine id.
        Path disk = cluster.lab().directory("guest");
        CommandResult outcome = Lab.shell(("ip netns exec %s env FASTDP_ENVIRONMENT_FILE='%s' '%s' invite |"
                        + " ip netns exec %s '%3$s' bootstrap plan '%s' --root='%<s' --join || [ $? = 10 ] && cat '%<s/fastdp.env'")
                .formatted(member, settings, Environment.program(), guest, disk));
        found.expect(
                outcome.succeeded() && outcome.output().contains(member.node().address() + ":6783"),
                Violation.Kind.INVITATION,
                outcome.toString());
    }
}
