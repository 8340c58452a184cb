package io.fastdp.agent.cli.kubernetes;

import io.fastdp.agent.cli.launch.ManifestVariables;
import io.fastdp.agent.cli.launch.RoleCheck;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * {@code fastdp kube-init}: the init container of the Kubernetes pod. Loads kernel modules, enables bridge netfilter,
 * and installs the CNI plugin. Stateless.
 *
 * @param settings the sysctl directory {@code net}
 */
public record KubeInitCommand(
        Modules modules, Path settings, Map<String, String> environment, Console console, Plugin plugin) {
    private static final String BRIDGED_PACKETS = "bridge/bridge-nf-call-iptables";
    private static final String BRIDGED_IPV6 = "bridge/bridge-nf-call-ip6tables";
    /**
     * Without it, a bridged reply from a Service's pod bypasses NAT and has the pod's address instead of the Service's.
     */
    private static final String BRIDGED = "br_netfilter";

    private static final String SET_MATCH = "xt_set";
    /** Loaded here, because the agent's container is not allowed to load modules. */
    private static final List<String> FORWARDING = List.of("openvswitch", "vxlan");
    /** The agent does without this module, which Linux 7.3 removed. */
    private static final String VXLAN_VPORT_TYPE = "vport_vxlan";

    /** The modules of the node's kernel. */
    public interface Modules {
        /** Whether this process has the capability {@code SYS_MODULE}. */
        boolean mayLoad();

        /** Loads a module, and returns whether it is available. */
        boolean load(String module);

        /** Whether the kernel answers openvswitch's requests. */
        boolean hasOpenvswitch();
    }

    /** Installs the CNI plugin. */
    @FunctionalInterface
    public interface Plugin {
        /** Returns the exit status. */
        int install(Map<String, String> environment) throws UsageException, IOException;
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Command.KUBE_INIT.requireNoArguments(arguments);
        ManifestVariables variables = new ManifestVariables(environment);
        prepareForwarding();
        // Bridge netfilter affects every bridge of the node, so a secondary network leaves it to the primary one.
        if (RoleCheck.requested(environment) == NetworkRole.PRIMARY && !prepareBridgeNetfilter(variables)) {
            return console.failed(
                    "\"" + SET_MATCH
                            + "\" does not exist: the policy controller weave-npc needs this kernel module; install it, or"
                            + " remove EXPECT_NPC from all containers to have fastdp enforce network policies, which needs none");
        }
        Map<String, String> mounted = new HashMap<>(environment);
        mounted.put("HOST_ROOT", variables.hostRoot());
        int status;
        try {
            status = plugin.install(mounted);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; " + directoryAdvice(variables.hostRoot()), e);
        }
        if (status != Console.OK) {
            console.err().println("Failed to install the Weave CNI plugin");
        }
        return status;
    }

    /**
     * Without the right to load modules, this and the next method test for features, because built-in modules are not
     * always listed. The kernel itself loads the VXLAN modules and {@code xt_set} on first use, but never {@code
     * br_netfilter}.
     */
    private void prepareForwarding() {
        if (!modules.mayLoad()) {
            if (!modules.hasOpenvswitch()) {
                reportMissing("openvswitch", "the agent will run without the openvswitch datapath");
            }
            return;
        }
        for (String module : FORWARDING) {
            if (!modules.load(module)) {
                console.err()
                        .println("this kernel has no module " + module
                                + ", so the agent will run without the openvswitch datapath");
            }
        }
        modules.load(VXLAN_VPORT_TYPE);
    }

    /** Returns false if a module is missing that the operator has asked for. */
    private boolean prepareBridgeNetfilter(ManifestVariables variables) {
        if (modules.mayLoad()) {
            load(BRIDGED);
            if (variables.expectsPolicy() && !load(SET_MATCH) && variables.expectsPolicyExplicitly()) {
                return false;
            }
        } else if (!Files.exists(settings.resolve(BRIDGED_PACKETS))) {
            reportMissing(BRIDGED, "network policies and Services will not work between the pods of this node");
        }
        enableSysctl(settings.resolve(BRIDGED_PACKETS));
        if (Files.exists(settings.resolve(BRIDGED_IPV6))) {
            enableSysctl(settings.resolve(BRIDGED_IPV6));
        }
        return true;
    }

    private void reportMissing(String module, String consequence) {
        console.err()
                .println("the kernel module " + module + " is neither built in nor loaded, and this container lacks the"
                        + " capability SYS_MODULE to load it, so " + consequence + ". To load it, run 'modprobe "
                        + module + "' on the node and list it in /etc/modules-load.d/fastdp.conf (on Talos, in"
                        + " machine.kernel.modules); then delete this pod");
    }

    /** The pod has no flags for the directories; they are chosen by its mounts. */
    private static String directoryAdvice(String root) throws IOException {
        String advice = "install fastdp with your distribution's preset, or set the chart's values cni.binDir and"
                + " cni.confDir (docs/install/distributions.md)";
        for (String directory : List.of(CniDirectories.USUAL.plugins(), CniDirectories.USUAL.configuration())) {
            Path mounted = Path.of(root + directory);
            if (Files.isSymbolicLink(mounted) && !Files.exists(mounted)) {
                return "the node's " + directory + " is a link to " + Files.readSymbolicLink(mounted)
                        + ", which this pod does not mount: " + advice;
            }
        }
        return "on Kubernetes, " + advice;
    }

    private boolean load(String module) {
        boolean loaded = modules.load(module);
        if (!loaded) {
            console.err().println("Ignore the error if \"" + module + "\" is built-in in the kernel");
        }
        return loaded;
    }

    private void enableSysctl(Path setting) {
        try {
            if (!Files.readString(setting).strip().equals("1")) {
                Files.writeString(setting, "1\n");
            }
        } catch (IOException e) {
            console.err()
                    .println("Cannot detect bridge-nf support - network policy and iptables mode kubeproxy may not work"
                            + " reliably (" + e + ")");
        }
    }
}
