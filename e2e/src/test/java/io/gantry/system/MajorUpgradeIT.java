package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The manual's steps take a PostgreSQL that is being written to from version 15 to 17. */
@Tag("db-engines")
final class MajorUpgradeIT {

    private static final Path SCRIPT =
            Path.of("src/test/clients/major-upgrade.sh").toAbsolutePath();

    /** Its arguments are the script and the two hosts. It writes until the script stops it. */
    private static final String CLIENT = """
            quoted=${PGPASSWORD//\\\\/\\\\\\\\}; login="dbname=shop user=app password='${quoted//\\'/\\\\\\'}'"
            export old="host=$2 $login" new="host=$3 $login"
            until [ -f /tmp/stop ]; do psql "$old" -qc 'INSERT INTO orders DEFAULT VALUES'; sleep 0.1; done && touch /tmp/stopped &
            timeout 200 bash -c "$1" upgrade 'sleep 2; touch /tmp/stop; until [ -f /tmp/stopped ]; do sleep 0.1; done'
            """;

    @Test
    @SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
    void logicalReplicationLosesNoRow() throws Exception {
        String script = Files.readString(SCRIPT);
        List<String> parts = Pattern.compile("(?s)# BEGIN\n(.*?)# END")
                .matcher(script)
                .results()
                .map(part -> part.group(1))
                .toList();
        assertThat(parts).hasSize(2);
        assertThat(Files.readString(Path.of("../docs/storage/rds.md")))
                .contains("## Major version upgrades")
                .containsSubsequence(parts);
        var db = new Databases("eu-north-1", "postgres:15", "postgres");
        db.rds.createDBParameterGroup(r -> r.dbParameterGroupName("logical")
                .dbParameterGroupFamily("postgres15")
                .description("d"));
        db.rds.modifyDBParameterGroup(r -> r.dbParameterGroupName("logical")
                .parameters(p -> p.parameterName("rds.logical_replication")
                        .parameterValue("1")
                        .applyMethod("pending-reboot")));
        db.create("old", "postgres", r -> r.engineVersion("15").dbParameterGroupName("logical"));
        db.create("new", "postgres", r -> r.engineVersion("17"));
        String old = db.await("old", "available").endpoint().address();
        String next = db.await("new", "available").endpoint().address();
        assertThat(
                        db.sql(
                                "old",
                                Databases.PASSWORD,
                                "CREATE TABLE orders (id serial PRIMARY KEY); INSERT INTO orders SELECT FROM generate_series(1, 1000)"))
                .isEmpty();
        assertThatThrownBy(() -> db.rds.modifyDBInstance(
                        r -> r.dbInstanceIdentifier("old").engineVersion("17")))
                .hasMessageContaining("'Major version upgrades'");

        db.sh(
                "docker exec -e \"PGPASSWORD=$2\" $1 bash -c \"$3\" client \"$4\" $5 $6",
                db.containers("old").getFirst(),
                Databases.PASSWORD,
                CLIENT,
                script,
                old,
                next);

        int rows = Integer.parseInt(db.sql("old", Databases.PASSWORD, "SELECT count(*) FROM orders"));
        assertThat(rows).isGreaterThan(1_001);
        assertThat(db.sql("new", Databases.PASSWORD, "SELECT count(*), nextval('orders_id_seq') FROM orders"))
                .isEqualTo(rows + "|" + (rows + 1));
        db.delete("old");
        db.delete("new");
    }
}
