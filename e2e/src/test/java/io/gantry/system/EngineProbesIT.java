package io.gantry.system;

import static io.gantry.system.EngineContainers.SLOW;
import static io.gantry.system.EngineContainers.sh;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.plan.DesiredState;
import io.gantry.system.EngineContainers.Member;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a probe reports of an engine that is slow, hangs, or lacks data. */
@Tag("db-engines")
final class EngineProbesIT {
    @AutoClose
    private final EngineContainers containers = new EngineContainers();

    EngineProbesIT() throws Exception {}

    /** Three busy processes compete with the engine for a share of a core. */
    private static void starve(Member member, double cores) throws Exception {
        member.run("for n in 1 2 3; do (until [ -f /tmp/end ]; do :; done) &>/dev/null & done");
        member.throttle(cores);
    }

    private static void release(Member member) throws Exception {
        member.throttle(null);
        member.run("touch /tmp/end");
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgres", "mariadb", "mysql", "valkey"})
    void anEngineWithoutCpuIsSlowAndOneThatHangsIsDown(String engine) throws Exception {
        Member member = containers.primary(engine);
        starve(member, 0.01);
        SLOW.until("a slow report", () -> {
            Report report = member.report();
            assertThat(report.is("ready")).as("%s", report).isTrue();
            return report.isSlow();
        });
        release(member);
        SLOW.value("a prompt report", member::report, report -> report.is("ready") && !report.isSlow());

        member.hang();
        assertThat(member.report().values()).containsKey("configured").doesNotContainKeys("ready", "slow", "unchecked");
    }

    @Test
    void aProbeReplacesItsSessionIfThatEndsOrHangs() throws Exception {
        Member member = containers.primary("postgres");
        String signal = "kill -%s $(grep -la '^postgres: rdsadmin rdsadmin' /proc/[0-9]*/cmdline | cut -d/ -f3)";
        member.run(signal.formatted("TERM"));
        assertThat(member.report().is("ready")).isTrue();
        member.run(signal.formatted("STOP"));
        SLOW.value("another session", member::report, report -> report.is("ready"));
        assertThat(member.log()).doesNotContain("The engine");
    }

    @Test
    void aStandbyGetsInSyncWithLittleCpuAndNoticesAPrimaryThatHangs() throws Exception {
        Member primary = containers.primary("postgres", "has_standby=true");
        Member standby = containers.start("postgres");
        starve(primary, 0.02);
        starve(standby, 0.02);
        standby.tell("role=standby", "initialize=false", "has_standby=true", "primary_address=" + primary.address);
        SLOW.value("the copy", standby::log, log -> log.contains("It copies"));
        primary.throttle(0.2);
        standby.throttle(0.2);
        SLOW.value("the stream", primary::report, report -> report.is("streaming"));
        primary.throttle(0.02);
        standby.throttle(0.02);
        standby.tell("synchronous=true").awaitConfigured();
        primary.tell("synchronous=true").awaitConfigured();
        SLOW.value("the standby", primary::report, report -> report.is("synchronized"));
        assertThat(primary.log() + standby.log()).doesNotContain("The engine");

        release(primary);
        release(standby);
        SLOW.value("the primary", standby::report, report -> report.is("reaches_primary") && !report.isSlow());
        primary.hang();
        assertThat(standby.report().values()).containsEntry("following", "true").doesNotContainKey("reaches_primary");
    }

    @Test
    void aMemberSaysWhetherItHasDataAlsoWithoutADesiredState() throws Exception {
        Member member = containers.start("postgres");
        assertThat(hasDataAfter(member, "mkdir /data/new")).isEqualTo("false");
        assertThat(hasDataAfter(member, "mv /data/new /data/copy")).isEqualTo("true");
        assertThat(hasDataAfter(member, "mv /data/copy /data/db; touch /data/incomplete"))
                .isEqualTo("false");
        assertThat(hasDataAfter(member, "echo changed >/data/incomplete")).isEqualTo("false");
        assertThat(hasDataAfter(member, "rm /data/incomplete")).isEqualTo("true");
    }

    private static String hasDataAfter(Member member, String script) throws Exception {
        member.run(script);
        return member.report().text("has_data");
    }

    @Test
    void aContainerOfThePreviousReleaseIsProbed() throws Exception {
        String script = sh("""
                for name in postgres-roles postgres-replication postgres-archive postgres watchdog supervisor; do
                  git show "4dcff8aa:control-plane/managed-services/src/main/resources/io/gantry/control/services/engines/plan/$name.sh"
                done""");
        Member member = containers.start("postgres", script);
        assertThat(member.report().text("has_data")).isEqualTo("false");
        assertThat(member.tell().awaitConfigured().report().values())
                .containsEntry("has_data", "true")
                .containsEntry("connections", "0");
    }

    @Test
    void aNodeOfThePreviousReleaseGetsAReport() throws Exception {
        Member member = containers.primary("postgres");
        String[] arguments = Stream.concat(Stream.of(member.id), DesiredState.command("probe").stream())
                .toArray(String[]::new);
        SLOW.value("the report", () -> Report.parse(sh("docker exec \"$@\"", arguments)), report -> report.is("ready"));
    }
}
