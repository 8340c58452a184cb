package io.fastdp.diagnostics.doctor.reading;

import io.fastdp.base.process.HostProgram;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Service;
import io.fastdp.diagnostics.host.ServiceJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the state of the agent's systemd service, which {@code bootstrap-node} or the package installs. */
public final class ServiceReader {
    /** Exists if the host runs systemd. */
    private static final Path SYSTEMD = Path.of("/run/systemd/system");

    private static final Path UPTIME = Path.of("/proc/uptime");

    private ServiceReader() {}

    /** Returns empty if there is no such service, or no systemd. */
    public static Optional<Service> read(DoctorFileReader files) throws IOException {
        Optional<HostProgram> systemctl = HostProgram.find("systemctl");
        if (systemctl.isEmpty()) {
            return Optional.empty();
        }
        String properties = "LoadState,ActiveState,SubState,NRestarts,StateChangeTimestampMonotonic";
        HostProgram.Result shown = systemctl.get().run("", "show", "fastdp", "-p", properties);
        if (shown.status() != 0 && Files.isDirectory(SYSTEMD)) {
            throw new IOException("systemctl: " + shown.errorMessage());
        }
        Map<String, String> values = values(shown.output());
        if (!values.getOrDefault("LoadState", "").equals("loaded")) {
            return Optional.empty();
        }
        return Optional.of(new Service(
                values.getOrDefault("ActiveState", ""),
                values.getOrDefault("SubState", ""),
                (int) number(values.getOrDefault("NRestarts", "")),
                since(number(values.getOrDefault("StateChangeTimestampMonotonic", ""))),
                ServiceJournal.lastFatalError(),
                files.flags()));
    }

    private static Map<String, String> values(String output) {
        Map<String, String> values = new HashMap<>();
        output.lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0], pair[1]));
        return values;
    }

    private static long number(String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    private static Optional<Instant> since(long microsecondsAfterBoot) throws IOException {
        if (microsecondsAfterBoot == 0) {
            return Optional.empty();
        }
        double up = Double.parseDouble(Files.readString(UPTIME).split(" ", 2)[0]);
        return Optional.of(Instant.now().minusMillis(Math.round(up * 1000) - microsecondsAfterBoot / 1000));
    }
}
