package io.fastdp.flows.suggest;

import com.google.common.collect.Collections2;
import com.google.common.net.InetAddresses;
import io.fastdp.base.text.Abridged;
import java.net.InetAddress;
import java.util.Collection;

/** The warnings that both {@code policy suggest} and {@code policy check} give about rules that may not last. Stateless. */
public final class Advice {
    private static final int MAX_SHOWN = 5;

    private Advice() {}

    public static String changingLabels(String subject, Collection<String> labels) {
        return subject + " selects pods by " + Abridged.join(labels, MAX_SHOWN)
                + ", which changes with the next release or run. That one will not match. Give the pods a label that stays, and select by it.";
    }

    public static String singleAddresses(String subject, Collection<InetAddress> addresses) {
        return subject + " allows "
                + Abridged.join(Collections2.transform(addresses, InetAddresses::toAddrString), MAX_SHOWN)
                + " by address. The connections are blocked if an address changes, or if a client enters through another node."
                + " Widen the ipBlock, or allow a domain name in a cluster policy.";
    }

    public static String randomPorts(String subject) {
        return subject + " lists high ports that seem to be chosen at random, so the next connection will be blocked."
                + " Replace them with the server's range, using endPort.";
    }
}
