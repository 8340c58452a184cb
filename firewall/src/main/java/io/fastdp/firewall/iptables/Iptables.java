package io.fastdp.firewall.iptables;

import io.fastdp.base.process.HostProgram;
import io.fastdp.base.process.HostProgram.Result;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Reads and writes the tables of one iptables flavour, legacy or nft, with {@code iptables-save} and {@code
 * iptables-restore}. All methods block.
 */
public interface Iptables {
    Flavour flavour();

    /** Returns all tables in use, as {@code iptables-save} prints them. */
    String save() throws IOException;

    /**
     * Reads all tables in use.
     *
     * @throws IOException if a table could not be read, so that the agent's rules in it are unknown
     */
    default IptablesTables read() throws IOException {
        return IptablesTables.parse(save());
    }

    /** Returns a counter that grows with each change of any table, or empty if this flavour has none. */
    default OptionalInt generation() throws IOException {
        return OptionalInt.empty();
    }

    /**
     * Applies a plan.
     *
     * @throws IOException as {@link #restore}
     */
    default void change(IptablesPlan plan) throws IOException {
        restore(plan.input());
    }

    /** Like {@link #save}, but with the packet counter of each rule if the implementation supports that. */
    default String saveWithCounters() throws IOException {
        return save();
    }

    /**
     * Feeds input to {@code iptables-restore}. Each table changes atomically, and other rules stay.
     *
     * @throws IOException if a table was rejected, or another program holds the xtables lock
     */
    void restore(String input) throws IOException;

    /** The kernel has two independent sets of tables; a packet must pass both. */
    enum Flavour {
        LEGACY,
        NFT;

        /** Returns the name to display. */
        public String text() {
            return this == LEGACY ? "iptables-legacy" : "iptables-nft";
        }
    }

    /** Returns the host's iptables of this flavour, or empty if its programs or the kernel's support are missing. */
    static Optional<Iptables> open(Flavour flavour, IpVersion family, NetlinkKernel kernel) throws IOException {
        Optional<Iptables> programs = find(flavour, family);
        if (flavour == Flavour.LEGACY || programs.isEmpty()) {
            return programs;
        }
        return IptablesNft.isSupported(kernel)
                ? Optional.of(new IptablesNft(programs.get(), family, kernel))
                : Optional.empty();
    }

    /** Finds the host's programs of this flavour and IP family. */
    static Optional<Iptables> find(Flavour flavour, IpVersion family) throws IOException {
        String name = Iptables.withProgramName(family, "iptables");
        Optional<Iptables> named = pair(Iptables.withProgramName(family, flavour.text()), flavour, family);
        if (named.isPresent()) {
            return named;
        }
        Optional<HostProgram> plain = HostProgram.find(name + "-save");
        boolean fits = plain.isPresent()
                && plain.get().run("", "--version").output().contains("nf_tables") == (flavour == Flavour.NFT);
        return fits ? pair(name, flavour, family) : Optional.empty();
    }

    /** Replaces "iptables" in a text with the name of the program for an IP version. */
    static String withProgramName(IpVersion family, String text) {
        return family == IpVersion.IPV4 ? text : text.replace("iptables", "ip6tables");
    }

    /** Lists the legacy tables in use in the calling thread's network namespace. */
    static List<String> legacyTablesInUse(IpVersion family) throws IOException {
        Path list = Path.of("/proc/thread-self/net", family == IpVersion.IPV4 ? "ip_tables_names" : "ip6_tables_names");
        return Files.exists(list) ? Files.readAllLines(list) : List.of();
    }

    private static Optional<Iptables> pair(String prefix, Flavour flavour, IpVersion family) {
        Optional<HostProgram> save = HostProgram.find(prefix + "-save");
        Optional<HostProgram> restore = HostProgram.find(prefix + "-restore");
        return save.isPresent() && restore.isPresent()
                ? Optional.of(new Programs(flavour, family, save.get(), restore.get()))
                : Optional.empty();
    }

    /** Runs the host's programs. */
    record Programs(Flavour flavour, IpVersion family, HostProgram saver, HostProgram restorer) implements Iptables {
        /** The exit status {@code RESOURCE_PROBLEM}: waiting for the lock timed out. */
        private static final int LOCKED = 4;

        /**
         * How many seconds the programs wait for the lock. The agent then retries, so that it can shut down in between.
         */
        private static final String WAIT = "2";

        @Override
        public String save() throws IOException {
            return list();
        }

        @Override
        public IptablesTables read() throws IOException {
            if (flavour == Flavour.NFT) {
                return Iptables.super.read();
            }
            List<String> inUse = legacyTablesInUse(family);
            if (inUse.isEmpty()) {
                return IptablesTables.parse("");
            }
            String text = save();
            for (String table : inUse) {
                int begin = ("\n" + text).indexOf("\n*" + table + "\n");
                if (begin < 0 || !text.substring(begin).contains("\nCOMMIT\n")) {
                    throw new IOException(flavour.text() + "-save printed only part of table " + table
                            + ", so its rules are unknown");
                }
            }
            return IptablesTables.parse(text);
        }

        @Override
        public String saveWithCounters() throws IOException {
            return list("-c");
        }

        private String list(String... options) throws IOException {
            Result ended = saver.run("", options);
            if (ended.status() != 0) {
                throw new IOException(flavour.text() + "-save: " + ended.errorMessage());
            }
            return ended.output();
        }

        @Override
        public void restore(String input) throws IOException {
            Result ended = restorer.run(input, "--noflush", "-w", WAIT);
            if (ended.status() == LOCKED && ended.errors().contains("lock")) {
                throw new IOException("another program holds the xtables lock (/run/xtables.lock); waiting for it");
            }
            if (ended.status() != 0) {
                throw new IOException(flavour.text() + "-restore: " + ended.errorMessage());
            }
        }
    }
}
