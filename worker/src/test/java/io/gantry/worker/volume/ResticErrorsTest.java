package io.gantry.worker.volume;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("not-quick")
class ResticErrorsTest {
    @ParameterizedTest
    @CsvSource({
        "952.5ms, unexpected HTTP response (503), false",
        "2.91s, unexpected HTTP response (503), false",
        "3.01s, unexpected HTTP response (503), true",
        "12s, EOF, true",
        "1m2.5s, EOF, true",
        "952.5ms, dial tcp 127.0.0.1:1: connect: connection refused, true"
    })
    void onlyShortRetriesAtANodeThatIsReachableAreAwaited(String delay, String cause, boolean permanent) {
        String line = "Save(<data/0a1b2c3d4e>) returned error, retrying after " + delay + ": " + cause;
        assertThat(ResticErrors.isHopelessRetry(line)).isEqualTo(permanent);
    }

    @Test
    void aProgramThatIgnoresTheAbortIsKilledAndItsCauseIsKept() throws Exception {
        String script =
                "trap '' TERM; echo 'Stat(<config/>) returned error, retrying after 1s: dial tcp' >&2; exec sleep 170";
        Programs.Result result = Programs.pipe(ResticErrors::isHopelessRetry, Programs.command("sh", "-c", script));
        assertThat(result.status()).isEqualTo(128 + 9);
        assertThat(ResticErrors.of(result.errors())).hasMessageStartingWith("the backup store is unreachable");
    }
}
