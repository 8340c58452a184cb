package io.fastdp.tests.lab.run;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects how the agents of a class have started. An agent silently falls back to another data path, so a test could
 * otherwise pass in the main configuration without ever using it.
 */
public final class AgentCensus {
    /** An agent with openvswitch and a password. */
    public static final String MAIN = "bridged_fastdp encrypted";

    /** These two lines are stable, because Weave Net prints them too. */
    private static final Pattern START =
            Pattern.compile("Bridge type is (\\w+)(?s:.*?)Communication between peers .*?(\\w+crypted)");

    private static final Set<String> SEEN = new TreeSet<>();

    private AgentCensus() {}

    public static synchronized void count(String log) {
        for (Matcher start = START.matcher(log); start.find(); ) {
            SEEN.add(start.group(1) + " " + start.group(2));
        }
    }

    /** Returns the kinds of agents that were counted since the last call. */
    public static synchronized List<String> take() {
        List<String> seen = List.copyOf(SEEN);
        SEEN.clear();
        return seen;
    }
}
