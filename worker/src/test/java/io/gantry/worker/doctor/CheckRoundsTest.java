package io.gantry.worker.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.TcsMessage.GantryCheckReportMessage;
import io.gantry.common.acs.TcsMessage.GantryProbePlanMessage;
import io.gantry.common.config.Settings;
import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.time.VirtualTime;
import io.gantry.worker.network.NetworkSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

final class CheckRoundsTest {
    private final VirtualTime time = new VirtualTime();
    private final List<GantryCheckReportMessage> reports = new ArrayList<>();
    private IntPredicate slow = _ -> false;
    private int cheapRuns;
    private int costlyRuns;
    private final CheckRounds rounds = new CheckRounds(
            new CheckRounds.Parts(this::cheap, this::costly, List::of, Map::of, reports::add),
            NetworkSettings.from(Settings.of(null, Map.of())),
            time,
            time,
            time);

    private List<Finding> cheap() {
        return slow.test(++cheapRuns) ? List.of(HostCheck.FSYNC.warning("takes " + cheapRuns, "move it")) : List.of();
    }

    private List<Finding> costly() {
        costlyRuns++;
        return List.of();
    }

    private List<String> reportedChecks() {
        return reports.getLast().report().findings().stream()
                .map(Finding::check)
                .toList();
    }

    @Test
    void aFaultIsReportedWhileItLastsAlthoughItsMeasurementVaries() {
        slow = _ -> true;
        time.advance(Duration.ofSeconds(45));
        assertThat(reportedChecks()).containsExactly("fsync");
        slow = _ -> false;
        time.advance(Duration.ofSeconds(70));
        assertThat(reportedChecks()).isEmpty();
    }

    @Test
    void aFaultThatComesAndGoesIsNeverReported() {
        slow = run -> run % 3 != 0;
        time.advance(Duration.ofMinutes(30));
        assertThat(reports)
                .isNotEmpty()
                .allMatch(each -> each.report().findings().isEmpty());
    }

    @Test
    void aHealthyWorkerDoesLittle() {
        time.advance(Duration.ofHours(1));
        assertThat(List.of(costlyRuns, cheapRuns, reports.size())).containsExactly(6, 60, 120);
    }

    @Test
    void aClockThatDiffersFromTheNodesIsReported() {
        long now = time.nowMillis();
        rounds.accept(new GantryProbePlanMessage(now, now + 60_000, List.of()));
        time.advance(Duration.ofSeconds(35));
        assertThat(reportedChecks()).containsExactly("clock");
    }
}
