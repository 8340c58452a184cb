package io.fastdp.agent.cli.node;

import io.fastdp.agent.cli.client.IpamApiClient;
import io.fastdp.agent.cli.client.ResponsePrinter;
import io.fastdp.base.http.HttpReply;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentTimeoutException;
import io.fastdp.feature.client.ResponseTimeout;
import java.io.IOException;
import java.util.List;

/**
 * The commands that act on the IPAM ring, the shared record of which peer owns which part of the address range. {@code
 * fastdp prime} waits until the ring is initialized, and {@code fastdp rmpeer} reclaims the address ranges of a removed
 * peer.
 */
public final class IpamRingCommands {
    private final IpamApiClient client;
    private final Console console;
    private final ResponsePrinter answers;

    public IpamRingCommands(IpamApiClient client, Console console) {
        this.client = client;
        this.console = console;
        this.answers = new ResponsePrinter(console);
    }

    public int prime(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.PRIME.parse(arguments).requireWords(0, 0);
        var limit = ResponseTimeout.limit(read.option(Option.TIMEOUT));
        try {
            HttpReply reply = client.awaitRing(limit);
            int status = answers.printIpam(reply);
            if (status == Console.OK) {
                console.out().println("primed: the range is divided among the nodes");
            }
            return status;
        } catch (AgentTimeoutException e) {
            return console.failed(client.withState("not primed after " + read.value(Option.TIMEOUT)));
        }
    }

    public int removePeers(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.RMPEER.parse(arguments).requireWords(1, Integer.MAX_VALUE);
        int worst = Console.OK;
        for (String peer : read.words()) {
            int status = read.has(Option.GONE) ? declareGone(peer) : takeOver(peer);
            if (status == ResponsePrinter.NOT_FOUND) {
                return status; // The other peers would fail in the same way.
            }
            worst = Math.max(worst, status);
        }
        return worst;
    }

    private int takeOver(String peer) throws IOException {
        HttpReply reply = client.takeOver(peer);
        List<String> lines = reply.body().lines().toList();
        boolean isDescribed = reply.isSuccess() && lines.size() == 2;
        // Scripts read Weave Net's line on standard output.
        int status = answers.printIpam(isDescribed ? new HttpReply(reply.status(), lines.get(0)) : reply);
        if (isDescribed) {
            console.err().println("removed the peer " + lines.get(1));
        } else if (status == Console.OK && reply.body().startsWith("0 IPs")) {
            console.err()
                    .println("0 means: no peer of that name is known here, or it owns nothing (any more), or it"
                            + " is this node; 'fastdp status ipam' lists the owners");
        }
        return status;
    }

    private int declareGone(String peer) throws IOException {
        HttpReply reply = client.declareGone(peer);
        if (!reply.isSuccess()) {
            return answers.printIpam(reply);
        }
        console.out()
                .println(peer + " is declared gone: its addresses will be reclaimed once it is unreachable and all"
                        + " other peers have reported their view of them");
        reply.body().lines().forEach(line -> console.out().println("that is the peer " + line));
        return Console.OK;
    }
}
