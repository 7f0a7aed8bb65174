package io.gantry.worker.volume;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.volume.ResticRepository;
import io.gantry.common.volume.ResticSnapshot;
import io.gantry.worker.volume.Programs.Result;
import io.gantry.worker.volume.VolumeException.Retry;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Runs restic against the nodes' REST back end. After a failure it turns to the next node. */
final class Restic {
    /** The status of a backup that could not read all files. */
    private static final int INCOMPLETE = 3;

    /** Reads must work in a full store. One that loses a pack to a prune fails and is retried. */
    private static final String NO_LOCK = "--no-lock";

    private static final int SHORT_ID_LENGTH = 8;
    private static final String ARCHIVE = "volume.tar";

    private final List<URI> endpoints;
    private final @Nullable Path caFile;
    private final VolumeStore store;
    private final AtomicInteger endpoint = new AtomicInteger();
    private final KeyedLocks<String> initializing = new KeyedLocks<>();

    /** A stored snapshot. */
    record Summary(String snapshotId, long bytesAdded, long bytesProcessed) {}

    Restic(List<URI> endpoints, @Nullable Path caFile, VolumeStore store) {
        this.endpoints = endpoints;
        this.caFile = caFile;
        this.store = store;
    }

    /** Stores the image in a directory as a sparse archive, so that its holes are never read. */
    Summary backUpImage(ResticRepository repository, String tag, Path directory)
            throws IOException, InterruptedException {
        var client = new Client(repository);
        client.initialize();
        return client.summary(client.check(pipe(
                Programs.command(
                        "tar",
                        "--create",
                        "--sparse",
                        "--format=posix",
                        "--file=-",
                        "--directory",
                        directory,
                        VolumeStore.IMAGE),
                client.backup(tag, "--stdin", "--stdin-filename", ARCHIVE))));
    }

    void restoreImage(ResticSnapshot snapshot, Path directory) throws IOException, InterruptedException {
        var client = new Client(snapshot.repository());
        client.check(pipe(
                client.command(NO_LOCK, "dump", id(snapshot), ARCHIVE),
                Programs.command(
                        "tar",
                        "--extract",
                        "--ignore-zeros",
                        "--file=-",
                        "--directory",
                        directory,
                        VolumeStore.IMAGE)));
    }

    /** Files that are deleted meanwhile are left out; any other unreadable file fails it. */
    Summary backUpDirectory(ResticRepository repository, String tag, Path directory)
            throws IOException, InterruptedException {
        var client = new Client(repository);
        client.initialize();
        Path parent = directory.resolveSibling(".");
        Result result = pipe(client.backup(tag, "--", directory.getFileName()).directory(parent.toFile()));
        if (result.status() != INCOMPLETE) {
            return client.summary(client.check(result));
        }
        for (JsonNode error :
                messages(result.errors() + result.output(), "error").toList()) {
            String item = error.path("item").asString("");
            if (!Files.notExists(parent.resolve(item), LinkOption.NOFOLLOW_LINKS)) {
                throw new VolumeException("the worker cannot read " + item);
            }
        }
        return client.summary(result.output());
    }

    /** The directory that was backed up becomes the only entry of {@code parent}. */
    void restoreDirectory(ResticSnapshot snapshot, Path parent) throws IOException, InterruptedException {
        new Client(snapshot.repository()).run(NO_LOCK, "restore", id(snapshot), "--target", parent);
    }

    /** The space that restoring it takes. */
    long sizeBytes(ResticSnapshot snapshot) throws IOException, InterruptedException {
        String stats = new Client(snapshot.repository()).run(NO_LOCK, "stats", "--json", id(snapshot));
        return json(stats).mapToLong(line -> line.path("total_size").asLong(0)).sum();
    }

    /** Also forgets what interrupted attempts of the same job have stored. */
    void forget(ResticSnapshot snapshot) throws IOException, InterruptedException {
        String id = snapshot.id();
        var client = new Client(snapshot.repository());
        if (!client.exists()) {
            return;
        }
        List<JsonNode> all = AcsJson.mapper()
                .readTree(client.run(NO_LOCK, "snapshots", "--json"))
                .valueStream()
                .toList();
        List<JsonNode> tags = all.stream()
                .filter(each -> each.path("tags").path(0).asString("").equals(id)
                        || (id.length() >= SHORT_ID_LENGTH
                                && each.path("id").asString().startsWith(id)))
                .map(each -> each.path("tags"))
                .toList();
        List<String> command = new ArrayList<>(List.of("forget"));
        all.stream()
                .filter(each -> tags.contains(each.path("tags")))
                .forEach(each -> command.add(each.path("id").asString()));
        if (command.size() > 1) {
            client.run(command.toArray());
        }
        // Repacking needs space, so the packs that are wholly unused go first.
        client.run("prune", "--max-repack-size", "0");
        client.run("prune");
    }

