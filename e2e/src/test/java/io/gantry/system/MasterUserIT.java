package io.gantry.system;

import static io.gantry.system.EngineContainers.ADMIN_PASSWORD;
import static io.gantry.system.EngineContainers.PASSWORD;
import static io.gantry.system.EngineContainers.SLOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.system.EngineContainers.Member;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the master user of each engine can and cannot do. */
@Tag("db-engines")
final class MasterUserIT {
    private static final String CREDENTIALS = "dbname=shop user=app password=" + PASSWORD;

    @AutoClose
    private final EngineContainers containers = new EngineContainers();

    MasterUserIT() throws Exception {}

    @ParameterizedTest
    @ValueSource(ints = {13, 15, 17, 18})
    void postgresGivesItTheRightsOfRdsButNoFilesOrPrograms(int version) throws Exception {
        Member db = containers.primary("postgres:" + version);
        assertThat(db.sql("""
                        CREATE ROLE other LOGIN PASSWORD '%1$s'; GRANT CREATE ON SCHEMA public TO other;
                        GRANT pg_monitor, pg_signal_backend, rds_replication TO other;
                        CREATE EXTENSION dblink; CREATE EXTENSION postgres_fdw;
                        CREATE TABLE t AS SELECT 7 n;
                        CREATE SERVER s FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', dbname 'shop');
                        CREATE USER MAPPING FOR app SERVER s OPTIONS (user 'app', password '%1$s');
                        CREATE FOREIGN TABLE f (n int) SERVER s OPTIONS (table_name 't');
                        SELECT * FROM f, dblink('host=127.0.0.1 %2$s', 'SHOW synchronous_commit') AS d (v text)
                        """.formatted(PASSWORD, CREDENTIALS))).isEqualTo("7|on");
        assertThat(db.sql("other", "CREATE TABLE theirs AS SELECT 5 n")).isEmpty();
        if (version >= 15) {
            assertThat(db.sql("""
                            GRANT pg_read_all_data TO other; SET session_replication_role = replica; CHECKPOINT;
                            UPDATE theirs SET n = 6; SELECT n FROM theirs;
                            SELECT left(rolpassword, 5) FROM pg_authid WHERE rolname = 'rdsadmin'""")).isEqualTo("6\nSCRAM");
        }
        for (String statement : List.of(
                "GRANT pg_execute_server_program TO app",
                "GRANT pg_read_server_files TO app",
                "CREATE ROLE writer IN ROLE pg_write_server_files",
                "GRANT rdsadmin TO app",
                "ALTER ROLE rdsadmin PASSWORD 'x'",
                "UPDATE pg_authid SET rolsuper = true",
                "COPY t FROM PROGRAM 'true'",
                "COPY t TO '/data/t'",
                "SELECT pg_read_file('/etc/passwd')",
                "SELECT lo_import('/etc/passwd')",
                "CREATE EXTENSION file_fdw",
                "SELECT dblink_connect_u('host=/tmp/gantry user=rdsadmin')")) {
            assertThat(db.sql(statement)).as(statement).containsPattern("permission denied|must be superuser");
        }
        assertThat(db.sql("SELECT dblink_connect('host=/tmp/gantry user=rdsadmin password=x')"))
                .contains("password authentication failed");
        assertThat(db.run("grep -ac ^PGPASSWORD= -z /proc/$(head -n 1 /data/db/postmaster.pid)/environ || true"))
                .isEqualTo("0");
        assertThat(db.log()).doesNotContain(ADMIN_PASSWORD, "ALTER ROLE \"app\"");
    }

    @Test
    void restoredDataOfAnEarlierReleaseGetsTheRightsAndANewAdminPassword() throws Exception {
        Member db = containers.primary("postgres:15");
        db.run("PGPASSWORD=" + ADMIN_PASSWORD + """
                 psql -v ON_ERROR_STOP=1 -h /tmp/gantry -U rdsadmin -c "DROP ROLE rds_replication;
                    UPDATE pg_authid SET rolsuper = false WHERE rolname ~ '^pg_'; GRANT pg_execute_server_program TO app;
                    REVOKE pg_checkpoint FROM rds_superuser; REVOKE ADMIN OPTION FOR pg_monitor FROM rds_superuser"
                rm /data/db/gantry.admin""");
        assertThat(db.sql("COPY (SELECT 1) TO PROGRAM 'cat'")).isEmpty();
        db.reboot("admin_password=another");
        assertThat(db.sql("CHECKPOINT; CREATE ROLE other IN ROLE rds_replication"))
                .isEmpty();
        assertThat(db.sql("COPY (SELECT 1) TO PROGRAM 'cat'")).contains("must be superuser");
        assertThat(db.sql("SET ROLE pg_execute_server_program")).contains("permission denied");
    }

