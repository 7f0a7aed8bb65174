package io.gantry.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/** Runs the load generator wrk. */
final class Wrk {
    private static final int CONNECTIONS = 64;

    /** Prints requests, microseconds, the two percentiles in microseconds, and failures. */
    private static final String SCRIPT = """
            done = function(summary, latency)
              local e = summary.errors
              print(string.format("%d %d %d %d %d", summary.requests, summary.duration,
                latency:percentile(50), latency:percentile(99),
                e.connect + e.read + e.write + e.status + e.timeout))
            end
            """;

    private final Scratch scratch;
    private final Path script;
    private final Path closingScript;

    Wrk(Scratch scratch) throws IOException {
        this.scratch = scratch;
        script = Files.writeString(scratch.file("summary.lua"), SCRIPT);
        closingScript = Files.writeString(scratch.file("closing.lua"), SCRIPT + "wrk.headers.Connection = 'close'\n");
    }

    /** Fails if any request does. */
    Measured run(String url, Duration time) throws IOException {
        return run(url, time, script);
    }

    /** The same, with a new connection for each request. */
    Measured runClosing(String url, Duration time) throws IOException {
        return run(url, time, closingScript);
    }

    private Measured run(String url, Duration time, Path lua) throws IOException {
        String output = scratch.output(List.of(
                "wrk",
                "-t1",
                "-c" + CONNECTIONS,
                "-d" + time.toSeconds(),
                "--timeout",
                "30",
                "-s",
                lua.toString(),
                url));
        long[] figures = Arrays.stream(output.lines().toList().getLast().split(" ", -1))
                .mapToLong(Long::parseLong)
                .toArray();
        if (figures[4] > 0) {
            throw new IOException("requests failed:\n" + output);
        }
        if (figures[0] == 0) {
            throw new Unprepared("No request to " + url + " was answered in time. Raise --seconds.");
        }
        return new Measured(figures[0], figures[0] * 1e6 / figures[1], figures[2] / 1e3, figures[3] / 1e3);
    }
}
