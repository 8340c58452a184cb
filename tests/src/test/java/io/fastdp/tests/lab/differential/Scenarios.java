package io.fastdp.tests.lab.differential;

import static io.fastdp.tests.lab.differential.Stage.AFTER_CHANGE;
import static io.fastdp.tests.lab.differential.Stage.AFTER_IDLING;
import static io.fastdp.tests.lab.differential.Stage.AFTER_RESTART;
import static io.fastdp.tests.lab.differential.Stage.START;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.differential.PosixSocket.Option;
import io.fastdp.tests.lab.differential.Scenario.Script;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** The traffic of the differential test. */
final class Scenarios {
    /** The only scenario in which conntrack's entries may differ. */
    static final String TIMEOUT = "a connection times out";

    private static final int SYN = 2;
    private static final int RST = 4;

    private final List<Scenario> all = new ArrayList<>();

    /** Something that either end of an open connection may do. */
    private interface Action {
        void play(Conversation talk, PosixSocket one, PosixSocket other) throws IOException;
    }

    private Scenarios() {}

    static List<Scenario> all() {
        Scenarios scenarios = new Scenarios();
        scenarios.addOpenings();
        scenarios.addIdleConnections();
        scenarios.addEndings();
        scenarios.addQuickCloses();
        scenarios.addLossyCloses();
        scenarios.addFailures();
        scenarios.addDatagrams();
        return scenarios.all;
    }

    private void addOpenings() {
        idlesAfter("a handshake without data", Conversation::connectSilently);
        idlesAfter("TCP Fast Open", Conversation::connectWithDataInTheSyn);
        idlesAfter("a simultaneous open", Conversation::connectSimultaneously);
        idlesAfter("a lost SYN", talk -> {
            talk.filterAtServer("input", "tcp flags syn limit rate 1/hour burst 1 packets drop");
            talk.connect();
        });
        idlesAfter("a lost end of the handshake", talk -> {
            talk.filterAtServer("input", "tcp flags == ack limit rate 1/hour burst 1 packets drop");
            talk.connect();
        });
        idlesAfter("a refused attempt", talk -> {
            talk.connectToClosedPort();
            talk.connect();
        });
        idlesAfter("ports that are reused at once", talk -> {
            talk.connect();
            reset(talk, talk.client, talk.server);
            talk.connect();
            close(talk, talk.server, talk.client);
            talk.connect();
        });
    }

    private void addIdleConnections() {
        BiConsumer<String, Script> idles = (name, script) -> idlesAfter(name, talk -> {
            talk.connect();
            script.play(talk);
        });
        byEitherEnd(
                idles,
                "a large transfer",
                (talk, one, other) -> talk.transfer(one, other, talk.between(100_000, 400_000)));
        byEitherEnd(
                idles,
                "keepalives",
                (talk, one, other) -> one.set(Option.TCP_KEEPIDLE, 5).set(Option.SO_KEEPALIVE, 1));
        byEitherEnd(
                idles,
                "a reset beyond the window",
                (talk, one, other) -> talk.sendStray(one, RST, talk.between(1 << 24, 1 << 30)));
        byEitherEnd(idles, "an outdated reset", (talk, one, other) -> talk.sendStray(one, RST, -talk.between(1, 1000)));
        idles.accept("a duplicate SYN", talk -> talk.sendStray(talk.client, SYN, -talk.between(1000, 5000)));
        byEitherEnd(
                (name, script) -> all.add(new Scenario(name, START, talk -> {
                    talk.connectSilently();
                    script.play(talk);
                })),
                "a half-closed connection",
                (talk, one, other) -> {
                    // Conntrack sees a large first segment, and misses its acknowledgement.
                    talk.transfer(one, other, 100);
                    talk.transfer(one, other, talk.between(1000, 50_000));
                    talk.greet();
                    one.shutdownOutput();
                    talk.readToEnd(other);
                    talk.await(AFTER_IDLING);
                    talk.transfer(other, one, talk.between(1000, 50_000));
                    other.close();
                    talk.readToEnd(one);
                });
    }

