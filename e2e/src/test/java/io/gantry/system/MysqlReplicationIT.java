package io.gantry.system;

import static io.gantry.system.EngineContainers.SLOW;
import static io.gantry.system.EngineContainers.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.system.EngineContainers.Member;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ways in which semi-synchronous replication could lose or invent a commit. */
@Tag("second-copy")
final class MysqlReplicationIT {
    /** The value 1 is written before the copy, into a table without transactions too. */
    private static final String SCHEMA = """
            CREATE TABLE t (n int PRIMARY KEY, b blob); INSERT INTO t VALUES (1, 0x00ff5c27);
            CREATE TABLE old (n int) ENGINE = MyISAM; INSERT INTO old VALUES (1);
            CREATE TABLE heap (n int PRIMARY KEY) ENGINE = MEMORY; INSERT INTO heap VALUES (1);
            CREATE FUNCTION f() RETURNS int RETURN 7;
            CREATE EVENT copied ON SCHEDULE EVERY 1 DAY DO DO 0;
            """;

    private static final String ROWS = "SELECT GROUP_CONCAT(n ORDER BY n) FROM t";

    @AutoClose
    private final EngineContainers containers = new EngineContainers();

    private Member first;
    private Member second;
    private String engine;

    MysqlReplicationIT() throws Exception {}

    private void startInSync(String name) throws Exception {
        engine = name;
        first = containers.primary(engine, "has_standby=true");
        assertThat(first.sql(SCHEMA)).isEmpty();
        second = copyOf(first);
        follow(second, first, "standby_1_2");
    }

    /** A member whose volume is as after a crash of another. */
    private Member copyOf(Member source) throws Exception {
        Member copy = containers.start(engine);
        sh(Databases.PAUSE, source.id);
        sh(
                "root() { echo /proc/$(docker inspect -f '{{.State.Pid}}' $1)/root/data; }; cp -a $(root $1)/* $(root $2)",
                source.id,
                copy.id);
        sh(Databases.RESUME, source.id);
        return copy;
    }

    private static void follow(Member standby, Member primary, String name) throws Exception {
        standby.tell(
                        "role=standby",
                        "initialize=false",
                        "has_standby=true",
                        "synchronous=false",
                        "standby_name=" + name,
                        "primary_address=" + primary.address)
                .awaitConfigured();
        standby.tell("synchronous=true").awaitConfigured();
        primary.tell("synchronous=true").awaitConfigured();
        assertThat(primary.report().is("synchronized")).isTrue();
    }

    /** Leaves a client waiting for its commit. If it is told of success, the file /tmp/acknowledged appears. */
    private void beginCommit(Member member, int value) throws Exception {
        member.run(
                "MYSQL_PWD=%s setsid -f sh -c \"%s -h 127.0.0.1 -u app shop -e 'INSERT INTO t VALUES (%d, NULL)' && touch /tmp/acknowledged\" &>/dev/null"
                        .formatted(EngineContainers.PASSWORD, engine, value));
        SLOW.value("the commit", () -> member.sql("SHOW PROCESSLIST"), text -> text.contains("semi-sync ACK"));
    }

