package io.gantry.bench;

import static io.gantry.bench.Containers.docker;

import io.gantry.worker.volume.VolumeStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs pgbench against a DB instance, and against the same PostgreSQL in a plain container. */
@Command(
        name = "database",
        description = {
            "Measure a DB instance with pgbench.",
            "Compares with the same image and settings in plain containers on the same disk, with a synchronous standby unless on Ceph."
        })
final class DatabaseBench implements Callable<Integer> {
    private static final String PASSWORD = "benchmark";
    private static final Duration MAX_START_TIME = Duration.ofMinutes(10);

    /** Longer than the interval of checkpoints. */
    private static final Duration IDLE_TIME = Duration.ofMinutes(6);

    private static final Pattern RATE = Pattern.compile("tps = ([0-9.]+)");

    /** The instance's configuration, certificate and access rules are copied to /tmp/gantry. */
    private static final String PLAIN_SERVER = """
            chown -R 999 /data /tmp/gantry
            as_owner='setpriv --reuid 999 --regid 999 --clear-groups'
            echo "$0" >/tmp/password
            $as_owner initdb -D /data/db -U bench --pwfile /tmp/password --data-checksums --locale=en_US.utf8 >/dev/null
            echo 'host replication all all md5' >>/tmp/gantry/hba.conf
            cat /tmp/gantry/engine.conf >>/data/db/postgresql.conf
            exec $as_owner postgres -D /data/db
            """;

    /** Runs in the plain container's network, and takes the name that the copied configuration waits for. */
    private static final String PLAIN_STANDBY = """
            chown 999 /data
            as_owner='setpriv --reuid 999 --regid 999 --clear-groups'
            name=$(grep ^synchronous_standby_names /tmp/gantry/engine.conf | cut -d"'" -f2)
            $as_owner pg_basebackup -D /data/db -R -c fast -d "host=127.0.0.1 user=bench password=$0 application_name=$name"
            exec $as_owner postgres -D /data/db -k /tmp -p 5433
            """;

    @Mixin
    private Options options = new Options();

    @Option(names = "--postgres", paramLabel = "VERSION", description = "the major version (default: ${DEFAULT-VALUE})")
    private int version = 17;

    @Option(
            names = "--archive",
            description = "measure what archiving WAL costs instead; use a --seconds of 60 or more")
    private boolean archive;

    @ArgGroup(exclusive = false)
    private @Nullable OnCeph ceph;

    /** Picocli requires all of these options or none. */
    private static final class OnCeph {
        @Option(
                names = "--ceph-config",
                required = true,
                paramLabel = "FILE",
                description = "Ceph's configuration file")
        private Path config = Path.of("");

        @Option(
                names = "--ceph-pool",
                required = true,
                paramLabel = "POOL",
                description = "RBD pool for the instance's volume")
        private String pool = "";

        @Option(
                names = "--plain-directory",
                required = true,
                paramLabel = "DIR",
                description = "where an image of that pool is mounted, for the plain container")
        private Path plainDirectory = Path.of("");

        List<String> settings() {
            return List.of("GANTRY_CEPH_CONFIG=" + config.toAbsolutePath(), "GANTRY_CEPH_POOL=" + pool);
        }
    }

    @Override
    public Integer call() throws Exception {
        if (options.runs() < 1) {
            throw new Unprepared("--runs must be at least 1.");
        }
        if (ceph != null && archive) {
            throw new Unprepared("--archive cannot be combined with --ceph-pool.");
        }
        if (ceph != null && !Files.isDirectory(ceph.plainDirectory)) {
            throw new Unprepared("--plain-directory must be a directory.");
        }
        Report report = options.report("database", archive ? "an instance without backups" : "a plain container");
        try (Scratch scratch = options.scratch()) {
            List<String> settings = ceph == null ? List.of() : ceph.settings();
            Path data = ceph == null ? scratch.file("plain") : scratch.directoryIn(ceph.plainDirectory);
            var installation = LocalInstallation.start(scratch, settings, "up", 1, ceph == null ? 2 : 1, "docker");
            String instance = startInstance(installation, "bench", archive ? 1 : 0);
            if (archive) {
                report.add("stored for an idle day", "MB", List.of(idleBytesPerDay(installation) / 1e6), List.of());
            }
            String plain = archive ? startInstance(installation, "peer", 0) : startPlain(scratch, instance, data);
            if (!archive && ceph == null) {
                startPlainStandby(scratch, plain);
            }
            pgbench(scratch, instance, "-i -q -s 10");
            pgbench(scratch, plain, "-i -q -s 10");
            for (var work : List.of(
                            Map.entry("TPC-B, 1 client", "-c 1"),
                            Map.entry("TPC-B, 8 clients", "-c 8"),
                            Map.entry("select only, 8 clients", "-c 8 -S"))
                    .subList(0, archive ? 2 : 3)) {
                var ours = new ArrayList<Double>();
                var theirs = new ArrayList<Double>();
                for (int run = 0; run < options.runs(); run++) {
                    ours.add(rate(scratch, instance, work.getValue()));
                    if (archive) {
                        awaitArchive(installation);
                    }
                    theirs.add(rate(scratch, plain, work.getValue()));
                }
                report.add(work.getKey(), "1/s", ours, theirs);
            }
        }
        report.end();
        return 0;
    }

    private static void awaitArchive(LocalInstallation installation) throws Exception {
        Instant now = Instant.now();
        Poll.until(
                "the archive",
                MAX_START_TIME,
                () -> new AwsClient(installation.api())
                        .query("rds", named("bench") + "DescribeDBInstances", "LatestRestorableTime").stream()
                                .anyMatch(latest -> Instant.parse(latest).isAfter(now)));
    }

