package io.gantry.bench;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How much a snapshot adds to the object store after 1 % of a volume's data has changed. */
@Command(
        name = "snapshot",
        description = {
            "Measure the size of an incremental volume snapshot.",
            "Changes 1 %% of the data, and compares with the first snapshot."
        })
final class SnapshotBench implements Callable<Integer> {
    private static final Duration MAX_SNAPSHOT_TIME = Duration.ofMinutes(30);
    private static final int MIB = 1 << 20;
    private static final int PAGE_BYTES = 8 << 10;

    @Mixin
    private Options options = new Options();

    @Option(
            names = "--megabytes",
            paramLabel = "N",
            description = "random data in the volume (default: ${DEFAULT-VALUE})")
    private int megabytes = 1_000;

    private final SplittableRandom random = new SplittableRandom(1);

    @Override
    public Integer call() throws Exception {
        if (megabytes < 1 || options.runs() < 1) {
            throw new Unprepared("--megabytes and --runs must be at least 1.");
        }
        Report report = options.report("snapshot", "the first snapshot");
        try (Scratch scratch = options.scratch()) {
            var installation = LocalInstallation.start(scratch, "quickstart", 1, 1, "docker");
            String volume = startTask(installation.api());
            Path file = installation.home().resolve("data/w1/volumes/mounts");
            try (Stream<Path> mounts = Files.list(file)) {
                file = mounts.filter(Files::isDirectory)
                        .findFirst()
                        .orElseThrow()
                        .resolve("file");
            }
            long bytes = (long) megabytes * MIB;
            overwrite(file, 0, bytes);
            List<Double> first = List.of(snapshotMib(installation, volume));
            for (long range : List.of(bytes / 100, bytes / 1_000, (long) PAGE_BYTES)) {
                long ranges = bytes / 100 / range;
                var added = new ArrayList<Double>();
                for (int run = 0; run < options.runs(); run++) {
                    for (long i = 0; i < ranges; i++) {
                        overwrite(file, random.nextLong((bytes - range) / PAGE_BYTES) * PAGE_BYTES, range);
                    }
                    added.add(snapshotMib(installation, volume));
                }
                report.add("1 %% changed, as %d x %d KiB".formatted(ranges, range >> 10), "MiB", added, first);
            }
        }
        report.end();
        return 0;
    }

    /** Returns the id of its volume. */
    private String startTask(Api api) throws Exception {
        var container = JsonObject.of(
                "name",
                "main",
                "image",
                "gantry-sample:latest",
                "memory",
                16,
                "entryPoint",
                List.of("/bin/busybox"),
                "command",
                List.of("sleep", "86400"),
                "mountPoints",
                List.of(JsonObject.of("sourceVolume", "data", "containerPath", "/data")));
        api.ask(new ApiRequest(
                "RegisterTaskDefinition",
                JsonObject.of(
                        "family",
                        "snapshot",
                        "containerDefinitions",
                        List.of(container),
                        "volumes",
                        List.of(JsonObject.of("name", "data", "configuredAtLaunch", true)))));
        var volume = JsonObject.of("sizeInGiB", megabytes / 512 + 1, "roleArn", "arn:aws:iam::123456789012:role/bench");
        var tasks = new Tasks(api);
        String task = tasks.launch(
                "RunTask",
                JsonObject.of(
                        "taskDefinition",
                        "snapshot",
                        "volumeConfigurations",
                        List.of(JsonObject.of("name", "data", "managedEBSVolume", volume))));
        tasks.await("RUNNING", List.of(task));
        return new AwsClient(api).ec2("DescribeVolumes", "volumeId").getFirst();
    }

    private void overwrite(Path path, long offset, long length) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            for (long left = length; left > 0; left -= MIB) {
                byte[] block = new byte[(int) Math.min(left, MIB)];
                random.nextBytes(block);
                file.write(block);
            }
        }
    }

    /** Takes a snapshot, and returns by how much the node's object store has grown. */
    private static double snapshotMib(LocalInstallation installation, String volume) throws Exception {
        long before = storedBytes(installation);
        var client = new AwsClient(installation.api());
        String id =
                client.ec2("CreateSnapshot&VolumeId=" + volume, "snapshotId").getFirst();
        String describe = "DescribeSnapshots&SnapshotId.1=" + id;
        Poll.until(
                "the snapshot",
                MAX_SNAPSHOT_TIME,
                () -> !client.ec2(describe, "status").contains("pending"));
        if (!client.ec2(describe, "status").contains("completed")) {
            throw new IOException("the snapshot failed: " + client.ec2(describe, "statusMessage"));
        }
        return (double) (storedBytes(installation) - before) / MIB;
    }

    private static long storedBytes(LocalInstallation installation) throws IOException {
        try (Stream<Path> files = Files.walk(installation.home().resolve("data/n1/blobs"))) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }
}
