package io.fastdp.agent.cli.terminal;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The syntax of each command that users call. Parsing, dispatch, usage lines, help and completion all follow from it.
 * It refers to neither the code nor the description of a command, so that running one command loads no other.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
public enum Command {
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
    DNS_ADD("[ADDRESS ...] [CONTAINER] % NAME", Option.DNS_NAME),
    DNS_REMOVE("[ADDRESS ...] [CONTAINER]", Option.DNS_NAME),
    DNS_LOOKUP("NAME"),
    DNS_ARGS(""),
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
    FLOWS(
            "[% NAMESPACE]",
            Option.FLOWS_NAMESPACE,
            Option.WORKLOAD,
            Option.OUTCOME,
            Option.FLOWS_SINCE,
            Option.FLOWS_LOCAL,
            Option.JSON,
            Option.EXPORT,
            Option.HISTORY),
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
    POLICY(
            form("", Option.ALL_PODS, Option.JSON),
            form("explain SOURCE DESTINATION PORT", Option.THROUGH_SERVICE, Option.JSON),
            form("check FILE [% NAMESPACE]", Option.NAMESPACE, Option.JSON, Option.FLOWS_SINCE, Option.HISTORY),
            form("suggest NAMESPACE", Option.FLOWS_SINCE, Option.HISTORY)),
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

    /**
     * One way to call a command.
     *
     * @param pattern the usage line after the command's name. Each {@code %} stands for the next option, together with
     *     its value unless a space follows. The remaining options are appended in brackets.
     * @param isListed whether the form has a usage line
     */
    private record Form(String pattern, List<Option> options, boolean isListed) {
        String line() {
            String line = pattern;
            for (Option option : options) {
                int at = line.indexOf('%');
                String shown = line.startsWith("% ", at) ? option.toString() : option.synopsis();
                line = at < 0 ? line + " [" + shown + "]" : line.substring(0, at) + shown + line.substring(at + 1);
            }
            return line.strip();
        }

        String subcommand() {
            return pattern.isEmpty() || !Character.isLowerCase(pattern.charAt(0)) ? "" : pattern.split(" ", 2)[0];
        }
    }

    private static Form form(String pattern, Option... options) {
        return new Form(pattern, List.of(options), true);
    }

    /** Options that are too rare for a usage line. */
    private static Form unlisted(Option... options) {
        return new Form("", List.of(options), false);
    }

    public static Optional<Command> named(String word) {
        for (Command command : values()) {
            if (command.toString().equals(word) || (command == SETUP_CNI && word.equals("setup"))) {
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }

    public Set<Option> options() {
        Set<Option> options = EnumSet.noneOf(Option.class);
        for (Form form : forms) {
            options.addAll(form.options());
        }
        return options;
    }

    /** Parses arguments with the options of all forms. */
    public Arguments parse(List<String> arguments) throws UsageException {
        return Arguments.parse(arguments, options(), usage());
    }

    /** Parses arguments with the options of one subcommand. An empty name selects the forms without a subcommand. */
    public Arguments parse(String subcommand, List<String> arguments) throws UsageException {
        Set<Option> options = EnumSet.noneOf(Option.class);
        for (Form form : forms) {
            if (form.subcommand().equals(subcommand)) {
                options.addAll(form.options());
            }
        }
        return Arguments.parse(arguments, options, usage());
    }

    public void requireNoArguments(List<String> arguments) throws UsageException {
        if (!arguments.isEmpty()) {
            throw new UsageException(usage());
        }
    }

    /** The ways to call the command, each without the program's name. */
    List<String> usageLines() {
        List<String> lines = new ArrayList<>();
        for (Form form : forms) {
            if (form.isListed()) {
                lines.add((this + " " + form.line()).strip());
            }
        }
        return lines;
    }

    /** The text that follows the message about a wrong argument. */
    public String usage() {
        return UsageFormatter.usage(this);
    }

    /** The name that users type. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
