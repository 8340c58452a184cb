package io.fastdp.feature.cli;

import com.google.common.primitives.Ints;
import io.fastdp.netlink.IpProtocols;
import java.util.ArrayList;
import java.util.List;

/**
 * The command-line arguments that describe a connection: one or both endpoints, optionally followed by a protocol and
 * port such as {@code tcp 80}. Immutable.
 *
 * @param names the endpoints
 * @param protocol the IP protocol number; 0 if none is given
 * @param port 0 if none is given
 */
public record ConnectionArguments(List<String> names, int protocol, int port) {
    private static final int MAX_PORT = 0xffff;

    /** Returns the command-line form. */
    public List<String> words() {
        List<String> words = new ArrayList<>(names);
        if (port != 0) {
            words.addAll(List.of(protocol == IpProtocols.TCP ? "tcp" : "udp", Integer.toString(port)));
        }
        return words;
    }

    /**
     * Parses the positional arguments.
     *
     * @throws UsageException if the port is invalid
     */
    public static ConnectionArguments parse(List<String> words, String usage) throws UsageException {
        int last = words.size() - 2;
        if (words.size() < 3 || !List.of("tcp", "udp").contains(words.get(last))) {
            return new ConnectionArguments(List.copyOf(words), 0, 0);
        }
        Integer port = Ints.tryParse(words.get(last + 1));
        if (port == null || port < 1 || port > MAX_PORT) {
            throw new UsageException(
                    "\"" + words.get(last + 1) + "\" is not a port from 1 to " + MAX_PORT + "\n" + usage);
        }
        int protocol = words.get(last).equals("tcp") ? IpProtocols.TCP : IpProtocols.UDP;
        return new ConnectionArguments(List.copyOf(words.subList(0, last)), protocol, port);
    }
}
