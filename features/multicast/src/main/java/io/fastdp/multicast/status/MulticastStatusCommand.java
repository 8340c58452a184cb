package io.fastdp.multicast.status;

import com.google.common.net.InetAddresses;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.multicast.status.GroupListing.Subscriber;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * {@code fastdp status multicast}: lists the multicast groups with their subscribers. It renders the agent's list
 * itself, because the agent does not know the names of Docker's containers. Confined to one thread.
 */
public final class MulticastStatusCommand {
    private static final String TOPIC = "multicast";

    private final AgentClient client;
    private final ContainerDirectory directory;
    private final Console console;

    public MulticastStatusCommand(AgentClient client, ContainerDirectory directory, Console console) {
        this.client = client;
        this.directory = directory;
        this.console = console;
    }

    /** Whether these arguments of {@code fastdp status} name this topic. */
    public static boolean handles(List<String> arguments) {
        return arguments.stream()
                .filter(word -> !word.startsWith("-"))
                .findFirst()
                .equals(Optional.of(TOPIC));
    }

    /** Runs the command with the arguments of {@code fastdp status}. */
    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.STATUS.parse(arguments).requireWords(1, 2);
        List<String> group = read.words().subList(1, read.words().size());
        HttpReply reply =
                client.get("/status/multicast?" + AgentClient.encoded(Map.of("json", List.of("true"), "group", group)));
        if (!reply.isSuccess()) {
            return console.failed(reply.body().strip());
        }
        Map<String, Subscriber> named = new HashMap<>();
        GroupListing listing =
                parse(reply).withSubscribers(each -> named.computeIfAbsent(each.mac(), mac -> named(each)));
        console.out()
                .print(
                        read.has(Option.ROWS_JSON)
                                ? JsonWriter.goIndented(listing).strip() + "\n"
                                : GroupListingText.of(listing, read.has(Option.ALL_ROWS)));
        directory.docker().failure().ifPresent(why -> console.err().println("fastdp: names may be missing: " + why));
        return Console.OK;
    }

    private static GroupListing parse(HttpReply reply) throws IOException {
        try {
            return JsonField.parse(reply.body()).as(GroupListing.class);
        } catch (IllegalArgumentException e) {
            throw new IOException("the agent's list of groups cannot be read: " + e.getMessage(), e);
        }
    }

    private Subscriber named(Subscriber subscriber) {
        if (subscriber.isPod() || subscriber.port().isEmpty()) {
            return subscriber;
        }
        return subscriber.named(directory.name(new LocalInterface(
                subscriber.identifier(),
                Optional.empty(),
                subscriber.port(),
                subscriber.addresses().stream().map(InetAddresses::forString).collect(Collectors.toSet()))));
    }
}