    /** Extrapolates the WAL of some idle minutes, and adds one snapshot. */
    private static double idleBytesPerDay(LocalInstallation installation) throws Exception {
        var client = new AwsClient(installation.api());
        awaitArchive(installation);
        Instant begun = Instant.now();
        Thread.sleep(IDLE_TIME);
        long wal = bytesStoredSince(installation, begun);
        begun = Instant.now();
        String snapshot = "DBSnapshotIdentifier=idle&" + named("bench");
        client.query("rds", snapshot + "CreateDBSnapshot", "Status");
        Poll.until(
                "the snapshot",
                MAX_START_TIME,
                () -> client.query("rds", snapshot + "DescribeDBSnapshots", "Status")
                        .contains("available"));
        return (double) wal * Duration.ofDays(1).dividedBy(IDLE_TIME) + bytesStoredSince(installation, begun);
    }

    private static long bytesStoredSince(LocalInstallation installation, Instant time) throws IOException {
        try (var files = Files.list(installation.home().resolve("data/n1/blobs"))) {
            return files.map(Path::toFile)
                    .filter(file -> file.getName().startsWith("content-") && file.lastModified() >= time.toEpochMilli())
                    .mapToLong(File::length)
                    .sum();
        }
    }

    private static String named(String instance) {
        return "Version=2014-10-31&DBInstanceIdentifier=" + instance + "&Action=";
    }

    /** Returns the id of its primary's container, which is the older one. */
    private String startInstance(LocalInstallation installation, String name, int retentionDays) throws Exception {
        var client = new AwsClient(installation.api());
        String named = named(name);
        String id = client.query(
                        "rds",
                        named
                                + "CreateDBInstance&Engine=postgres&DBInstanceClass=db.t4g.micro&AllocatedStorage=20&PubliclyAccessible=false"
                                + "&BackupRetentionPeriod=%d&MasterUsername=bench&MasterUserPassword=%s&EngineVersion=%d"
                                        .formatted(retentionDays, PASSWORD, version),
                        "DbiResourceId")
                .getFirst();
        if (ceph != null) {
            installation.scratch().atTheEnd(() -> deleteInstance(installation, named));
        }
        Poll.until("the instance", MAX_START_TIME, () -> {
            List<String> problems = client.query("rds", named + "DescribeDBInstances", "Message");
            if (problems.toString().contains("CannotPull")) {
                throw new Unprepared(
                        "The image cannot be pulled. Build it with: gantry images engines postgres:" + version);
            }
            return problems.isEmpty()
                    && client.query("rds", named + "DescribeDBInstances", "DBInstanceStatus")
                            .contains("available");
        });
        return docker(
                        installation.scratch(),
                        "ps",
                        "-q",
                        "-f",
                        "label=gantry.settings",
                        "-f",
                        "label=com.amazonaws.ecs.task-definition-family=gantry." + id.toLowerCase(Locale.ROOT))
                .lines()
                .toList()
                .getLast();
    }

    /** Wiping the installation would leave the volume's image in Ceph. */
    private static void deleteInstance(LocalInstallation installation, String named) {
        Path volumes = installation.home().resolve("data/w1/volumes");
        try {
            new AwsClient(installation.api())
                    .query("rds", named + "DeleteDBInstance&SkipFinalSnapshot=true", "DBInstanceStatus");
            Poll.until("the deletion", () -> VolumeStore.volumeIds(volumes).isEmpty());
        } catch (Exception failure) {
            throw new IllegalStateException("the instance's image may remain in the Ceph pool", failure);
        }
    }

    private static String startPlain(Scratch scratch, String instance, Path data) throws Exception {
        Path settings = Files.createDirectory(scratch.file("settings"));
        for (String file : List.of("engine.conf", "hba.conf", "server.crt", "server.key")) {
            docker(scratch, "cp", instance + ":/tmp/gantry/" + file, settings.toString());
        }
        String plain = Containers.run(
                scratch,
                "--network=none",
                "--memory=1g",
                "--shm-size=512m",
                "--entrypoint=bash",
                "-v",
                settings + ":/tmp/gantry",
                "-v",
                data + ":/data",
                docker(scratch, "inspect", "-f", "{{.Image}}", instance),
                "-ec",
                PLAIN_SERVER,
                PASSWORD);

        docker(scratch, "exec", plain, "sh", "-c", "until pg_isready -q -h 127.0.0.1; do sleep 1; done");
        return plain;
    }

    private static void startPlainStandby(Scratch scratch, String plain) throws Exception {
        Containers.run(
                scratch,
                "--network=container:" + plain,
                "--memory=1g",
                "--shm-size=512m",
                "--entrypoint=bash",
                "-v",
                scratch.file("settings") + ":/tmp/gantry",
                "-v",
                scratch.file("standby") + ":/data",
                docker(scratch, "inspect", "-f", "{{.Image}}", plain),
                "-ec",
                PLAIN_STANDBY,
                PASSWORD);
    }

    private double rate(Scratch scratch, String container, String arguments) throws IOException {
        String output =
                pgbench(scratch, container, arguments + " -T " + options.time().toSeconds());
        return Double.parseDouble(RATE.matcher(output)
                .results()
                .findFirst()
                .orElseThrow(() -> new IOException(output))
                .group(1));
    }

    /** The client runs beside each server, so the network between tasks is not measured. */
    private static String pgbench(Scratch scratch, String container, String arguments) throws IOException {
        return docker(
                scratch,
                "exec",
                "-e",
                "PGPASSWORD=" + PASSWORD,
                container,
                "sh",
                "-c",
                "pgbench -h 127.0.0.1 -U bench " + arguments + " postgres 2>&1");
    }
}
