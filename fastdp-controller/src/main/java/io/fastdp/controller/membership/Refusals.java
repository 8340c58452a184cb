package io.fastdp.controller.membership;

import com.google.common.net.InetAddresses;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The addresses whose connections were refused recently, for the status pages and the log. Not thread-safe. */
final class Refusals {
    /** An agent dials again within nine minutes. */
    static final Duration MEMORY = Duration.ofMinutes(10);

    static final int MAX_ADDRESSES = 64;
    private static final int SHOWN = 3;
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(1);
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    /** An agent keeps trying, so it outranks the port scanners that try once. */
    private static final Comparator<Refusal> RELEVANCE =
            Comparator.comparing(Refusal::isRepeated).thenComparing(Refusal::last);

    private final Map<InetAddress, Refusal> byAddress = new HashMap<>();
    private Duration nextLog = Duration.ZERO;

    private record Refusal(InetAddress address, Duration last, boolean isRepeated, boolean isLogged) {
        boolean hasExpired(Duration now) {
            return now.minus(last).compareTo(MEMORY) >= 0;
        }

        String text() {
            String host = InetAddresses.toAddrString(address);
            return "refused a connection from " + host + ", which is not a known address; `fastdp connect " + host
                    + "` on this node admits it";
        }
    }

    /** The first refusal of an address is not logged, because a new member can dial before the gossip about it arrives. */
    void record(InetAddress address, Duration now) {
        byAddress.values().removeIf(each -> each.hasExpired(now));
        Refusal before = byAddress.remove(address);
        if (byAddress.size() >= MAX_ADDRESSES) {
            byAddress.values().stream().min(RELEVANCE).ifPresent(least -> byAddress.remove(least.address()));
        }
        boolean wasLogged = before != null && before.isLogged();
        boolean logs = before != null && !wasLogged && now.compareTo(nextLog) >= 0;
        Refusal refusal = new Refusal(address, now, before != null, wasLogged || logs);
        byAddress.put(address, refusal);
        if (logs) {
            nextLog = now.plus(LOG_INTERVAL);
            LOG.warn("Admission: {}", refusal.text());
        }
    }

    List<Problem> problems(Predicate<InetAddress> isAdmitted, Duration now) {
        byAddress.values().removeIf(each -> isAdmitted.test(each.address()) || each.hasExpired(now));
        List<Problem> problems = new ArrayList<>();
        byAddress.values().stream()
                .sorted(RELEVANCE.reversed())
                .limit(SHOWN)
                .forEach(each -> problems.add(new Problem(ProblemCode.ADDRESS_NOT_ADMITTED, each.text())
                        .about(each.address().getHostAddress())));
        if (byAddress.size() > SHOWN) {
            problems.add(new Problem(
                    ProblemCode.ADDRESS_NOT_ADMITTED,
                    "refused connections from more addresses, which the log names if they try again"));
        }
        return problems;
    }
}