    private void addEndings() {
        endsBy("a close", Scenarios::close);
        endsBy("a reset", Scenarios::reset);
        endsBy("a close with unread data", (talk, one, other) -> {
            other.send(talk.bytes(100));
            talk.read(one, 1);
            one.close();
            talk.readToEnd(other);
        });
        endsBy("a reset right after data", (talk, one, other) -> {
            one.send(talk.bytes(talk.between(1, 200)));
            reset(talk, one, other);
        });
        endsBy("a reset while receiving", (talk, one, other) -> {
            other.offer(talk.bytes(400_000));
            talk.read(one, 10_000);
            reset(talk, one, other);
        });
        endsBy("a reset while sending", (talk, one, other) -> {
            one.offer(talk.bytes(400_000));
            talk.read(other, 10_000);
            reset(talk, one, other);
        });
        endsBy("a reset after a FIN", (talk, one, other) -> {
            one.shutdownOutput();
            talk.readToEnd(other);
            talk.transfer(other, one, 5000);
            reset(talk, other, one);
        });
        // Even on the ordinary path, this reset leaves conntrack with its short timeout, so the connection does not
        // idle.
        endsBy("a close after a reset within the window", (talk, one, other) -> {
            talk.sendStray(one, RST, talk.between(1, 1000));
            talk.await(AFTER_RESTART);
            talk.greet();
            close(talk, one, other);
        });
        endsBy("a crash", (talk, one, other) -> {
            one.vanish();
            other.set(Option.TCP_KEEPIDLE, 1).set(Option.SO_KEEPALIVE, 1);
            talk.readToEnd(other);
        });
        endsBy("a reset after the agents' restart", (talk, one, other) -> {
            talk.await(AFTER_RESTART);
            reset(talk, one, other);
        });
    }

    /** These closes follow the last data so soon that the cache carries them. */
    private void addQuickCloses() {
        byEitherEnd(
                (name, script) -> all.add(new Scenario(name, AFTER_IDLING, talk -> {
                    for (int i = 0; i < 4; i++) {
                        talk.connectSilently();
                        talk.greetOnce();
                        script.play(talk);
                    }
                    talk.recordOpenings();
                    talk.reconnectAfterChange();
                })),
                "connections of one request between the same ports",
                Scenarios::close);
        endsBy("a FIN behind unsent data", (talk, one, other) -> {
            one.offer(talk.bytes(400_000));
            close(talk, one, other);
        });
        endsBy("a reply after a FIN", (talk, one, other) -> {
            one.shutdownOutput();
            talk.readToEnd(other);
            for (int i = 0; i < 3; i++) {
                talk.transfer(other, one, talk.between(1, 200));
            }
            other.shutdownOutput();
            talk.readToEnd(one);
            talk.awaitClosed(other);
        });
        endsBy("a reset right after the sender's own FIN", (talk, one, other) -> {
            one.shutdownOutput();
            talk.readToEnd(other);
            one.abort();
            talk.awaitClosed(other);
        });
        endsBy("data for a closed socket", (talk, one, other) -> {
            one.close();
            talk.readToEnd(other);
            other.send(talk.bytes(100));
            talk.awaitClosed(other);
        });
    }

    private void addLossyCloses() {
        String firstFin = "tcp flags fin limit rate 1/hour burst 1 packets drop";
        endsBy("a lost FIN", (talk, one, other) -> {
            talk.filterAtServer("input", firstFin);
            talk.greet();
            close(talk, one, other);
            talk.removeFilter();
        });
        endsAfter("a simultaneous close", talk -> {
            talk.filterAtServer("input", firstFin);
            talk.greet();
            talk.client.shutdownOutput();
            talk.server.shutdownOutput();
            talk.readToEnd(talk.client);
            talk.readToEnd(talk.server);
            talk.awaitClosed(talk.server);
            talk.removeFilter();
        });
        // The pauses between the retransmitted FINs grow beyond the lifetime of a reset connection's entry.
        endsAfter("lost acknowledgements of the last FIN", talk -> {
            talk.filterAtServer(
                    "input", "tcp flags fin ct mark set 1 accept; tcp dport %d ct mark 1 drop".formatted(talk.port()));
            talk.greet();
            talk.client.shutdownOutput();
            talk.readToEnd(talk.server);
            talk.server.shutdownOutput();
            talk.readToEnd(talk.client);
            Await.pause(Duration.ofSeconds(2));
            talk.removeFilter();
            talk.awaitClosed(talk.server);
        });
    }

