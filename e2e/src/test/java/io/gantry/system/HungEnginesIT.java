package io.gantry.system;

import static io.gantry.system.EngineContainers.SLOW;
import static io.gantry.system.EngineContainers.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.system.EngineContainers.Member;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The supervisor kills an engine that hangs, and no other. Each test waits for several containers at once. */
@Tag("db-engines")
final class HungEnginesIT {
    private static final String KILLED = "The engine hangs";

    @AutoClose
    private final EngineContainers containers = new EngineContainers();

    HungEnginesIT() throws Exception {}

    @Test
    void eachEngineIsRestartedWithItsData() throws Exception {
        List<Member> databases =
                List.of(containers.primary("postgres"), containers.primary("mariadb"), containers.primary("mysql"));
        Member cache = containers.primary("valkey");
        Member idle = containers.primary("postgres");
        for (Member database : databases) {
            assertThat(database.sql("CREATE TABLE t (n int); INSERT INTO t VALUES (7)"))
                    .isEmpty();
            database.hang();
        }
        assertThat(cache.sql("set k 7")).isEqualTo("OK");
        cache.hang();
        for (Member database : databases) {
            assertThat(database.awaitConfigured().sql("SELECT n FROM t")).isEqualTo("7");
            assertThat(database.log()).containsOnlyOnce(KILLED);
        }
        assertThat(cache.awaitConfigured().sql("get k")).isEqualTo("7");
        assertThat(idle.log()).doesNotContain(KILLED);
    }

    @Test
    void aStopEndsUnlessTheEngineStillWorks() throws Exception {
        Member busy = containers.primary("valkey");
        Member stopped = containers.primary("mariadb");
        Member rebooted = containers.primary("postgres");
        stopped.hang();
        sh("docker kill -s TERM $1", stopped.id);
        // The postmaster still answers, but its shutdown waits for this process.
        rebooted.run("kill -STOP $(grep -la '^postgres: checkpointer' /proc/[0-9]*/cmdline | cut -d/ -f3)");
        rebooted.tell("start=again");

        // For longer than a hang takes to detect, this engine answers nobody, and cannot stop.
        busy.run("export REDISCLI_AUTH=" + EngineContainers.ADMIN_PASSWORD + """
                ; call='valkey-cli -e -s /tmp/gantry/socket --user gantry'
                $call config set busy-reply-threshold 0
                { sleep 5; kill -TERM 1; } &
                timeout 90 $call eval 'while true do end' 0 || [ $? = 124 ]""");
        assertThat(busy.log()).doesNotContain(KILLED);

        SLOW.value("the stop", () -> sh("docker inspect -f '{{.State.Status}}' $1", stopped.id), "exited"::equals);
        assertThat(rebooted.awaitConfigured().log()).containsOnlyOnce(KILLED);
    }
}
