package io.fastdp.agent.cli.container;

import io.fastdp.base.http.HttpReply;
import io.fastdp.dns.DomainNames;
import io.fastdp.docker.ContainerInfo;
import io.fastdp.docker.DockerApi;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.cli.UsageFormatter;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.ResponseTimeout;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code fastdp dns-add}, {@code dns-remove}, {@code dns-lookup} and {@code dns-args}: manage and query the records of
 * the agent's DNS server. Stateless.
 */
public final class DnsCommands {
    private static final String USAGE =
            UsageFormatter.usage(Command.DNS_ADD, Command.DNS_REMOVE, Command.DNS_LOOKUP, Command.DNS_ARGS);

    /** The container id of records that belong to no container. */
    private static final String EXTERN = "weave:extern";

    private final AgentClient agent;
    private final Map<String, String> environment;
    private final Console console;

    public DnsCommands(AgentClient agent, Map<String, String> environment, Console console) {
        this.agent = agent;
        this.environment = environment;
        this.console = console;
    }

    public int run(Command command, List<String> arguments) throws UsageException, IOException {
        Arguments read = Arguments.parse(arguments, Command.DNS_ADD.options(), USAGE);
        List<String> words = read.words();
        boolean named = read.option(Option.DNS_NAME).isPresent();
        if (command == Command.DNS_ARGS && words.isEmpty()) {
            console.out()
                    .print("--dns=" + text(agent.get("/dns-address")) + " --dns-search=" + text(agent.get("/domain")));
        } else if (command == Command.DNS_LOOKUP && words.size() == 1) {
            console.out().print(text(agent.get("/name?" + AgentClient.encoded(Map.of("fqdn", words)))));
        } else if (!words.isEmpty() && (command == Command.DNS_REMOVE || (command == Command.DNS_ADD && named))) {
            change(command == Command.DNS_ADD ? "PUT" : "DELETE", words, read.option(Option.DNS_NAME));
        } else {
            throw new UsageException(USAGE);
        }
        return Console.OK;
    }

    private void change(String method, List<String> words, Optional<String> name) throws IOException {
        String last = words.get(words.size() - 1);
        boolean ofContainer = !last.matches("[0-9.]+\\.\\d+(/\\d+)?");
        String container = ofContainer ? id(last) : EXTERN;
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
    static void change(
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

    /** The container's full Docker id; the argument itself if Docker is absent or does not know it. */
    private String id(String container) throws IOException {
        Optional<Path> socket =
                new ContainerDirectoryFactory(agent, environment).dockerSocket().filter(Files::exists);
        return socket.isEmpty()
                ? container
                : new DockerApi(socket.get())
                        .container(container)
                        .map(ContainerInfo::id)
                        .orElse(container);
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