    private void addFailures() {
        all.add(new Scenario(TIMEOUT, START, talk -> {
            talk.connect();
            talk.filterAtServer("input", "drop");
            talk.server.vanish();
            talk.client.set(Option.TCP_USER_TIMEOUT, 500).send(talk.bytes(100));
            talk.readToEnd(talk.client);
            talk.removeFilter();
            talk.reconnectAfterChange();
        }));
        all.add(new Scenario("an ICMP error for TCP", AFTER_RESTART, talk -> {
            talk.connect();
            talk.filterAtServer("input", "reject with icmpx type admin-prohibited");
            talk.client.send(talk.bytes(100));
            talk.readSoftError();
            talk.removeFilter();
            talk.read(talk.server, 100);
        }));
    }

    private void addDatagrams() {
        BiConsumer<String, Script> udp = (name, script) -> all.add(new Scenario(name, AFTER_RESTART, talk -> {
            talk.connectUdp();
            script.play(talk);
        }));
        byEitherEnd(udp, "single datagrams", (talk, one, other) -> sendDatagrams(talk, one, other, 0, 1200));
        byEitherEnd(udp, "fragmented datagrams", (talk, one, other) -> sendDatagrams(talk, one, other, 1300, 20_000));
        byEitherEnd(udp, "batched datagrams", (talk, one, other) -> {
            int size = talk.between(600, 1200);
            one.set(Option.UDP_SEGMENT, size);
            for (int batch = 0; batch < 5; batch++) {
                int count = talk.between(2, 10);
                one.send(talk.bytes(count * size - talk.between(0, 100)));
                talk.readDatagrams(other, count);
            }
        });
        byEitherEnd(udp, "a closed UDP port", (talk, one, other) -> {
            one.close();
            other.send(talk.bytes(100));
            talk.readToEnd(other);
        });
        udp.accept("datagrams across the change", talk -> {
            talk.await(AFTER_CHANGE);
            talk.greet();
        });
    }

    private static void byEitherEnd(BiConsumer<String, Script> add, String name, Action action) {
        add.accept(name + " (client)", talk -> action.play(talk, talk.client, talk.server));
        add.accept(name + " (server)", talk -> action.play(talk, talk.server, talk.client));
    }

    /** The connection must survive a long silence, the restart and the change. */
    private void idlesAfter(String name, Script opening) {
        all.add(new Scenario(name, START, talk -> {
            opening.play(talk);
            for (Stage stage : List.of(AFTER_IDLING, AFTER_CHANGE)) {
                talk.await(stage);
                talk.transfer(talk.server, talk.client, talk.between(1, 200));
                talk.greet();
            }
        }));
    }

    /** The next connection between the same ports must inherit nothing. */
    private void endsBy(String ending, Action action) {
        byEitherEnd(this::endsAfter, ending, action);
    }

    private void endsAfter(String name, Script ending) {
        all.add(new Scenario(name, AFTER_IDLING, talk -> {
            talk.connect();
            ending.play(talk);
            talk.reconnectAfterChange();
        }));
    }

    private static void close(Conversation talk, PosixSocket first, PosixSocket second) throws IOException {
        first.shutdownOutput();
        talk.readToEnd(second);
        second.shutdownOutput();
        talk.readToEnd(first);
        talk.awaitClosed(second);
        talk.close();
    }

    private static void reset(Conversation talk, PosixSocket one, PosixSocket other) throws IOException {
        one.abort();
        talk.readToEnd(other);
        other.close();
    }

    private static void sendDatagrams(Conversation talk, PosixSocket from, PosixSocket to, int least, int most)
            throws IOException {
        for (int burst = 0; burst < 4; burst++) {
            int count = talk.between(1, 3);
            for (int i = 0; i < count; i++) {
                from.send(talk.bytes(talk.between(least, most)));
            }
            talk.readDatagrams(to, count);
        }
    }
}
