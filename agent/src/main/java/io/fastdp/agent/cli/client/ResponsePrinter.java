package io.fastdp.agent.cli.client;

import io.fastdp.base.http.HttpReply;
import io.fastdp.feature.cli.Console;

/** Prints the agent's HTTP responses for a command, and maps them to exit statuses. Stateless. */
public record ResponsePrinter(Console console) {
    /** The exit status with which Weave Net's {@code weave} script reports an HTTP 404. */
    public static final int NOT_FOUND = 4;

    private static final String CANCELLED = "cancelled";

    /** Prints the body unchanged: to standard output on success, or else to standard error. A 404 prints nothing. */
    public int print(HttpReply reply) {
        if (reply.isSuccess()) {
            console.out().print(reply.body());
            return Console.OK;
        }
        if (reply.status() == 404) {
            return NOT_FOUND;
        }
        console.err().print(reply.body());
        return Console.FAILED;
    }

    /** Prints the response of an IPAM endpoint as a line. Explains a 404 (IPAM is disabled) and a cancellation. */
    public int printIpam(HttpReply reply) {
        if (reply.status() == 404) {
            return ipamDisabled();
        }
        String text = reply.body().strip();
        if (!reply.isSuccess()) {
            return console.failed(text.isEmpty() ? "the agent returned HTTP status " + reply.status() : text);
        }
        if (text.equals(CANCELLED)) {
            return console.failed("cancelled: the agent is shutting down, or has handed over its addresses");
        }
        if (!text.isEmpty()) {
            console.out().println(text);
        }
        return Console.OK;
    }

    /** Reports that IPAM is disabled on this node. */
    public int ipamDisabled() {
        console.failed("IPAM is disabled on this agent: start it with --ipalloc-range, such as "
                + "--ipalloc-range=10.32.0.0/12");
        return NOT_FOUND;
    }
}
