package io.gantry.launcher.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.launcher.lab.Evaluation.Injected;
import io.gantry.launcher.lab.load.Recording;
import io.gantry.launcher.lab.load.TaskSeries;
import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.lab.result.ExperimentResult.*;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;

/** 10 requests a second for 20 s; request number i takes i + 1 ms. */
class EvaluationTest {
    private static final Experiment EXPERIMENT = ExperimentFile.parse("e", """
                    {name: e, service: web, duration: 20s, load: {rate: 10}, faults: [{kind: kill-task}],
                     expect: {error-rate: 10%, p99: 198ms, time-to-recover: 2s, time-to-desired-count: 3s}}
                    """, _ -> Duration.ZERO);
    private static final Injected FIRST = new Injected("a", List.of(), 2, 6);

    private static ExperimentResult result(IntPredicate requestFails, IntPredicate taskMissing, Injected... faults) {
        var requests = new Recording(10, 20);
        for (int i = 0; i < 200; i++) {
            requests.add(i, Duration.ofMillis(i + 1), requestFails.test(i) ? "HTTP 502" : null);
        }
        var samples = new TreeMap<Double, Map<String, TaskCount>>();
        for (int second = 0; second < 20; second++) {
            samples.put(second + 0.5, Map.of("web", new TaskCount(taskMissing.test(second) ? 1 : 2, 2)));
        }
        return new Evaluation(EXPERIMENT, List.of(faults), requests, new TaskSeries(samples))
                .result(URI.create("http://host/"), "default", Instant.EPOCH);
    }

    @Test
    void figuresAtTheirLimitsPass() {
        ExperimentResult result = result(i -> i >= 20 && i < 40, second -> second == 2 || second == 3, FIRST);

        assertThat(result.totals()).isEqualTo(new Totals(200, 20, 100, 198, Map.of("HTTP 502", 20L)));
        assertThat(result.seconds().get(3))
                .isEqualTo(new Second(3, 10, 10, 35, 40, Map.of("web", new TaskCount(1, 2))));
        assertThat(result.expectations()).extracting(Expectation::measured).containsExactly(10.0, 198.0, 2.0, 2.5);
        assertThat(result.passed()).isTrue();
        assertThat(ExperimentResult.fromJson(result.toJson())).isEqualTo(result);
    }

    @Test
    void aRelapseCountsAndAnEarlierErrorDoesNot() {
        assertThat(result(i -> i == 25 || i == 99, _ -> false, FIRST)
                        .faults()
                        .getFirst()
                        .requestsRecoverySeconds())
                .isEqualTo(8);
        FaultRun unaffected =
                result(i -> i == 19, second -> second == 1, FIRST).faults().getFirst();
        assertThat(unaffected.requestsRecoverySeconds()).isZero();
        assertThat(unaffected.tasksRecoverySeconds()).isZero();
    }

    @Test
    void noRecoveryMissesTheExpectation() {
        ExperimentResult result = result(i -> i == 190, second -> second > 4, FIRST);

        assertThat(result.expectations()).extracting(Expectation::measured).containsExactly(0.5, 198.0, null, null);
        assertThat(result.passed()).isFalse();
        assertThat(Summary.of(result))
                .containsPattern("time-to-recover +2 s +not reached +MISSED")
                .contains("e FAILED.");
    }

    @Test
    void eachFaultIsObservedUntilTheNext() {
        var second = new Injected("b", List.of(), 10, 10);

        assertThat(result(i -> i == 29 || i == 129, _ -> false, FIRST, second).faults())
                .extracting(FaultRun::requestsRecoverySeconds)
                .containsExactly(1.0, 3.0);
        assertThat(result(i -> i >= 20 && i <= 129, _ -> false, FIRST, second).faults())
                .extracting(FaultRun::requestsRecoverySeconds)
                .containsExactly(11.0, 3.0);
    }
}
