package io.fastdp.agent.cli.install;

import com.google.common.base.Splitter;
import io.fastdp.base.file.AtomicFile;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.docker.DaemonSettings;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes the agent the DNS server of all containers, in Docker's {@code daemon.json}, and undoes that. It never changes a
 * setting that the operator has made. Docker reads the file only when it starts, and the script restarts it.
 *
 * @param out receives notes for the operator
 */
record DockerNameServer(InstallHost host, PrintStream out) {
    static final String SETTINGS = "/etc/docker/daemon.json";

    static final String RECORD = DaemonSettings.WRITTEN_DNS;

    private static final String DNS = "dns";

    /** Returns whether it has changed the file. */
    boolean adopt(String address) {
        try {
            Map<String, Object> settings = read();
            Optional<String> written = host.read(RECORD);
            boolean isOurs = written.isPresent() ? isWritten(settings) : !settings.containsKey(DNS);
            if (!isOurs || written.equals(Optional.of(address)) || !dockerReadsTheFile()) {
                advise(address);
                return false;
            }
            settings.put(DNS, List.of(address));
            AtomicFile.write(host.path(RECORD), address + "\n");
            try {
                write(settings);
            } catch (IOException e) {
                restoreRecord(written);
                throw e;
            }
            return true;
        } catch (IOException e) {
            InstallCheckResult.note(
                            "cannot make the agent Docker's DNS server in " + SETTINGS + ": " + IoReason.of(e),
                            fix(address))
                    .print(out);
            return false;
        }
    }

    /** A record of a setting that was never written would look like the operator's removal of it, and prevent a retry. */
    private void restoreRecord(Optional<String> earlier) throws IOException {
        if (earlier.isPresent()) {
            AtomicFile.write(host.path(RECORD), earlier.get() + "\n");
        } else {
            Files.delete(host.path(RECORD));
        }
    }

    /** Returns whether it has changed the file. */
    boolean release() throws IOException {
        if (!host.exists(RECORD)) {
            return false;
        }
        Map<String, Object> settings = read();
        boolean isOurs = isWritten(settings);
        if (isOurs) {
            settings.remove(DNS);
            write(settings);
        }
        Files.delete(host.path(RECORD));
        return isOurs;
    }

    /** Prints a note unless Docker's settings name only this server. */
    void advise(String address) {
        List<String> servers = servers();
        if (!servers.contains(address)) {
            InstallCheckResult.note(
                            "containers resolve the names of containers on other hosts only if Docker uses the agent for DNS",
                            fix(address) + ", or use 'docker run $(fastdp dns-args)'")
                    .print(out);
        } else if (servers.size() > 1) {
            InstallCheckResult.note(
                            "Docker has other name servers besides the agent; musl (Alpine) queries all at once and misses names",
                            fix(address))
                    .print(out);
        }
    }

    private static String fix(String address) {
        return "write {\"dns\": [\"" + address + "\"]} into " + SETTINGS + " and restart Docker";
    }

    private boolean isWritten(Map<String, Object> settings) {
        return host.read(RECORD)
                .filter(address -> List.of(address).equals(settings.get(DNS)))
                .isPresent();
    }

    /** Docker does not start if a flag and the file both name a DNS server. Another installation, such as a snap, has its own file. */
    private boolean dockerReadsTheFile() {
        return host.programs()
                .output("systemctl", "show", "--property=MainPID", "--value", "docker")
                .flatMap(process -> host.read("/proc/" + process.strip() + "/cmdline"))
                .map(line -> Splitter.on('\0').splitToList(line))
                .filter(words -> words.get(0).endsWith("dockerd"))
                .filter(words -> words.stream().noneMatch(word -> word.matches("--(dns|config-file)(=.*)?")))
                .isPresent();
    }

    private List<String> servers() {
        try {
            return DaemonSettings.read(Files.readAllBytes(host.path(SETTINGS))).dns();
        } catch (IOException e) {
            return List.of(); // Docker uses no servers from a missing or malformed file either.
        }
    }

    private Map<String, Object> read() throws IOException {
        Object document = host.exists(SETTINGS) ? Json.readStrict(Files.readString(host.path(SETTINGS))) : Json.NULL;
        if (Json.NULL.equals(document)) {
            return new LinkedHashMap<>();
        }
        JsonField root = JsonField.root(document);
        if (!root.isObject()) {
            throw new IOException("it is not a JSON object");
        }
        return new LinkedHashMap<>(root.members());
    }

    /** Keeps a symbolic link, and the permissions, because the file can hold the password of a proxy. */
    private void write(Map<String, Object> settings) throws IOException {
        Path given = host.path(SETTINGS);
        boolean exists = Files.exists(given);
        if (settings.isEmpty() && !Files.isSymbolicLink(given)) {
            Files.deleteIfExists(given);
            return;
        }
        Files.createDirectories(given.getParent());
        Path file = exists ? given.toRealPath() : given;
        Path next = AtomicFile.preparePrivate(
                file, (JsonWriter.goIndented(settings) + "\n").getBytes(StandardCharsets.UTF_8));
        Files.setPosixFilePermissions(
                next, exists ? Files.getPosixFilePermissions(file) : PosixFilePermissions.fromString("rw-r--r--"));
        AtomicFile.move(next, file);
    }
}
