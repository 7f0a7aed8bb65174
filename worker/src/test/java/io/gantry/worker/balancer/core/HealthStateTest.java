package io.gantry.worker.balancer.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.TargetGroupConfig.HealthCheck;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HealthStateTest {
    private static final HealthCheck THREE_UP_TWO_DOWN = new HealthCheck(Protocol.HTTP, 0, "/", 30, 5, 3, 2, "200");

    /** A check passes (+) or fails (-); the state is initial, healthy or unhealthy. */
    @ParameterizedTest
    @CsvSource({"+, h", "-+, ih", "--, iu", "+-+--, hhhhu", "--++-+++, iuuuuuuh"})
    void thresholdsCountConsecutiveChecks(String checks, String expected) {
        HealthState state = HealthState.INITIAL;
        var seen = new StringBuilder();
        for (int i = 0; i < checks.length(); i++) {
            state = state.after(checks.charAt(i) == '+' ? CheckResult.PASSED : CheckResult.TIMEOUT, THREE_UP_TWO_DOWN);
            seen.append(state.verdict() == null ? 'i' : state.verdict().passed() ? 'h' : 'u');
        }
        assertThat(seen).hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource({"200, true", "201, false", "300, true", "399, true", "400, false"})
    void aMatcherHasCodesAndRanges(int code, boolean passes) {
        assertThat(CheckResult.ofCode(code, "200,300-399").passed()).isEqualTo(passes);
    }
}
