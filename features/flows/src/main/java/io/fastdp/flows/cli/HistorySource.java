package io.fastdp.flows.cli;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.CommandOption;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.PeerRpcClient;
import io.fastdp.feature.client.ResponseTimeout;
import io.fastdp.flows.ClusterFacts;
import io.fastdp.flows.FlowHistoryReport;
import io.fastdp.flows.report.Cluster;
import io.fastdp.flows.report.NodeExport;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Gets the flow history for a command, from the nodes or from an export, as its options say. Blocks. */
public record HistorySource(AgentClient agent, Arguments options, InputStream standardInput, Console console) {
    static final CommandOption LOCAL = new CommandOption.Declared("--local", "Ask only this node.");
    public static final CommandOption SINCE = new CommandOption.Declared(Option.SINCE.term(), """
            Use only the history's rows that had a connection in this recent period, such as `2h` or `3d`. Their counts
            include earlier connections.""");
    public static final CommandOption FILE = new CommandOption.Declared("--history FILE", """
            Use the lines of `fastdp flows --export` in this file instead of asking the nodes. With `-`, they are read
            from standard input, up to an empty line.""");

    public static final CommandOption API_SERVERS = new CommandOption.Declared("--api-servers ADDRESSES", """
            The addresses of the API server's instances, separated by commas. Default: the variable
            `FASTDP_API_SERVERS`, which the kubectl plugin sets.""");

    private static final Splitter ENTRIES = Splitter.on(CharMatcher.anyOf(", ")).omitEmptyStrings();
    private static final Duration CLUSTER_TIMEOUT = Duration.ofSeconds(20);

    /** Returns the rows that involve any of the namespaces, or all rows. An export may have more. */
    public List<NodeExport> read(List<String> namespaces) throws IOException {
        return read(namespaces, Optional.empty());
    }

    /** Like {@link #read(List)}, but the nodes leave out the rows that had no connection in this recent period. */
    List<NodeExport> read(List<String> namespaces, Optional<Duration> maxAge) throws IOException {
        Optional<String> file = options.option(FILE);
        if (file.isEmpty()) {
            return NodeExport.fetch(
                    new PeerRpcClient(agent),
                    options.has(LOCAL) ? List.of(report().router().name().toString()) : RpcClient.ALL,
                    namespaces,
                    maxAge,
                    line -> console.err().println("fastdp: " + line));
        }
        try {
            if (file.get().equals("-")) {
                return NodeExport.readParagraph(standardInput);
            }
            try (InputStream in = new BufferedInputStream(Files.newInputStream(Path.of(file.get())))) {
                return NodeExport.read(in);
            }
        } catch (IOException e) {
            throw new IOException("cannot read " + FILE + " " + file.get() + ": " + IoReason.of(e), e);
        }
    }

    /** Like {@link #read}, but returns nothing if this node records no flows, or if the caller may not read them. */
    public List<NodeExport> readIfAvailable(List<String> namespaces) {
        try {
            boolean isOn = report().section(FlowHistoryReport.SECTION).isPresent();
            List<NodeExport> nodes = isOn ? read(namespaces) : List.of();
            if (isOn && nodes.stream().allMatch(each -> each.data().isEmpty())) {
                throw new IOException("no node has answered");
            }
            return nodes;
        } catch (IOException | JsonFieldException e) {
            // The caller reports a missing agent.
            if (agent.isReachable()) {
                console.err().println("fastdp: the flow history was not used: " + e.getMessage());
            }
            return List.of();
        }
    }

    Optional<Duration> period() throws UsageException {
        return ResponseTimeout.parseDuration(SINCE, options.option(SINCE));
    }

    public Instant since() throws UsageException {
        return period().map(Instant.now()::minus).orElse(Instant.EPOCH);
    }

    /** The entries of an option that takes a list. */
    public List<String> list(CommandOption option) {
        return ENTRIES.splitToList(options.value(option));
    }

    public Set<InetAddress> apiServers(Map<String, String> environment) throws UsageException {
        Set<InetAddress> all = new HashSet<>();
        String given = options.option(API_SERVERS).orElse(environment.getOrDefault("FASTDP_API_SERVERS", ""));
        for (String each : ENTRIES.split(given)) {
            if (!InetAddresses.isInetAddress(each)) {
                throw new UsageException("fastdp: " + API_SERVERS + " has \"" + each + "\": give IP addresses");
            }
            all.add(InetAddresses.forString(each));
        }
        return all;
    }

    /** Has the local agent ask the API server. If that fails, this says so, and returns a cluster without nodes. */
    public Cluster cluster(String namespace, Set<InetAddress> apiServers) {
        try {
            ClusterFacts facts = new PeerRpcClient(agent)
                    .requestOne(
                            ClusterFacts.KIND,
                            new ClusterFacts.Request(namespace),
                            report().router().name().toString(),
                            CLUSTER_TIMEOUT)
                    .answerOrThrow();
            return new Cluster(Set.copyOf(facts.nodes()), apiServers, facts.allowsMulticast());
        } catch (IOException | JsonFieldException e) {
            console.err().println("fastdp: warning: the addresses of the Nodes are unknown: " + e.getMessage());
            return new Cluster(Set.of(), apiServers, false);
        }
    }

    private AgentReport report() throws IOException {
        HttpReply reply = agent.get(ReportReader.PATH);
        if (!reply.isSuccess()) {
            throw new IOException(
                    "the agent's report is unavailable: " + reply.body().strip());
        }
        return JsonField.parse(reply.body()).asLenient(AgentReport.class);
    }
}
