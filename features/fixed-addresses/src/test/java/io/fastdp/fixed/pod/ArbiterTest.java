package io.fastdp.fixed.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.gossip.AddressUse;
import io.fastdp.fixed.gossip.Holder;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArbiterTest {
    private final SimulatedPodApi api = new SimulatedPodApi();
    private final List<Holder> announced = new ArrayList<>();

    /** Each call uses a new arbiter, as after a restart. */
    private String claim(PodRef pod, String addresses) throws IOException {
        return new Arbiter(api, () -> announced)
                .claim(new AddressRequest(pod, "eth0", AddressList.ofPod(addresses), Optional.empty()))
                .address()
                .getHostAddress();
    }

    @Test
    void addressIsFreeOnceItsPodIsGoneEvenIfItsNodeStillAnnouncesIt() throws IOException {
        PodRef first = api.create("db-0");
        claim(first, "10.47.0.10");
        announced.add(new Holder(AddressUse.of(Cidr.parseAddress("10.47.0.10"), first), "node01", false));

        assertThatThrownBy(() -> claim(api.create("other"), "10.47.0.10"))
                .hasMessage("waiting for a fixed address: 10.47.0.10 is held by pod shop/db-0");
        assertThat(claim(api.create("db-0"), "10.47.0.10")).isEqualTo("10.47.0.10");
    }

    @Test
    void grantNamesTheRecordedAndTheAnnouncedEarlierHolders() throws IOException {
        PodRef stale = api.create("db-0");
        announced.add(new Holder(AddressUse.of(Cidr.parseAddress(claim(stale, "10.47.0.10")), stale), "node01", true));
        PodRef recorded = api.create("db-0");
        claim(recorded, "10.47.0.10");
        AddressRequest request =
                new AddressRequest(api.create("db-0"), "eth0", AddressList.ofPod("10.47.0.10"), Optional.empty());
        Arbiter arbiter = new Arbiter(api, () -> announced);

        assertThat(arbiter.claim(request).replaced()).containsOnly(stale, recorded);
        assertThat(arbiter.claim(request).replaced()).containsOnly(stale);
    }

    @Test
    void podKeepsItsEntryOfAListWhenAnEarlierOneBecomesFree() throws IOException {
        claim(api.create("one"), "10.47.0.10-19");
        PodRef pod = api.create("two");
        assertThat(claim(pod, "10.47.0.10-19")).isEqualTo("10.47.0.11");

        api.pods.remove("one");

        assertThat(claim(pod, "10.47.0.10-19")).isEqualTo("10.47.0.11");
    }

    @Test
    void explicitClaimKeepsPodsAwayAlsoWhileItsNodeIsUnreachable() throws IOException {
        announced.add(
                new Holder(new AddressUse(Cidr.parseAddress("10.47.0.10"), "vm1", Optional.empty()), "node02", false));

        assertThatThrownBy(() -> claim(api.create("db"), "10.47.0.10"))
                .hasMessageEndingWith("held by vm1 on node node02");
        assertThat(claim(api.create("db"), "10.47.0.10-11")).isEqualTo("10.47.0.11");
    }

    @Test
    void announcementsProtectRunningPodsAfterTheTableIsDeleted() throws IOException {
        PodRef first = api.create("db");
        announced.add(new Holder(AddressUse.of(Cidr.parseAddress(claim(first, "10.47.0.10")), first), "node01", true));

        api.deleteTable();

        assertThatThrownBy(() -> claim(api.create("other"), "10.47.0.10"))
                .hasMessageEndingWith("held by pod shop/db on node node01");
    }

    /** An agent that has started after the node's death has no announcement from it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void podsOfADeadNodeDoNotHideFreeAddresses(boolean areAnnounced) throws IOException {
        for (int number = 0; number < 100; number++) {
            PodRef pod = api.create("old" + number);
            Inet4Address address = Cidr.parseAddress(claim(pod, "10.47.0.1-101"));
            if (areAnnounced) {
                announced.add(new Holder(AddressUse.of(address, pod), "node02", false));
            }
        }

        assertThat(claim(api.create("new"), "10.47.0.1-101")).isEqualTo("10.47.0.101");
    }

    @Test
    void addressOfAnAbsentReplicaIsTakenLast() throws IOException {
        claim(api.create("db-0"), "10.47.0.1");
        claim(api.create("licence-5d4f8b7c9-x2x7k"), "10.47.0.2");
        claim(api.create("web-6b7f9c8d5-q9z4m"), "10.47.0.4");
        api.pods.clear();

        List<String> taken = new ArrayList<>();
        for (String suffix : List.of("bbbbb", "ccccc", "ddddd", "fffff")) {
            taken.add(claim(api.create("web-7c8d9f5b4-" + suffix), "10.47.0.1-4"));
        }

        assertThat(taken).containsExactly("10.47.0.4", "10.47.0.3", "10.47.0.2", "10.47.0.1");
    }

    @Test
    void largeRangeCostsFewRequests() throws IOException {
        for (int number = 0; number < 200; number++) {
            PodRef pod = api.create("web" + number);
            announced.add(new Holder(
                    AddressUse.of(Cidr.parseAddress(claim(pod, "10.47.0.1-10.47.255.254")), pod), "node01", true));
        }
        AtomicInteger hooks = new AtomicInteger();
        api.hook = hooks::incrementAndGet;

        assertThat(claim(api.create("last"), "10.47.0.1-10.47.255.254")).isEqualTo("10.47.0.201");
        assertThat(hooks.get() / 2).as("requests").isEqualTo(2);
    }

    /**
     * Other nodes' claims and the deletions of pods happen between any two steps of a claim. Requests and responses are lost,
     * and no announcement arrives, as between partitioned nodes.
     */
    @Test
    @Tag("slow")
    void noTwoExistingPodsEverHoldOneAddress() {
        int granted = 0;
        for (long seed = 0; seed < 300; seed++) {
            granted += new Race(seed).run();
        }
        assertThat(granted).as("claims that succeeded").isGreaterThan(5000);
    }

    private static final class Race {
        private static final List<String> WISHES =
                List.of("10.47.0.1", "10.47.0.2", "10.47.0.1-3", "10.47.0.3 10.47.0.1");

        private final long seed;
        private final Random random;
        private final SimulatedPodApi api = new SimulatedPodApi();
        private final Map<PodRef, Set<Inet4Address>> held = new HashMap<>();
        private int depth;
        private int granted;

        Race(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
            api.hook = () -> {
                if (depth < 4 && random.nextInt(4) == 0) {
                    step();
                }
                if (random.nextInt(20) == 0) {
                    throw new IOException("lost");
                }
            };
        }

        int run() {
            for (int round = 0; round < 100; round++) {
                step();
            }
            return granted;
        }

        private void step() {
            int number = random.nextInt(6);
            String name = "pod" + number;
            if (random.nextInt(4) == 0) {
                api.pods.remove(name);
                return;
            }
            PodRef pod = api.pods.containsKey(name) && random.nextBoolean() ? api.pods.get(name) : api.create(name);
            AddressRequest request = new AddressRequest(
                    pod, "eth0", AddressList.ofPod(WISHES.get(number % WISHES.size())), Optional.empty());
            depth++;
            try {
                Inet4Address address = new Arbiter(api, List::of).claim(request).address();
                held.computeIfAbsent(pod, any -> new HashSet<>()).add(address);
                granted++;
            } catch (IOException e) {
                return; // the kubelet tries again
            } finally {
                depth--;
            }
            assertThat(api.pods.values().stream().flatMap(each -> held.getOrDefault(each, Set.of()).stream()))
                    .as("addresses of existing pods, seed %d", seed)
                    .doesNotHaveDuplicates();
        }
    }

    private Grant launch(String name, String instance, String addresses) throws IOException {
        PodRef pod = api.create(name);
        api.guests.put(pod, new PodApi.Guest(instance, name.startsWith("target")));
        return new Arbiter(api, () -> announced)
                .claim(new AddressRequest(pod, "eth0", AddressList.ofPod(addresses), Optional.of(api.guests.get(pod))));
    }

    @Test
    void targetSharesTheAddressOfItsGuestAlthoughItsListHasFreeOnes() throws IOException {
        launch("other", "vm-0", "10.47.0.10-19");
        Grant source = launch("source", "vm-1", "10.47.0.10-19");

        Grant target = launch("target", "vm-1", "10.47.0.10-19");

        assertThat(source.isShared()).isFalse();
        assertThat(target).isEqualTo(new Grant(source.address(), target.pod(), Set.of(), true));
        assertThatThrownBy(() -> launch("target-2", "vm-1", "10.47.0.10-19"))
                .hasMessageContaining("two other launcher pods");
    }

    @ParameterizedTest
    @CsvSource({"source, target", "target, source"})
    void eitherLauncherKeepsTheAddressAloneWithoutGossip(String ended, String left) throws IOException {
        launch("source", "vm-1", "10.47.0.10");
        launch("target", "vm-1", "10.47.0.10");
        PodRef gone = api.pods.remove(ended);

        assertThatThrownBy(() -> claim(api.create("db"), "10.47.0.10")).hasMessageEndingWith("pod shop/" + left);
        assertThatThrownBy(() -> launch("target-2", "vm-2", "10.47.0.10")).hasMessageEndingWith("pod shop/" + left);
        assertThat(launch("target-3", "vm-1", "10.47.0.10").replaced()).containsOnly(gone);
    }

    @Test
    void launcherInAnotherNamespaceIsARival() throws IOException {
        launch("source", "vm-1", "10.47.0.10");
        var forged = new AddressRequest(
                new PodRef("other", "target", "uid"),
                "eth0",
                AddressList.ofPod("10.47.0.10"),
                Optional.of(new PodApi.Guest("vm-1", true)));

        assertThatThrownBy(() -> new Arbiter(api, List::of).claim(forged)).hasMessageEndingWith("pod shop/source");
    }
}
