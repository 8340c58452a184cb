package io.fastdp.feature.cli;

import static io.fastdp.feature.cli.CommandSyntax.form;
import static io.fastdp.feature.cli.CommandSyntax.unlisted;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The syntax of each built-in command.
 * It refers to neither the code nor the description of a command, so that running one command loads no other.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
public enum Command implements CommandSyntax {
    LAUNCH("[FLAG ...] [PEER[:PORT] ...]"),
    START(""),
    STOP(""),
    INVITE("[ADDRESS[:PORT] ...]"),
    NEW_PASSWORD(""),
    RESET("", Option.FORCE, Option.STOPPED_BRIDGE, Option.STOPPED_DATAPATH, Option.DB_PREFIX),
    HAND_BACK(
            "",
            Option.PEER_NAME,
            Option.STOPPED_BRIDGE,
            Option.STOPPED_DATAPATH,
            Option.DB_PREFIX,
            Option.WEAVE_CONF_DIR),
    STATUS(form("[connections|peers|targets|ipam|dns]"), form("multicast [GROUP]", Option.ALL_ROWS, Option.ROWS_JSON)),
    NODES("[% | %]", Option.JSON, Option.QUIET),
    REPORT("", Option.FORMAT),
    CONNECT("[%] [PEER[:PORT] ...]", Option.REPLACE),
    FORGET("PEER[:PORT] ..."),
    ATTACH(
            form(
                    "[ADDRESS ...] CONTAINER",
                    Option.IFNAME,
                    Option.ID,
                    Option.BRIDGE,
                    Option.NO_MULTICAST_ROUTE,
                    Option.TIMEOUT),
            unlisted(Option.WITHOUT_DNS, Option.REWRITE_HOSTS, Option.ADD_HOST)),
    DETACH("[ADDRESS ...] CONTAINER", Option.IFNAME, Option.ID, Option.BRIDGE),
    PS("[CONTAINER ...]", Option.NAMES, Option.BRIDGE),
    EXPOSE("[ADDRESS ...]", Option.EXPOSED_NAME, Option.HOST_ONLY, Option.WITHOUT_MASQUERADE, Option.TIMEOUT),
    HIDE("[ADDRESS ...]"),
    ATTACH_BRIDGE("[BRIDGE]"),
    DETACH_BRIDGE("[BRIDGE]"),
    BRIDGE_TYPE("", Option.BRIDGE, Option.DATAPATH_NAME),
    DOCKER_BRIDGE_IP(""),
    IP(
            form("allocate ID [SUBNET]", Option.TIMEOUT),
            form("claim ID ADDRESS/LENGTH", Option.LATER, Option.TIMEOUT),
            form("lookup ID [SUBNET]"),
            form("free ID [ADDRESS]"),
            form("list", Option.JSON),
            form("reserve NAME ADDRESS"),
            form("release NAME"),
            form("gateway")),
    PRIME("", Option.TIMEOUT),
    RMPEER("[%] PEER ...", Option.GONE),
    DOCTOR(
            "[% | % NAME] [%] [%] [% TIME] [% /]",
            Option.LOCAL,
            Option.DOCTOR_NODE,
            Option.FIX,
            Option.DOCTOR_JSON,
            Option.DOCTOR_TIMEOUT,
            Option.DOCTOR_ROOT,
            Option.STOPPED_BRIDGE,
            Option.STOPPED_DATAPATH,
            Option.DB_PREFIX),
    VERIFY("", Option.GROUP, Option.JSON),
    TRACE(
            form("SOURCE DESTINATION [tcp|udp PORT]", Option.JSON),
            form("SOURCE GROUP [udp PORT]", Option.JSON),
            unlisted(Option.STOPPED_BRIDGE, Option.STOPPED_DATAPATH)),
    DROPS(
            form("CONTAINER [OTHER-END] [tcp|udp PORT]", Option.DROPS_TIME, Option.JSON),
            unlisted(Option.STOPPED_BRIDGE, Option.STOPPED_DATAPATH)),
    CAPTURE(
            form(
                    "CONTAINER [OTHER-END] [tcp|udp PORT]",
                    Option.CAPTURE_FILE,
                    Option.TIME,
                    Option.PACKETS,
                    Option.SIZE,
                    Option.CAPTURE_NODE),
            unlisted(Option.STOPPED_BRIDGE, Option.STOPPED_DATAPATH)),
    EVENTS("[% 10m]", Option.SINCE, Option.EVENTS_JSON, Option.FOLLOW, Option.DB_PREFIX),

    BUNDLE(
            "[%] [%] [% TIME] [% NODE | %] [FILE]",
            Option.ANONYMOUS, Option.DB_PREFIX, Option.BUNDLE_TIMEOUT, Option.BUNDLE_NODE, Option.ALL_NODES),
    DATAPATH(
            form("list"),
            form("show [DATAPATH]"),
            form("add|delete DATAPATH"),
            form("vport list DATAPATH"),
            form("vport add DATAPATH DEVICE [% netdev|internal|vxlan]", Option.VPORT_TYPE, Option.UDP_PORT),
            form("vport delete DATAPATH DEVICE"),
            form("flow dump DATAPATH", Option.FLOW_DETAILS),
            form("flow add DATAPATH MATCH ACTIONS"),
            form("flow delete DATAPATH MATCH|LINE-OF-DUMP|%", Option.ALL_FLOWS),
            form("monitor DATAPATH")),
    SETUP_CNI("", Option.PLUGIN_DIR, Option.CONF_DIR, Option.CNI_VERSION, Option.CNI_ROOT),
    KUBE_INIT(""),
    KUBE_LAUNCH("[FLAG...]"),
    KUBE_REMOVE("", Option.STAY),
    VERSION(""),
    COMPLETION(""),
    HELP("[COMMAND | %]", Option.ALL_COMMANDS);

    private final List<Form> forms;

    Command(String pattern, Option... options) {
        this(form(pattern, options));
    }

    Command(Form... forms) {
        this.forms = List.of(forms);
    }

    @Override
    public List<Form> forms() {
        return forms;
    }

    @Override
    public Set<CommandOption> options() {
        Set<CommandOption> used = CommandSyntax.super.options();
        Set<CommandOption> ordered = new LinkedHashSet<>(List.of(Option.values()));
        ordered.retainAll(used);
        return ordered;
    }

    public static Optional<Command> named(String word) {
        for (Command command : values()) {
            if (command.toString().equals(word) || (command == SETUP_CNI && word.equals("setup"))) {
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }

    /** The name that users type. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