    @Test
    void logicalReplicationMovesRowsAndAnIdleSlotCannotFillTheVolume() throws Exception {
        Member source = containers.primary("postgres:15");
        Member target = containers.primary("postgres");
        String createSlot = "SELECT slot_name FROM pg_create_logical_replication_slot('idle', 'pgoutput')";
        assertThat(source.sql(createSlot)).contains("must be superuser or replication role");
        assertThat(source.tell("parameters=rds.logical_replication=1")
                        .awaitConfigured()
                        .report()
                        .is("pending_restart"))
                .isTrue();
        source.reboot();
        assertThat(source.sql("""
                        CREATE TABLE t (n int PRIMARY KEY); INSERT INTO t VALUES (1); CREATE PUBLICATION p FOR TABLE t;
                        CREATE ROLE reader LOGIN PASSWORD '%s' IN ROLE rds_replication; GRANT SELECT ON t TO reader
                        """.formatted(PASSWORD))).isEmpty();
        SLOW.value("the slot", () -> source.sql("reader", createSlot), "idle"::equals);
        assertThat(target.sql(
                        "CREATE TABLE t (n int PRIMARY KEY); CREATE SUBSCRIPTION s CONNECTION 'host=%s %s' PUBLICATION p"
                                .formatted(source.address, CREDENTIALS)))
                .contains("created replication slot");
        assertThat(source.sql("INSERT INTO t VALUES (2)")).isEmpty();
        SLOW.value("the rows", () -> target.sql("SELECT sum(n) FROM t"), "3"::equals);

        assertThat(target.sql("DROP SUBSCRIPTION s")).contains("dropped replication slot");
        assertThat(source.sql("""
                        CREATE TABLE big AS SELECT repeat('x', 1000) FROM generate_series(1, 120000); DROP TABLE big; CHECKPOINT;
                        """.repeat(2) + "SELECT wal_status FROM pg_replication_slots"))
                .isEqualTo("lost");

        source.reboot("admin_password=restored", "parameters=");
        assertThat(source.sql("SELECT count(*), current_setting('wal_level') FROM pg_replication_slots"))
                .isEqualTo("0|replica");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mysql"})
    void theFilePrivilegeReachesNoFile(String engine) throws Exception {
        Member db = containers.primary(engine);
        String change = engine.equals("mysql")
                ? "user SET File_priv = 'Y'"
                : "global_priv SET Priv = JSON_SET(Priv, '$.access', JSON_VALUE(Priv, '$.access') | 512)";
        assertThat(db.sql("UPDATE mysql." + change + " WHERE User = 'app'; FLUSH PRIVILEGES; CREATE TABLE t (v text)"))
                .isEmpty();
        assertThat(db.sql("SHOW GRANTS")).contains("FILE");
        assertThat(db.sql("SELECT LOAD_FILE('/etc/passwd')")).isEqualTo("NULL");
        assertThat(db.sql("LOAD DATA INFILE '/tmp/gantry/server.key' INTO TABLE t"))
                .contains("--secure-file-priv");
        assertThat(db.sql("SELECT 1 INTO OUTFILE '/data/out'")).contains("--secure-file-priv");
        db.sql("CREATE TABLE placed (v text) ENGINE = MyISAM DATA DIRECTORY = '/tmp/gantry/desired'");
        assertThat(db.run("ls /tmp/gantry/desired")).doesNotContain("placed");

        db.run("echo 'touch /tmp/ran' >/tmp/gantry/desired/999999999-999999999999999-1");
        assertThat(db.reboot().run("ls /tmp"))
                .as("a file that the engine wrote")
                .doesNotContain("ran");
    }

    @Test
    void mysqlHasTheDefaultsOfRdsAndTakesAnAuthenticationPolicy() throws Exception {
        String plugins = "SELECT plugin FROM mysql.user WHERE host = '%' AND user <> 'rdsrepladmin' ORDER BY user";
        String create = "CREATE USER %1$s IDENTIFIED BY '" + PASSWORD + "'; GRANT SELECT ON shop.* TO %1$s;";
        Member old = containers.primary("mysql:8.0");
        assertThat(old.sql("SELECT @@sql_mode; " + plugins)).isEqualTo("NO_ENGINE_SUBSTITUTION\nmysql_native_password");
        old.tell("parameters=authentication_policy=caching_sha2_password,,").awaitConfigured();
        assertThat(old.sql(create.formatted("other") + plugins))
                .isEqualTo("mysql_native_password\ncaching_sha2_password");
        assertThat(old.reboot().sql("SELECT 1")).isEqualTo("1");
        // Earlier releases did not write this file.
        old.run("rm /data/defaults");
        assertThat(old.reboot("parameters=").sql("other", "SELECT @@sql_mode")).contains("STRICT_TRANS_TABLES");

        Member current = containers.primary("mysql:8.4", "parameters=authentication_policy=*:mysql_native_password");
        assertThat(current.sql(plugins)).isEqualTo("mysql_native_password");
        assertThat(current.tell("parameters=authentication_policy=nonsense")
                        .awaitConfigured()
                        .report()
                        .text("rejection"))
                .contains("authentication");
        assertThat(current.reboot("parameters=").sql(create.formatted("other") + plugins))
                .isEqualTo("mysql_native_password\ncaching_sha2_password");
    }
}