    private static Result pipe(ProcessBuilder... commands) throws IOException, InterruptedException {
        return Programs.pipe(ResticErrors::isHopelessRetry, commands);
    }

    private static String id(ResticSnapshot snapshot) throws VolumeException {
        if (!snapshot.id().matches("[0-9a-f]{8,64}")) {
            throw new VolumeException("the id of the snapshot is not valid");
        }
        return snapshot.id();
    }

    private static Stream<JsonNode> json(String output) {
        return output.lines()
                .filter(line -> line.startsWith("{") && line.endsWith("}"))
                .map(AcsJson.mapper()::readTree);
    }

    private static Stream<JsonNode> messages(String output, String type) {
        return json(output)
                .filter(line -> line.path("message_type").asString("").equals(type));
    }

    /** One repository at one node. */
    private final class Client {
        private final ResticRepository repository;
        private final int node = endpoint.get();

        Client(ResticRepository repository) {
            this.repository = repository;
        }

        ProcessBuilder command(Object... arguments) throws IOException {
            List<Object> line =
                    new ArrayList<>(List.of("--quiet", "--cleanup-cache", "--cache-dir", store.directory("cache")));
            URI uri = endpoints.get(node);
            if (caFile != null && uri.getScheme().equals("https")) {
                line.addAll(List.of("--cacert", caFile.toAbsolutePath()));
            }
            line.addAll(List.of(arguments));
            ProcessBuilder command = Programs.command("restic", line.toArray());
            String location = "rest:%s://%s:%s@%s%s"
                    .formatted(
                            uri.getScheme(),
                            encode(repository.username()),
                            encode(repository.secret()),
                            uri.getRawAuthority(),
                            repository.path());
            // Other users can read a command line, but not the environment.
            command.environment()
                    .putAll(Map.of(
                            "RESTIC_REPOSITORY",
                            location,
                            "RESTIC_PASSWORD",
                            repository.password(),
                            "TMPDIR",
                            store.directory("tmp").toString()));
            return command;
        }

        private static String encode(String text) {
            return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
        }

        ProcessBuilder backup(String tag, Object... source) throws IOException {
            // With one host name, restic finds the previous snapshot whichever worker took it.
            return command(
                    Stream.concat(Stream.of("backup", "--json", "--host", "gantry", "--tag=" + tag), Stream.of(source))
                            .toArray());
        }

        String run(Object... arguments) throws IOException, InterruptedException {
            return check(pipe(command(arguments)));
        }

        String check(Result result) throws IOException, InterruptedException {
            if (result.status() == 0) {
                return result.output();
            }
            VolumeException failure = ResticErrors.of(result.errors().replace(encode(repository.secret()), "***"));
            if (failure.retry() == Retry.ALWAYS) {
                // Removes only the locks of processes that have ended.
                pipe(command("unlock"));
            } else if (failure.retry() == Retry.LIMITED) {
                endpoint.compareAndSet(node, (node + 1) % endpoints.size());
            }
            if (ResticErrors.isHopelessRetry(result.errors())) {
                // restic may have left its lock, which would stop other workers from pruning.
                pipe(new Client(repository).command("unlock"));
            }
            throw failure;
        }

        boolean exists() throws IOException, InterruptedException {
            Result config = pipe(command(NO_LOCK, "cat", "config"));
            if (config.status() != 0 && ResticErrors.isMissingRepository(config.errors())) {
                return false;
            }
            check(config);
            return true;
        }

        void initialize() throws IOException, InterruptedException {
            initializing.run(repository.path(), () -> {
                if (!exists()) {
                    run("init");
                }
            });
        }

        Summary summary(String output) throws VolumeException {
            JsonNode summary = messages(output, "summary")
                    .findFirst()
                    .orElseThrow(() -> new VolumeException("restic reported no snapshot"));
            return new Summary(
                    summary.path("snapshot_id").asString(),
                    summary.path("data_added").asLong(0),
                    summary.path("total_bytes_processed").asLong(0));
        }
    }
}
