package io.gantry.system;

import static io.gantry.system.Databases.SLOW;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Databases with only the members that Terraform requires lose workers with their disks, while writers commit. */
@Tag("second-copy")
final class SecondCopyIT {
    private static final Map<String, String> IMAGES =
            Map.of("postgres", "postgres:17", "mysql", "mysql:8.4", "mariadb", "mariadb:10.11");
    private static final List<String> ENGINES = List.of("postgres", "mysql", "mariadb");
    private static final int LOSSES = Integer.getInteger("gantry.losses", 10);

    /** A commit is acknowledged if the statement after it answers. */
    private static final String WRITER = """
            client() {
              case $ENGINE in
                postgres) timeout -s KILL 8 psql -XAtq -v ON_ERROR_STOP=1 -h $HOST -U app shop ;;
                *) timeout -s KILL 8 $ENGINE -BNn --connect-timeout=2 -h $HOST -u app shop ;;
              esac
            }
            if [ -n "$1" ]; then client <<<"$1"; exit; fi
            sleep=SLEEP
            if [ $ENGINE = postgres ]; then sleep=pg_sleep; fi
            for ((n = 0; ; n += 20)); do
              for ((i = n; i < n + 20; i++)); do echo "INSERT INTO t VALUES ($i); SELECT 'ack $i'; SELECT $sleep(0.1);"; done |
                client 2>/dev/null | grep --line-buffered ^ack || sleep 1
            done
            """;

    private final Map<String, String> writers = new HashMap<>();
    private final Map<String, String> hosts = new HashMap<>();
    private Databases db;

    @AfterEach
    void removeWriters() throws Exception {
        for (String writer : writers.values()) {
            db.sh("docker rm -f $1", writer);
        }
    }

    @Test
    void noAcknowledgedCommitIsLostAndNobodyHasToAct() throws Exception {
        SharedInstallation.useWorkers(3);
        db = new Databases("us-east-1", "postgres", "mysql", "mariadb");
        String group = db.sh("""
                group=$(aws ec2 create-security-group --group-name open --description open --query GroupId)
                aws ec2 authorize-security-group-ingress --group-id $group --protocol tcp --port 3306-5432 --cidr 0.0.0.0/0 >/dev/null
                echo $group""");
        for (String engine : ENGINES) {
            db.create(
                    engine,
                    engine,
                    r -> r.backupRetentionPeriod(0).publiclyAccessible(true).vpcSecurityGroupIds(group));
            db.await(engine, "available");
            hosts.put(engine, db.describe(engine).endpoint().address());
            client("--rm", engine, "CREATE TABLE t (id int PRIMARY KEY)");
            writers.put(engine, client("-d", engine, ""));
        }

        for (int round = 0; round < LOSSES; round++) {
            lose(db.worker(db.primary(ENGINES.get(round % ENGINES.size()))));
        }
        drain(db.worker(db.primary("mysql")));

        for (String engine : ENGINES) {
            db.sh("docker kill $1", writers.get(engine));
            Set<String> missing = new HashSet<>(db.sh("docker logs $1 | cut -c5-", writers.get(engine))
                    .lines()
                    .toList());
            System.out.printf("%s acknowledged %d commits%n", engine, missing.size());
            assertThat(missing).hasSizeGreaterThan(LOSSES);
            client("--rm", engine, "SELECT id FROM t").lines().forEach(missing::remove);
            assertThat(missing).as(engine).isEmpty();
            db.delete(engine);
        }
    }

    private String client(String mode, String engine, String statement) throws Exception {
        return db.sh(
                "docker run $1 --network host -e ENGINE=$2 -e HOST=$3 -e \"PGPASSWORD=$4\" -e \"MYSQL_PWD=$4\" -e PGCONNECT_TIMEOUT=2"
                        + " gantry.invalid/$5 bash -c \"$6\" writer \"$7\"",
                mode,
                engine,
                hosts.get(engine),
                Databases.PASSWORD,
                IMAGES.get(engine),
                WRITER,
                statement);
    }

    /** The worker returns with an empty disk, but only after all databases serve without it. */
    private void lose(String worker) throws Exception {
        Instant begun = Instant.now();
        db.gantry("kill", worker);
        db.sh(
                """
                for each in $(docker ps -q -f label=gantry.settings); do
                  if docker inspect $each | grep -q "$1/"; then
                    docker rm -f $(docker ps -aq -f label=io.gantry.agent=$(docker inspect -f '{{index .Config.Labels "io.gantry.agent"}}' $each))
                    break
                  fi
                done
                for point in $1/mounts/*/; do umount -l $point || true; done
                rm -rf $1/images $1/mounts""",
                db.shared.gantry.home().resolve("data/" + worker + "/volumes").toString());
        Instant gone = Instant.now();
        for (String engine : ENGINES) {
            SLOW.until(
                    engine + " serves", () -> !acknowledgedSince(engine, gone).isEmpty());
        }
        awaitStandbys();
        reportPauses("the loss of " + worker, begun);
        db.gantry("up");
    }

    private void drain(String worker) throws Exception {
        Instant begun = Instant.now();
        db.gantry("drain", worker, "--wait");
        awaitStandbys();
        reportPauses("the drain of " + worker, begun);
        assertThat(db.worker(db.primary("mysql"))).isNotEqualTo(worker);
    }

    private void awaitStandbys() throws Exception {
        for (String engine : ENGINES) {
            SLOW.until(engine + " has two members", () -> db.containers(engine).size() == 2);
            assertThat(db.await(engine, "available").endpoint().address()).isEqualTo(hosts.get(engine));
            Instant now = Instant.now();
            SLOW.until(engine + " serves", () -> !acknowledgedSince(engine, now).isEmpty());
            assertThat(db.sh("docker inspect -f '{{.Config.Labels}}' $1", db.primary(engine)))
                    .doesNotContain("gantry.small");
        }
    }

    /** Prints when each pause of more than three seconds began and ended. */
    private void reportPauses(String cause, Instant begun) throws Exception {
        for (String engine : ENGINES) {
            var pauses = new ArrayList<String>();
            long last = 0;
            for (Instant each : acknowledgedSince(engine, begun)) {
                long seconds = Duration.between(begun, each).toSeconds();
                if (seconds - last > 3) {
                    pauses.add(last + " to " + seconds + " s");
                }
                last = seconds;
            }
            System.out.printf("After %s, %s paused %s%n", cause, engine, pauses);
        }
    }

    private List<Instant> acknowledgedSince(String engine, Instant since) throws Exception {
        return db.sh("docker logs -t --since $2 $1 | cut -d' ' -f1", writers.get(engine), since.toString())
                .lines()
                .map(Instant::parse)
                .toList();
    }
}
