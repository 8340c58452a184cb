package io.fastdp.dns.feature;

import static io.fastdp.feature.cli.CommandHelp.describe;

import com.google.common.collect.Lists;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.text.DomainNames;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.CommandHelp;
import io.fastdp.feature.cli.CommandOption;
import io.fastdp.feature.cli.CommandSyntax;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.cli.UsageFormatter;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.ResponseTimeout;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * {@code fastdp dns-add}, {@code dns-remove}, {@code dns-lookup} and {@code dns-args}: manage and query the records of
 * the agent's DNS server. Stateless.
 */
final class DnsCommands implements FeatureCommands {
    private static final CommandOption NAME = new CommandOption.Declared(
            "-h NAME",
            "The DNS name. A name without a dot gets the agent's domain, which is `weave.local` by default.");
    private static final CommandSyntax ADD = command("dns-add", "[ADDRESS ...] [CONTAINER] % NAME", NAME);
    private static final CommandSyntax REMOVE = command("dns-remove", "[ADDRESS ...] [CONTAINER]", NAME);
    private static final CommandSyntax LOOKUP = command("dns-lookup", "NAME");
    private static final CommandSyntax ARGS = command("dns-args", "");

    /** The container id of records that belong to no container. */
    private static final String EXTERN = "weave:extern";

    private static CommandSyntax command(String name, String pattern, CommandOption... options) {
        return new CommandSyntax.Declared(name, List.of(CommandSyntax.form(pattern, options)));
    }

    @Override
    public CommandHelp extend(CommandHelp builtIn) {
        return builtIn.command() == Command.STATUS
                ? builtIn.toBuilder()
                        .subcommand("dns", "List the DNS names of the containers on all nodes.")
                        .build()
                : builtIn;
    }

    @Override
    public List<Listed> help() {
        return Lists.transform(
                CommandHelp.listOf(
                        describe(ADD, "CONTAINER " + NAME + " NAME", "add a DNS name")
                                .text("""
                            Adds a name to fastdp's DNS, so that containers on all nodes can resolve it. Give a
                            container, addresses, or both.""")
                                .text("""
                            A name that you add for a container does not come back when the container restarts. For a
                            lasting name, create the container with Docker's `--network-alias` or `--hostname`. Or give
                            it a fixed address, and add the name for that address without naming the container.""")
                                .text(
                                        "Related commands are `fastdp dns-remove`, `fastdp dns-lookup` and `fastdp dns-args`.")
                                .argument("ADDRESS", """
                            An IPv4 address that the name resolves to. Default: the addresses that the container
                            already has in DNS.""")
                                .argument("CONTAINER", """
                            The name or id of a Docker container. The DNS name is removed when that container
                            stops.""")
                                .example("fastdp dns-add web -h shop")
                                .example("fastdp dns-add 192.0.2.50 -h db.weave.local"),
                        describe(REMOVE, "CONTAINER [" + NAME + " NAME]", "remove DNS names")
                                .text("""
                            Removes names from fastdp's DNS. Run it on the node where the names were added, and give
                            the same container or addresses as you gave to `fastdp dns-add`. Without `-h`, all names of
                            the addresses are removed.""")
                                .argument("ADDRESS", """
                            An IPv4 address whose names are removed. Default: all addresses that the container has in
                            DNS.""")
                                .argument("CONTAINER", "The name or id of a Docker container.")
                                .example("fastdp dns-remove web -h shop"),
                        describe(LOOKUP, "NAME", "print the addresses of a DNS name")
                                .text("Prints the addresses that a name has in fastdp's DNS, one on each line.")
                                .argument("NAME", "The DNS name, with or without the agent's domain.")
                                .example("fastdp dns-lookup web"),
                        describe(ARGS, "", "print the DNS options for docker run")
                                .text("""
                            Prints the options `--dns` and `--dns-search` that make a Docker container use fastdp's DNS
                            server.""")
                                .example("docker run $(fastdp dns-args) alpine nslookup web")),
                help -> Listed.after(Command.RMPEER, help));
    }

    @Override
    public OptionalInt run(String name, List<String> arguments, Context context) throws UsageException, IOException {
        CommandSyntax[] all = {ADD, REMOVE, LOOKUP, ARGS};
        Optional<CommandSyntax> found =
                Stream.of(all).filter(each -> each.toString().equals(name)).findFirst();
        if (found.isEmpty()) {
            return OptionalInt.empty();
        }
        CommandSyntax command = found.get();
        Arguments read = Arguments.parse(arguments, ADD.options(), UsageFormatter.usage(all));
        List<String> words = read.words();
        AgentClient agent = context.agent();
        PrintStream out = context.console().out();
        if (command.equals(ARGS) && words.isEmpty()) {
            out.print("--dns=" + text(agent.get("/dns-address")) + " --dns-search=" + text(agent.get("/domain")));
        } else if (command.equals(LOOKUP) && words.size() == 1) {
            out.print(text(agent.get("/name?" + AgentClient.encoded(Map.of("fqdn", words)))));
        } else if (command.equals(ADD) && !words.isEmpty() && read.option(NAME).isPresent()) {
            change(context, "PUT", words, read.option(NAME));
        } else if (command.equals(REMOVE) && !words.isEmpty()) {
            change(context, "DELETE", words, read.option(NAME));
        } else {
            throw new UsageException(UsageFormatter.usage(all));
        }
        return OptionalInt.of(Console.OK);
    }

    private static void change(Context context, String method, List<String> words, Optional<String> name)
            throws IOException {
        AgentClient agent = context.agent();
        String last = words.getLast();
        boolean ofContainer = !last.matches("[0-9.]+\\.\\d+(/\\d+)?");
        String container = ofContainer ? id(context, last) : EXTERN;
        List<String> addresses = words.subList(0, words.size() - (ofContainer ? 1 : 0));
        if (addresses.isEmpty()) {
            addresses = text(agent.get("/name?" + AgentClient.encoded(Map.of("container", List.of(container)))))
                    .lines()
                    .toList();
        }
        if (addresses.isEmpty()) {
            throw new IOException(last + " has no registered address on this node: give the address, too");
        }
        change(agent, method, container, addresses, name);
    }

    /** Registers or removes a name for these addresses; an unqualified name gets the agent's domain. */
    private static void change(
            AgentClient agent, String method, String container, List<String> addresses, Optional<String> name)
            throws IOException {
        String domain = text(agent.get("/domain"));
        if (name.isPresent() && name.get().contains(".") && !DomainNames.isIn(name.get(), domain)) {
            throw new IOException(name.get() + " is not in the domain " + domain + ", so it would not resolve");
        }
        String query = name.map(given ->
                        "?" + AgentClient.encoded(Map.of("fqdn", List.of(DomainNames.qualified(given, domain)))))
                .orElse("");
        for (String address : addresses) {
            text(agent.await(
                    method,
                    "/name/" + escaped(container) + "/" + escaped(address.replaceFirst("/.*", "")) + query,
                    ResponseTimeout.standard()));
        }
    }

    /** The host's exposed addresses have an id that Docker does not know. */
    private static String id(Context context, String container) throws IOException {
        return container.equals(AttachmentService.EXPOSED) ? container : context.dockerId(container);
    }

    private static String escaped(String word) {
        return URLEncoder.encode(word, StandardCharsets.UTF_8);
    }

    private static String text(HttpReply reply) throws IOException {
        if (!reply.isSuccess()) {
            throw new IOException(reply.body().strip());
        }
        return reply.body();
    }
}
