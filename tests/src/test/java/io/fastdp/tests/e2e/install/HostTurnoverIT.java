package io.fastdp.tests.e2e.install;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.base.json.Json;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.host.SystemdHost;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Hosts with the package are added, renumbered, retired, reinstalled and lost, until none of the first three is left. Each change
 * takes commands on one host only.
 */
@AnyConfiguration
@Thorough
@Needs({Need.SYSTEMD_ROOT, Need.PACKAGE})
class HostTurnoverIT {
    private static final String BOOTSTRAP = "/opt/fastdp/bootstrap-node ";

    private final Map<Integer, SystemdHost> hosts = new TreeMap<>();
    private final Map<Integer, String> addresses = new HashMap<>();

    @AfterEach
    void destroyHosts() {
        hosts.values().forEach(SystemdHost::close);
    }

    @Test
    void networkOutlivesAllOfItsFirstHosts() {
        install(1).shell(BOOTSTRAP + "--new");
        join(2, 1);
        join(3, 1);
        join(4, 3);
        join(5, 4);
        assertNetwork();

        renumber(2, "192.0.2.42");
        assertNetwork();

        hosts.get(1).shell("dpkg --purge fastdp");
        hosts.remove(1).close();
        assertNetwork();
        reboot(2); // Its only peer has left, and it returns to its first address.
        assertNetwork();

        reinstall(3, 5);
        assertNetwork();

        hosts.remove(2).close();
        assertNetwork("host2 192.0.2.12 ABSENT");
        reboot(4); // The hosts through which it has joined are gone.
        assertNetwork("host2 192.0.2.12 ABSENT");
        hosts.get(3).shell("fastdp rmpeer --gone host2");
        assertNetwork();

        List.copyOf(hosts.keySet()).forEach(this::reboot);
        assertNetwork();
    }

    private SystemdHost install(int number) {
        SystemdHost host = SystemdHost.create(number);
        hosts.put(number, host);
        addresses.put(number, host.address());
        host.connect();
        host.installPackage();
        return host;
    }

    private void join(int number, int member) {
        SystemdHost host = install(number);
        hosts.get(member).invite("", host);
        host.shell(BOOTSTRAP + "--join /root/invitation");
    }

    private void renumber(int number, String address) {
        hosts.get(number)
                .shell(
                        "ip address flush dev eth0 scope global; ip address add %s/24 dev eth0; ip route replace default via 192.0.2.1"
                                .formatted(address));
        addresses.put(number, address);
    }

    private void reboot(int number) {
        SystemdHost host = hosts.get(number);
        host.reboot();
        host.connect();
        addresses.put(number, host.address());
    }

    /** The new system has the name and the address of the old one, but another machine id. */
    private void reinstall(int number, int member) {
        String former = hosts.get(number).shell("fastdp report -f {{.Router.Name}}");
        hosts.remove(number).close();
        join(number, member);
        assertNetwork("host%d %s ABSENT".formatted(number, addresses.get(number)));

        CommandResult guess = hosts.get(member).attempt("fastdp rmpeer --gone host" + number);
        assertThat(guess.status()).as(guess::toString).isOne();
        assertThat(guess.errors()).contains(former);
        hosts.get(member).shell("fastdp rmpeer --gone " + former);
    }

    /** Every host lists the same members, and reaches each running one through the container network. */
    private void assertNetwork(String... absent) {
        List<String> expected = Stream.concat(
                        Stream.of(absent),
                        hosts.keySet().stream().map(each -> "host%d %s UP".formatted(each, addresses.get(each))))
                .sorted()
                .toList();
        List<String> exposed = new ArrayList<>();
        hosts.forEach((number, host) -> {
            Await.until(
                    expected + " on host" + number,
                    Lab.COMMAND_LIMIT.multipliedBy(2),
                    () -> host.attempt("fastdp nodes || fastdp status connections")
                            .toString(),
                    () -> members(host).equals(expected));
            exposed.add(host.shell("fastdp expose"));
        });
        for (SystemdHost host : hosts.values()) {
            host.await("for to in %s; do busybox ping -c 1 -W 2 $to; done".formatted(String.join(" ", exposed)));
            if (absent.length == 0 && Environment.encryptedOverlay().equals("fastdp")) {
                host.await("fastdp nodes");
            }
        }
    }

    private static List<String> members(SystemdHost host) {
        try {
            return Json.read(host.attempt("fastdp nodes --json").output().getBytes(UTF_8), NodeTable.class)
                    .nodes()
                    .stream()
                    .map(row -> row.name() + " " + row.address().orElse("-") + " " + row.state())
                    .sorted()
                    .toList();
        } catch (IOException e) {
            return List.of(); // The agent is still starting.
        }
    }
}
