package io.fastdp.agent.cli.install;

import io.fastdp.agent.cli.launch.LaunchWarnings;
import io.fastdp.agent.cli.launch.ManifestVariables;
import io.fastdp.agent.cli.launch.SettingWarning;
import io.fastdp.base.file.IoReason;
import io.fastdp.diagnostics.host.EnvironmentFile;
import io.fastdp.feature.flag.FlagException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks the settings of this node's agent for {@code fastdp doctor}. The results never leave the node. */
public final class InstalledSettings {
    private InstalledSettings() {}

    /**
     * Returns the likely mistakes in the service's environment file and password. Without that file, it checks the given
     * environment, which in a pod is also the agent's.
     *
     * @param unseen receives a line if the settings cannot be read
     */
    public static List<SettingWarning> warnings(Path root, Map<String, String> environment, Consumer<String> unseen) {
        List<SettingWarning> warnings = new ArrayList<>();
        try {
            Optional<ServiceConfig> service = EnvironmentFile.read(root.resolve(EnvironmentFile.OF_SERVICE))
                    .map(ServiceConfig::new);
            if (service.isPresent()) {
                warnings.addAll(service.get().lineWarnings());
                warnings.addAll(service.get().launchWarnings(root, Optional.empty()));
            } else {
                ManifestVariables variables = new ManifestVariables(environment);
                warnings.addAll(variables.warnings());
                warnings.addAll(LaunchWarnings.of(variables.extraArguments(), environment));
            }
        } catch (FlagException e) {
            warnings.add(new SettingWarning("the agent would not start: " + e.getMessage(), "correct that setting"));
        } catch (IOException e) {
            unseen.accept(ServiceConfig.FILE + ": " + IoReason.of(e));
        }
        return warnings;
    }
}
