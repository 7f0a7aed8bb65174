package io.gantry.control.services.engines.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ObservationTest {
    private static Report report(String text) {
        return Report.parse(text.replace("STAMP", "000000003-000000000000070-1").replace(' ', '\n'));
    }

    private static Observation after(Report... primaries) {
        Observation seen = Observation.NONE;
        for (Report primary : primaries) {
            seen = seen.next(primary, Report.NONE, 5_000, 500);
        }
        return seen;
    }

    @Test
    void aSlowPrimaryCountsAsWhatItLastSaid() {
        Report ready = Report.slow(report("ready=true"));
        Report crashed = Report.slow(report("configured="));
        assertThat(after(Report.NONE, ready, ready).downMillis()).isZero();
        assertThat(after(crashed, crashed).downMillis()).isEqualTo(10_500);
    }

    @Test
    void anUncheckedPrimaryIsNeitherUpNorDown() {
        Report unchecked = Report.slow(null);
        assertThat(after(unchecked, unchecked, unchecked).downMillis()).isZero();
        assertThat(after(Report.NONE, unchecked, unchecked).downMillis()).isEqualTo(5_000);
        assertThat(after(Report.NONE, unchecked, Report.NONE).downMillis()).isEqualTo(10_500);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            true,  IN_SYNC,     ready=true streaming=true, following=true reaches_primary=true configured=STAMP
            true,  IN_SYNC,     ready=true replicas=1,     following=true reaches_primary=true configured=STAMP
            false, IN_SYNC,     ready=true replicas=0,     following=true reaches_primary=true configured=STAMP
            false, CATCHING_UP, ready=true streaming=true, following=true reaches_primary=true configured=STAMP
            false, IN_SYNC,     streaming=true,            following=true reaches_primary=true configured=STAMP
            false, IN_SYNC,     ready=true streaming=true, reaches_primary=true configured=STAMP
            false, IN_SYNC,     ready=true streaming=true, following=true configured=STAMP
            false, IN_SYNC,     ready=true streaming=true, following=true reaches_primary=true configured=1
            """)
    void isSteadyOnlyIfNothingIsInDoubt(boolean steady, Roles.Replication replication, String primary, String standby) {
        var server = new Server(new Roles(3, 1, 2, 2, replication), 70, "", true, 0, Server.Status.NEW);
        assertThat(new Observation(report(primary), report(standby), 0, 0).isSteady(server))
                .isEqualTo(steady);
    }
}
