package io.gantry.system;

import static io.gantry.system.Databases.IN_NETWORK;
import static io.gantry.system.Databases.PAUSE;
import static io.gantry.system.Databases.RESUME;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.rds.model.DBInstance;

/** A writer on each worker records its acknowledged commits through failovers. */
@Tag("multi-az")
final class MultiAzIT {
    private static final String NAME = "replicated";
    private static final int FAILOVERS = 20;

    /** One call finds the primary by its name, and the other keeps calling the first address that it saw work. */
    private static final String WRITER = """
            write() {
              for ((i = 0; i < 20; i++)); do echo "INSERT INTO t DEFAULT VALUES RETURNING 'ack $2', id, inet_server_addr(); SELECT pg_sleep(0.05);"; done |
                timeout -s KILL 5 stdbuf -oL psql -XAtq -v ON_ERROR_STOP=1 -h "$1" 2>/dev/null | grep --line-buffered ^ack
            }
            while true; do write $PGHOST name || sleep 0.3; done &
            while true; do
              address=$(getent hosts $PGHOST | cut -d' ' -f1)
              while psql -h "$address" -c '' 2>/dev/null; do write $address address; done
              sleep 1
            done
            """;

    private Databases db;
    private final List<String> writers = new ArrayList<>();

    @Test
    void noAcknowledgedCommitIsLost() throws Exception {
        db = new Databases("us-east-1", "postgres");
        db.create(NAME, "postgres", r -> r.multiAZ(true));
        DBInstance instance = db.await(NAME, "available");
        assertThat(db.sql(NAME, Databases.PASSWORD, "CREATE TABLE t (id uuid DEFAULT gen_random_uuid())"))
                .isEmpty();
        writers.addAll(db.startClients(instance, WRITER));
        Databases.SLOW.until("the first writes", () -> !acknowledged().isEmpty());
        for (int round = 0; round < FAILOVERS; round++) {
            failOver(List.of("kill", "pause", "partition").get(round % 3), round % 7 == 4);
        }

        String primary = db.primary(NAME);
        for (String node : List.of("n1", "n2", "n3")) {
            db.gantry("kill", node);
        }
        long before = acknowledged().size();
        Databases.SLOW.until(
                "writes without a control plane", () -> acknowledged().size() > before + 3_000);
        db.gantry("up");
        db.await(NAME, "available");
        assertThat(db.primary(NAME)).isEqualTo(primary);

        String standby = db.containers(NAME).stream()
                .filter(each -> !each.equals(primary))
                .findAny()
                .orElseThrow();
        db.sh(PAUSE, standby);
        assertThat(db.sh(
                        "docker exec -e \"PGPASSWORD=$2\" $1 timeout 200 psql -h 127.0.0.1 -U app shop -c 'INSERT INTO t DEFAULT VALUES'",
                        primary,
                        Databases.PASSWORD))
                .isEqualTo("INSERT 0 1");
        assertThat(db.describe(NAME).statusInfos())
                .as("a commit without the standby is announced first")
                .isNotEmpty();
        db.sh(RESUME, standby);
        db.await(NAME, "available");
        db.rds.rebootDBInstance(r -> r.dbInstanceIdentifier(NAME).forceFailover(true));
        db.await(NAME, "available");
        assertThat(db.primary(NAME)).isEqualTo(standby);

        db.sh("docker kill \"$@\"", writers.toArray(String[]::new));
        Set<String> missing = acknowledged();
        System.out.printf("%d commits were acknowledged%n", missing.size());
        db.sql(NAME, Databases.PASSWORD, "SELECT id FROM t").lines().forEach(missing::remove);
        assertThat(missing).isEmpty();
        db.delete(NAME);
    }

    /** The primary's worker is silent each time. In a partition, the writer there still reaches the old primary. */
    private void failOver(String fault, boolean killsLeader) throws Exception {
        String primary = db.primary(NAME);
        String standby = db.containers(NAME).stream()
                .filter(each -> !each.equals(primary))
                .findAny()
                .orElseThrow();
        assertThat(db.worker(standby)).isNotEqualTo(db.worker(primary));
        String successor = db.sh(IN_NETWORK + "hostname -I", standby);
        String worker = db.worker(primary);
        String leader = killsLeader ? db.shared.leader() : "";
        Instant begun = Instant.now();
        db.shared.gantry.signal(worker, "STOP");
        try {
            db.sh(
                    fault.equals("partition")
                            ? IN_NETWORK + "ip route add blackhole $2"
                            : fault.equals("pause") ? PAUSE : "docker kill $1",
                    primary,
                    successor);

            if (killsLeader) {
                db.gantry("kill", leader);
            }
            String first = Databases.SLOW.value(
                    "a write to the new primary",
                    () -> db.sh(
                            "for each in $1 $2; do docker logs -t --since $3 $each; done | grep \"name|.*|$4$\" | sort | head -n 1",
                            writers.getFirst(),
                            writers.getLast(),
                            begun.toString(),
                            successor),
                    line -> !line.isEmpty());
            System.out.printf(
                    "%s%s: writes resumed after %d ms%n",
                    fault,
                    killsLeader ? " and leader kill" : "",
                    Duration.between(begun, Instant.parse(first.substring(0, first.indexOf(' '))))
                            .toMillis());
            if (!fault.equals("kill")) {
                db.sh(fault.equals("pause") ? RESUME : IN_NETWORK + "ip route del blackhole $2", primary, successor);
            }
        } finally {
            db.shared.gantry.signal(worker, "CONT");
        }
        if (killsLeader) {
            db.gantry("up");
        }
        db.await(NAME, "available");
        assertThat(db.primary(NAME)).isEqualTo(standby);
    }

    private Set<String> acknowledged() throws Exception {
        return new HashSet<>(db.sh(
                        "for each; do docker logs $each; done 2>&1 | grep ^ack | cut -d'|' -f2",
                        writers.toArray(String[]::new))
                .lines()
                .toList());
    }
}
