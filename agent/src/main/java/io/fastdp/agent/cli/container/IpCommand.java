package io.fastdp.agent.cli.container;

import io.fastdp.agent.cli.client.IpamApiClient;
import io.fastdp.agent.cli.client.ResponsePrinter;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.text.Columns;
import io.fastdp.base.text.SpellingSuggestion;
import io.fastdp.diagnostics.report.AllocatedAddresses;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentTimeoutException;
import io.fastdp.feature.client.ResponseTimeout;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code fastdp ip}: manages the IP addresses that the agent has allocated to container ids. It can allocate any free
 * address, claim a specific one, and look up, release or list addresses. Stateless.
 */
public final class IpCommand {
    private static final List<String> ACTIONS =
            List.of("allocate", "claim", "lookup", "free", "list", "reserve", "release", "gateway");

    private final IpamApiClient client;
    private final Console console;
    private final ResponsePrinter answers;

    public IpCommand(IpamApiClient client, Console console) {
        this.client = client;
        this.console = console;
        this.answers = new ResponsePrinter(console);
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.IP.parse(arguments);
        List<String> words = read.words();
        String action = words.isEmpty() ? "" : words.get(0);
        try {
            return switch (action) {
                case "allocate" -> allocate(identifier(read, 2, 3), read);
                case "claim" -> claim(identifier(read, 3, 3), read);
                case "lookup" -> answers.printIpam(client.lookup(identifier(read, 2, 3), subnet(words)));
                case "free" -> free(identifier(read, 2, 3), words);
                case "list" -> list(read.requireWords(1, 1).has(Option.JSON));
                case "reserve" -> answers.printIpam(client.reserve(identifier(read, 3, 3), address(words.get(2))));
                case "release" -> answers.printIpam(client.release(identifier(read, 2, 2)));
                case "gateway" -> {
                    read.requireWords(1, 1);
                    yield answers.printIpam(client.gateway());
                }
                default -> throw new UsageException(unknown(action) + Command.IP.usage());
            };
        } catch (IllegalArgumentException e) {
            return console.failed(String.valueOf(e.getMessage()));
        }
    }

    private static String unknown(String action) {
        return action.isEmpty()
                ? ""
                : "fastdp ip has no '" + action + "'" + SpellingSuggestion.of(action, ACTIONS, "it is used like this")
                        + "\n";
    }

    private int allocate(String identifier, Arguments read) throws UsageException, IOException {
        var limit = ResponseTimeout.limit(read.option(Option.TIMEOUT));
        try {
            return answers.printIpam(client.allocate(identifier, subnet(read.words()), limit));
        } catch (AgentTimeoutException e) {
            return console.failed(timeoutMessage("no address for " + identifier, read));
        }
    }

    private int claim(String identifier, Arguments read) throws UsageException, IOException {
        var limit = ResponseTimeout.limit(read.option(Option.TIMEOUT));
        Cidr address = Cidr.parse(read.words().get(2));
        try {
            return answers.printIpam(client.claim(identifier, address, read.has(Option.LATER), limit));
        } catch (AgentTimeoutException e) {
            return console.failed(timeoutMessage(address + " is not claimed", read));
        }
    }

    private String timeoutMessage(String what, Arguments read) {
        return client.withState(what + " after " + read.value(Option.TIMEOUT));
    }

    private int free(String identifier, List<String> words) throws IOException {
        if (words.size() == 2) {
            return answers.printIpam(client.freeAll(identifier));
        }
        return answers.printIpam(client.free(identifier, address(words.get(2))));
    }

    private static Inet4Address address(String text) {
        return text.contains("/") ? Cidr.parse(text).address() : Cidr.parseAddress(text);
    }

    private int list(boolean json) throws IOException {
        HttpReply reply = client.list();
        if (json || !reply.isSuccess()) {
            return answers.printIpam(reply);
        }
        AllocatedAddresses allocations = AllocatedAddresses.read(reply.body());
        List<List<String>> rows = new ArrayList<>();
        allocations.byIdentifier().forEach((identifier, addresses) -> rows.add(List.of(identifier, joined(addresses))));
        allocations.fixed().forEach(each -> rows.add(List.of(each.pod(), each.addr() + " fixed, on " + each.node())));
        allocations.reserved().forEach(each -> rows.add(List.of(each.name(), each.addr() + " reserved on all nodes")));
        Columns.align(rows, 1).forEach(console.out()::println);
        return Console.OK;
    }

    static String joined(List<Cidr> addresses) {
        return String.join(" ", addresses.stream().map(Cidr::toString).toList());
    }

    private static String identifier(Arguments read, int min, int max) throws UsageException {
        return checked(read.requireWords(min, max).words().get(1));
    }

    /** Validates an identifier, which becomes a segment of a URL path. */
    static String checked(String identifier) {
        boolean plain = !identifier.isEmpty() && identifier.chars().allMatch(c -> c > ' ' && c != '/' && c != 0x7f);
        if (!plain) {
            throw new IllegalArgumentException(
                    "invalid identifier \"" + identifier + "\": it must not be empty or contain spaces or slashes");
        }
        return identifier;
    }

    private static Optional<Cidr> subnet(List<String> words) {
        return words.size() < 3
                ? Optional.empty()
                : Optional.of(Cidr.parse(words.get(2)).network());
    }
}
