package io.gantry.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs {@code https_load.py} on a host, and reads its results. */
final class HttpsLoad implements AutoCloseable {
    private static final Path PROGRAM =
            Path.of("src/test/clients/https_load.py").toAbsolutePath();

    /**
     * One request.
     *
     * @param kind ipv4, ipv6 or kept
     * @param detail the serial number of the certificate, or the reason of the failure
     */
    record Request(long startMillis, String kind, String name, boolean served, String detail) {}

    private final Path log;
    private final Host.Daemon process;

    HttpsLoad(Host client, Path root, String... names) {
        String name = "load-" + System.nanoTime();
        log = client.directory.resolve(name + ".log");
        process = client.start(
                name,
                Stream.concat(Stream.of("python3", PROGRAM.toString(), root.toString()), Stream.of(names))
                        .toArray(String[]::new));
    }

    /** Those that have ended. Fails if the program has printed anything else. */
    List<Request> requests() throws IOException {
        String text = Files.readString(log);
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", 5))
                .map(fields ->
                        new Request(Long.parseLong(fields[0]), fields[1], fields[2], fields[3].equals("ok"), fields[4]))
                .toList();
    }

    /** How many certificates a name has had. */
    long certificates(String name) throws IOException {
        return requests().stream()
                .filter(each -> each.served() && each.name().equals(name))
                .map(Request::detail)
                .distinct()
                .count();
    }

    @Override
    public void close() {
        process.kill();
    }
}
