package io.fastdp.agent.feature;

import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.membership.PasswordRotation;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.feature.Feature;
import io.fastdp.feature.FeatureContext;
import io.fastdp.feature.Metrics;
import io.fastdp.feature.Node;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.FlagReader;
import io.fastdp.feature.flag.LaunchFlag;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Connects {@link PasswordRotation} to the agent. It has a status only while the agent accepts two passwords. */
final class PasswordFeature implements Feature<PasswordFeature.Settings, PasswordRotation.Status> {
    private static final int NAMED = 5;

    /** The passwords are no settings, because their files are reread while the agent runs. */
    record Settings() {}

    @Override
    public Declaration<Settings, PasswordRotation.Status> declaration() {
        return new Declaration<>(
                "Passwords", Settings.class, PasswordRotation.Status.class, List.of(LaunchFlag.NEXT_PASSWORD_FILE), "");
    }

    @Override
    public Settings settings(FlagReader flags) {
        return new Settings();
    }

    @Override
    public void checkWithoutPassword(FlagReader flags) throws FlagException {
        if (flags.nonBlank(LaunchFlag.NEXT_PASSWORD_FILE).isPresent()) {
            throw FlagException.fatal("--next-password-file needs a current password: add --password-file");
        }
    }

    @Override
    public Startup<PasswordRotation.Status> startup(Settings settings, FeatureContext context) {
        return node -> start(context, node.network());
    }

    @Override
    public String summary(PasswordRotation.Status status, RouterReport router) {
        Map<String, String> nickNames = new HashMap<>();
        router.heldPeers().forEach(peer -> nickNames.put(peer.name(), peer.nickName()));
        router.peers().forEach(peer -> nickNames.put(peer.name(), peer.nickName()));
        nickNames.values().removeIf(String::isEmpty);
        List<String> names = status.outdated().stream()
                .map(peer -> LogMessageFormatter.singleLine(nickNames.getOrDefault(peer.toString(), peer.toString())))
                .toList();
        return names.isEmpty()
                ? "2; all connections use the new one"
                : "2; the old one is still used by " + Abridged.join(names, NAMED);
    }

    @Override
    public List<MetricSnapshot> metrics(PasswordRotation.Status status) {
        return List.of(Metrics.gauge(
                "fastdp_old_password_peers",
                "Neighbours that still use the older of two passwords.",
                status.outdated().size()));
    }

    private static Optional<Instance<PasswordRotation.Status>> start(FeatureContext context, Node.Network network)
            throws IOException {
        StateFile file = StateFile.ownerOnly(
                AgentFile.PASSWORD_USE.path(context.config().identity().dbPrefix()));
        if (context.config().mesh().passwordSource().isEmpty() && file.exists()) {
            file.delete(); // It would make the next start demand a password.
        }
        Optional<PasswordRotation> rotation = context.config()
                .mesh()
                .passwordSource()
                .map(source ->
                        new PasswordRotation(source, network.mesh(), network.revoker(), file, context.problems()));
        rotation.ifPresent(it -> context.parts().add(it).start());
        return rotation.map(it -> it::status);
    }
}