    private static void cutOff(Member member, Member from, String verb) throws Exception {
        sh(Databases.IN_NETWORK + "ip route $3 blackhole $2", member.id, from.address, verb);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mysql"})
    void aFormerPrimaryAcknowledgesNothingAndDoesNotFollowWithWhatOnlyItHas(String name) throws Exception {
        startInSync(name);
        first.sql("""
                CREATE EVENT later ON SCHEDULE EVERY 1 DAY DO DO 0; CREATE EVENT paused ON SCHEDULE EVERY 1 DAY DISABLE DO DO 0;
                UPDATE heap SET n = 2; INSERT INTO t VALUES (2, NULL)""");
        assertThat(second.sql("INSERT INTO t VALUES (9, NULL)")).contains("read-only");
        SLOW.value(
                "the list of disabled events",
                () -> second.sql("SELECT LENGTH(value) FROM mysql.rds_state WHERE name = 'events'"),
                "64"::equals);
        cutOff(first, second, "add");
        beginCommit(first, 3);
        SLOW.value("the silence of the standby", first::report, report -> !report.is("streaming"));

        containers.primary = 2;
        second.tell("role=primary", "synchronous=false", "standby_name=standby_2_1")
                .awaitConfigured();
        assertThat(second.sql("INSERT INTO t VALUES (4, NULL); SELECT HEX(b), f() FROM t JOIN old USING (n)"))
                .isEqualTo("00FF5C27\t7");
        assertThat(second.sql("SELECT event_name, status, definer FROM information_schema.events ORDER BY 1"))
                .isEqualTo("copied\tENABLED\tapp@%\nlater\tENABLED\tapp@%\npaused\tDISABLED\tapp@%");
        first.tell("role=standby", "synchronous=false", "standby_name=standby_2_1", "primary_address=");
        SLOW.value("the demotion", () -> first.sql("SELECT @@read_only"), "1"::equals);
        cutOff(first, second, "del");
        first.tell("primary_address=" + second.address);

        assertThat(SLOW.value("the verdict", first::report, report -> report.is("outdated"))
                        .is("following"))
                .isFalse();
        assertThat(first.run("ls /tmp")).doesNotContain("acknowledged");
        assertThat(second.sql(ROWS)).isEqualTo("1,2,4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mysql"})
    void aChangeOfAnAccountDoesNotLockOutTheStandbyOrTheSupervisor(String name) throws Exception {
        startInSync(name);
        first.tell("start=again", "password_id=2");
        second.tell("start=again").awaitConfigured();
        first.awaitConfigured();

        first.tell("parameters=max_connections=10").awaitConfigured();
        cutOff(first, second, "add");
        first.run("""
                export MYSQL_PWD=%s
                setsid -f %s -h 127.0.0.1 -u app -e 'CREATE USER other' &>/dev/null
                sleep 2
                for n in {1..12}; do setsid -f %2$s -h 127.0.0.1 -u app -e 'DO 0' &>/dev/null; done
                """.formatted(EngineContainers.PASSWORD, engine));
        first.tell("synchronous=false").awaitConfigured();

        assertThat(first.sql("INSERT INTO t VALUES (2, NULL); " + ROWS)).isEqualTo("1,2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mysql"})
    void aFormerPrimaryFollowsAfterAQuietHandoverAndNoPasswordIsLogged(String name) throws Exception {
        startInSync(name);
        first.tell("password_id=2").awaitConfigured();
        SLOW.value(
                "the list of events",
                () -> second.sql("SELECT name FROM mysql.rds_state"),
                text -> text.contains("events"));

        containers.primary = 2;
        second.tell("role=primary", "synchronous=false", "standby_name=standby_2_1", "password_id=2")
                .awaitConfigured();
        assertThat(second.sql("INSERT INTO t VALUES (2, NULL)")).isEmpty();
        follow(first, second, "standby_2_1");

        assertThat(first.sql(ROWS)).isEqualTo("1,2");
        assertThat(first.run("cat /data/db/binlog.0* | grep -ac %s || true".formatted(EngineContainers.PASSWORD)))
                .isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mysql"})
    void onlyTheCurrentStandbyAcknowledgesAndOnlyACompleteOneFollows(String name) throws Exception {
        startInSync(name);
        cutOff(second, first, "add");
        SLOW.value("the silence", second::report, report -> report.is("following") && !report.is("reaches_primary"));
        second.tell("start=again");
        SLOW.value(
                "the restart",
                second::report,
                report -> report.text("configured").equals(report.text("received")));
        assertThat(second.report().is("following")).isFalse();
        cutOff(second, first, "del");
        second.awaitConfigured();

        first.tell("synchronous=false", "standby_name=standby_1_3").awaitConfigured();
        first.tell("synchronous=true");
        SLOW.value("the wait", () -> first.sql("SHOW PROCESSLIST"), text -> text.contains("semi-sync ACK"));
        assertThat(first.report().is("streaming")).isFalse();
        first.tell("synchronous=false").awaitConfigured();
        assertThat(first.sql("INSERT INTO t VALUES (2, NULL)")).isEmpty();
        assertThat(second.sql(ROWS)).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mysql"})
    void aPrimaryThatIsCutOffFromEverythingClosesUntilItsStandbyIsBack(String name) throws Exception {
        startInSync(name);
        cutOff(first, second, "add");
        beginCommit(first, 2);

        SLOW.value("the fence", first::log, log -> log.matches("(?s).*ends its sessions.*ready for connections.*"));
        assertThat(first.sql("SELECT 'served'")).containsAnyOf("init_connect", "Lost connection");
        assertThat(first.run("ls /tmp")).doesNotContain("acknowledged");

        cutOff(first, second, "del");
        SLOW.value("the return", () -> first.sql("SELECT 'served'"), "served"::equals);
        assertThat(first.sql("INSERT INTO t VALUES (3, NULL)")).isEmpty();
    }
}
