package io.gantry.bench;

import static io.gantry.bench.Containers.docker;

import io.gantry.worker.volume.VolumeStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
            "Compares with the same image and settings in a plain container on the same disk."
        })
final class DatabaseBench implements Callable<Integer> {
    private static final String PASSWORD = "benchmark";
    private static final Duration MAX_START_TIME = Duration.ofMinutes(10);
    private static final Pattern RATE = Pattern.compile("tps = ([0-9.]+)");

    /** The instance's configuration, certificate and access rules are copied to /tmp/gantry. */
    private static final String PLAIN_SERVER = """
            chown -R 999 /data /tmp/gantry
            as_owner='setpriv --reuid 999 --regid 999 --clear-groups'
            echo "$0" >/tmp/password
            $as_owner initdb -D /data/db -U bench --pwfile /tmp/password --data-checksums --locale=en_US.utf8 >/dev/null
            cat /tmp/gantry/engine.conf >>/data/db/postgresql.conf
            exec $as_owner postgres -D /data/db
            """;

    @Mixin
    private Options options = new Options();

    @Option(names = "--postgres", paramLabel = "VERSION", description = "the major version (default: ${DEFAULT-VALUE})")
    private int version = 17;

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
        if (ceph != null && !Files.isDirectory(ceph.plainDirectory)) {
            throw new Unprepared("--plain-directory must be a directory.");
        }
        Report report = options.report("database", "a plain container");
        try (Scratch scratch = options.scratch()) {
            List<String> settings = ceph == null ? List.of() : ceph.settings();
            Path data = ceph == null ? scratch.file("plain") : scratch.directoryIn(ceph.plainDirectory);
            String instance = startInstance(LocalInstallation.start(scratch, settings, "up", 1, 1, "docker"));
            String plain = startPlain(scratch, instance, data);
            pgbench(scratch, instance, "-i -q -s 10");
            pgbench(scratch, plain, "-i -q -s 10");
            for (var work : List.of(
                    Map.entry("TPC-B, 1 client", "-c 1"),
                    Map.entry("TPC-B, 8 clients", "-c 8"),
                    Map.entry("select only, 8 clients", "-c 8 -S"))) {
                var ours = new ArrayList<Double>();
                var theirs = new ArrayList<Double>();
                for (int run = 0; run < options.runs(); run++) {
                    ours.add(rate(scratch, instance, work.getValue()));
                    theirs.add(rate(scratch, plain, work.getValue()));
                }
                report.add(work.getKey(), "1/s", ours, theirs);
            }
        }
        report.end();
        return 0;
    }

    /** Returns the id of its container. */
    private String startInstance(LocalInstallation installation) throws Exception {
        var client = new AwsClient(installation.api());
        String named = "Version=2014-10-31&DBInstanceIdentifier=bench&Action=";
        String id = client.query(
                        "rds",
                        named
                                + "CreateDBInstance&Engine=postgres&DBInstanceClass=db.t4g.micro&AllocatedStorage=20&PubliclyAccessible=false"
                                + "&BackupRetentionPeriod=0&MasterUsername=bench&MasterUserPassword=%s&EngineVersion=%d"
                                        .formatted(PASSWORD, version),
                        "DbiResourceId")
                .getFirst();
        if (ceph != null) {
            installation.scratch().atTheEnd(() -> deleteInstance(installation, named));
        }
        Poll.until("the instance", MAX_START_TIME, () -> {
            if (client.query("rds", named + "DescribeDBInstances", "Message")
                    .toString()
                    .contains("CannotPull")) {
                throw new Unprepared(
                        "The image cannot be pulled. Build it with: gantry images engines postgres:" + version);
            }
            return client.query("rds", named + "DescribeDBInstances", "DBInstanceStatus")
                    .contains("available");
        });
        return docker(
                installation.scratch(),
                "ps",
                "-q",
                "-f",
                "label=gantry.settings",
                "-f",
                "label=com.amazonaws.ecs.task-definition-family=gantry." + id.toLowerCase(Locale.ROOT));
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
