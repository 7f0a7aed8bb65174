package io.gantry.system;

import static io.gantry.system.EngineContainers.SLOW;
import static io.gantry.system.EngineContainers.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.system.EngineContainers.Member;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the scripts of a primary and its standby do by themselves. */
@Tag("multi-az")
final class PostgresStandbyIT {
    @AutoClose
    private final EngineContainers containers = new EngineContainers();

    private final Member first = containers.primary("postgres", "has_standby=true");
    private final Member second = containers.start("postgres");

    PostgresStandbyIT() throws Exception {
        assertThat(first.sql("CREATE TABLE t (n int); INSERT INTO t VALUES (1)"))
                .isEmpty();
        follow(second, first);
        synchronize(second, first);
    }

    private static void follow(Member standby, Member primary) throws Exception {
        standby.tell(
                "role=standby",
                "initialize=false",
                "has_standby=true",
                "synchronous=false",
                "primary_address=" + primary.address);
    }

    private static void synchronize(Member standby, Member primary) throws Exception {
        SLOW.value("the stream", primary::report, report -> report.is("streaming"));
        standby.awaitConfigured().tell("synchronous=true").awaitConfigured();
        primary.tell("synchronous=true").awaitConfigured();
        SLOW.value("the standby", primary::report, report -> report.is("synchronized"));
    }

    private static void promote(Member standby) throws Exception {
        standby.tell("role=primary", "synchronous=false").awaitConfigured();
    }

    private void blackhole(String verb) throws Exception {
        sh(
                "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' $1) ip route $2 blackhole $3",
                first.id,
                verb,
                second.address);
    }

    @Test
    void aPrimaryEndsItsSessionsOnlyWhileItIsCutOffFromBoth() throws Exception {
        assertThat(first.sql("SELECT pg_sleep(40); INSERT INTO t VALUES (2) RETURNING n"))
                .as("without a control plane")
                .isEqualTo("2");

        blackhole("add");
        assertThat(first.sql("INSERT INTO t VALUES (3) RETURNING 'acknowledged'"))
                .contains("connection to server was lost")
                .doesNotContain("acknowledged");
        assertThat(first.sql("SELECT 1")).contains("rejects connection");
        blackhole("del");
        SLOW.value("the standby's return", () -> first.sql("INSERT INTO t VALUES (4) RETURNING n"), "4"::equals);

        blackhole("add");
        SLOW.value("the fence", () -> first.sql("SELECT 1"), output -> output.contains("rejects connection"));
        SLOW.until(
                "the control plane's return",
                () -> first.report().is("ready") && first.sql("SELECT 1").equals("1"));
    }

    @Test
    void aNewStandbyHasTheWalThatIsNotArchivedYet() throws Exception {
        String call = "docker exec $1 bash -c 'eval \"$GANTRY_SCRIPT\"' engine $2";
        String[] marker = sh(call, first.id, "mark_wal 0").split(" ", -1);
        String file = "md5sum /data/db/pg_wal/" + first.sql("SELECT pg_walfile_name('" + marker[1] + "')");
        Member third = containers.start("postgres");

        follow(third, first);
        third.awaitConfigured();

        assertThat(sh("docker exec $1 $2", third.id, file)).isEqualTo(sh("docker exec $1 $2", first.id, file));
    }

    @Test
    void aPrimaryThatHangsRejoinsAfterTheFailover() throws Exception {
        first.hang();
        promote(second);
        assertThat(second.sql("INSERT INTO t VALUES (2)")).isEmpty();
        follow(first, second);
        synchronize(first, second);
        assertThat(first.log()).contains("rewinding from").doesNotContain("It copies");
        promote(first);
        assertThat(first.sql("SELECT sum(n) FROM t")).isEqualTo("3");
    }

    @Test
    void aFormerPrimaryKeepsItsDataUntilACopyIsComplete() throws Exception {
        String table = "test -s /data/db/" + first.sql("CHECKPOINT; SELECT pg_relation_filepath('t')");
        refuse("pg_rewind", "--source-server=port=1");
        refuse("pg_basebackup", "--dbname=port=1");
        first.run("head -c $(($(stat -f -c '%a * %S' /data) - 50000000)) /dev/zero >/data/fill");
        promote(second);
        assertThat(second.sql("INSERT INTO t VALUES (2)")).isEmpty();
        follow(first, second);
        awaitFailure(first, "Allocate more storage");
        first.run(table + " && rm /data/fill");
        awaitFailure(first, "The copy of the primary has failed");
        first.run(table + " && test ! -f /data/incomplete");

        sh("docker exec $1 bash -c 'p=$(command -v pg_basebackup); mv $p.real $p'", first.id);
        synchronize(first, second);
        promote(first);
        assertThat(first.sql("SELECT sum(n) FROM t")).isEqualTo("3");
    }

    /** Makes a program of the first member call a port on which nothing listens. */
    private void refuse(String program, String option) throws Exception {
        sh(
                "docker exec $1 bash -c \"$2\"",
                first.id,
                "p=$(command -v %s); cp $p $p.real; printf '#!/bin/sh\\nexec $0.real \"$@\" %s\\n' >$p"
                        .formatted(program, option));
    }

    private static void awaitFailure(Member member, String text) {
        SLOW.value(text, member::report, report -> report.text("failure").contains(text));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandbyThatLacksWalIsCopiedAgain(boolean lacksRoom) throws Exception {
        if (lacksRoom) {
            second.run("head -c $(($(stat -f -c '%a * %S' /data) - 75000000)) /dev/zero >/data/fill");
        }
        blackhole("add");
        first.tell("synchronous=false").awaitConfigured();
        second.tell("synchronous=false").awaitConfigured();
        SLOW.value("the end of the stream", first::report, report -> !report.is("streaming"));
        assertThat(first.sql("""
                        INSERT INTO t VALUES (2);
                        CREATE TABLE big AS SELECT repeat('x', 1000) FROM generate_series(1, 120000);
                        DROP TABLE big; CHECKPOINT; CHECKPOINT""")).isEmpty();
        blackhole("del");
        SLOW.value("the copy", second::log, log -> log.matches("(?s).*already been removed.*It copies.*"));
        synchronize(second, first);
        promote(second);
        assertThat(second.sql("SELECT sum(n) FROM t")).isEqualTo("3");
    }
}
