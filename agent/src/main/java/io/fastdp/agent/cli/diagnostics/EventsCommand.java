package io.fastdp.agent.cli.diagnostics;

import io.fastdp.agent.cli.client.DbPrefixLocator;
import io.fastdp.base.file.IoReason;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.base.log.LogLevel;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.log.LogOutput;
import io.fastdp.diagnostics.events.EventFile;
import io.fastdp.diagnostics.events.LivenessRecord;
import io.fastdp.diagnostics.events.RecordedEvent;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.ResponseTimeout;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * {@code fastdp events}: prints the events that the agent has recorded in its event file. The command reads the file
 * directly, so it works whether or not the agent is running. Confined to one thread.
 */
public final class EventsCommand {
    private static final int BUFFER_CHARS = 32 * 1024;
    private static final long POLL_MILLIS = 500;
    private static final Duration LIVENESS_TIMEOUT = Duration.ofSeconds(30);

    private final DbPrefixLocator files;
    private final Console console;
    private final StringBuilder buffer = new StringBuilder();

    public EventsCommand(AgentClient agent, Console console) {
        this.files = new DbPrefixLocator(agent);
        this.console = console;
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments options = Command.EVENTS.parse(arguments).requireWords(0, 0);
        Optional<Duration> since = ResponseTimeout.parseDuration(Option.SINCE, options.option(Option.SINCE));
        Instant from = since.map(Instant.now()::minus).orElse(Instant.MIN);
        EventFile file = EventFile.of(files.prefix(options.option(Option.DB_PREFIX)));
        try {
            long last = print(file, -1, from, options.has(Option.EVENTS_JSON));
            livenessProblem(file).ifPresent(console::note);
            while (options.has(Option.FOLLOW) && !console.out().checkError()) {
                Thread.sleep(POLL_MILLIS);
                last = print(file, last, from, options.has(Option.EVENTS_JSON));
            }
            return Console.OK;
        } catch (NoSuchFileException e) {
            return console.failed("there is no " + file.path()
                    + ": no agent has recorded events there; if the agent runs in a container, run this command"
                    + " inside it, otherwise pass the agent's --db-prefix");
        } catch (AccessDeniedException e) {
            return console.failed("run it as root: other users cannot read " + file.path());
        } catch (IOException e) {
            return console.failed("cannot read " + file.path() + ": " + IoReason.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Console.OK;
        }
    }

    private long print(EventFile file, long after, Instant from, boolean json) throws IOException {
        long last = file.read(after, event -> {
            if (!event.time().isBefore(from)) {
                buffer.append(json ? json(event) : text(event)).append('\n');
                if (buffer.length() > BUFFER_CHARS) {
                    flush();
                }
            }
        });
        flush();
        return last;
    }

    private void flush() {
        console.out().print(buffer);
        console.out().flush();
        buffer.setLength(0);
    }

    /** Formats an event as a log line. The text is escaped again, because the file is not trusted. */
    static String text(RecordedEvent event) {
        return LogOutput.line(event.time(), event.level(), clean(event));
    }

    private static String clean(RecordedEvent event) {
        return event.text().lines().map(LogMessageFormatter::singleLine).collect(Collectors.joining("\n"));
    }

    private static String json(RecordedEvent event) {
        record Line(long number, Instant time, LogLevel level, String text) implements JsonRecord {}
        return JsonWriter.compact(new Line(event.number(), event.time(), event.level(), clean(event)));
    }

    /** Describes what the agent could not record itself: that it was killed, or that it hangs. */
    static Optional<String> livenessProblem(EventFile file) throws IOException {
        Optional<LivenessRecord> liveness = file.liveness().filter(last -> !last.ended());
        if (liveness.isEmpty()) {
            return Optional.empty();
        }
        String time = LogOutput.time(liveness.get().time());
        if (!file.isBeingWritten()) {
            return Optional.of("the agent is not running: it was killed or crashed after " + time);
        }
        return liveness.get().time().plus(LIVENESS_TIMEOUT).isBefore(Instant.now())
                ? Optional.of("the agent, process " + liveness.get().process() + ", has not written a heartbeat since "
                        + time + ": it is stopped, hangs, or cannot write the file")
                : Optional.empty();
    }
}
