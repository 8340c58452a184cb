package io.fastdp.firewall.iptables;

import com.google.common.collect.Sets;
import io.fastdp.base.process.HostProgram;
import io.fastdp.base.process.HostProgram.Result;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.ipam.address.Cidr;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the ipsets that iptables rules refer to. One is the agent's set of the container address ranges that this
 * node owns, for {@code --no-masq-local}. The others are the sets of Weave Net's network policy controller. All methods
 * block.
 */
public interface IpSet {
    /** Creates the agent's set if necessary, and replaces its members. */
    void converge(Collection<Cidr> wanted) throws IOException;

    /** Returns the members of the agent's set, or empty if it does not exist. */
    Optional<Set<Cidr>> read() throws IOException;

    /** Removes the agent's set, and returns whether it existed. No rule may refer to it. */
    boolean remove() throws IOException;

    /** Returns the names of the policy controller's sets. */
    List<String> policySets() throws IOException;

    /** Removes these sets, which may contain each other. No rule may refer to them. */
    void remove(List<String> names) throws IOException;

    /** Returns an implementation that runs {@code ipset}, if that is installed. */
    static Optional<IpSet> find() {
        return HostProgram.find("ipset").map(Program::new);
    }

    /** Runs the {@code ipset} program. */
    record Program(HostProgram ipset) implements IpSet {
        private static final Logger LOG = LoggerFactory.getLogger(IpSet.class);
        /** The name prefix of the policy controller's sets. The agent's set does not have it. */
        private static final String POLICY = "weave-";

        @Override
        public void converge(Collection<Cidr> wanted) throws IOException {
            Optional<Set<Cidr>> before = read();
            Set<Cidr> networks = new HashSet<>(wanted);
            StringBuilder input = new StringBuilder();
            if (before.isEmpty()) {
                input.append("create " + HostRules.OWNED + " hash:net family inet\n");
            }
            Set<Cidr> there = before.orElse(Set.of());
            for (Cidr network : Sets.difference(networks, there)) {
                LOG.info("adding entry {} to {} of 0", network, HostRules.OWNED);
                input.append("add " + HostRules.OWNED + " " + network + "\n");
            }
            for (Cidr network : Sets.difference(there, networks)) {
                LOG.info("deleting entry {} from {} of 0", network, HostRules.OWNED);
                input.append("del " + HostRules.OWNED + " " + network + "\n");
            }
            if (!input.isEmpty()) {
                requireSuccess(ipset.run(input.toString(), "restore", "-exist"));
            }
        }

        @Override
        public Optional<Set<Cidr>> read() throws IOException {
            Result ended = ipset.run("", "save", HostRules.OWNED);
            if (ended.status() != 0 && ended.errors().contains("does not exist")) {
                return Optional.empty();
            }
            requireSuccess(ended);
            if (ended.output().lines().noneMatch(line -> line.startsWith("create " + HostRules.OWNED + " "))) {
                throw new IOException("ipset does not show the set " + HostRules.OWNED);
            }
            String member = "add " + HostRules.OWNED + " ";
            Set<Cidr> networks = new HashSet<>();
            ended.output().lines().filter(line -> line.startsWith(member)).forEach(line -> {
                String network = line.substring(member.length()).split(" ", -1)[0];
                networks.add(Cidr.parse(network.contains("/") ? network : network + "/32"));
            });
            return Optional.of(networks);
        }

        @Override
        public boolean remove() throws IOException {
            if (read().isEmpty()) {
                return false;
            }
            requireSuccess(ipset.run("", "destroy", HostRules.OWNED));
            return true;
        }

        @Override
        public List<String> policySets() throws IOException {
            Result listed = ipset.run("", "list", "-name");
            requireSuccess(listed);
            return listed.output()
                    .lines()
                    .filter(name -> name.startsWith(POLICY))
                    .toList();
        }

        @Override
        public void remove(List<String> names) throws IOException {
            StringBuilder input = new StringBuilder();
            // A set that is a member of another one cannot be destroyed until that one is flushed.
            names.forEach(name -> input.append("flush ").append(name).append('\n'));
            names.forEach(name -> input.append("destroy ").append(name).append('\n'));
            requireSuccess(ipset.run(input.toString(), "restore"));
        }

        private static void requireSuccess(Result ended) throws IOException {
            if (ended.status() != 0) {
                throw new IOException("ipset: " + ended.errorMessage());
            }
        }
    }
}
