package io.gantry.worker.volume;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class FailureTest {
    private final VolumeException unreachable = ResticErrors.of("dial tcp 127.0.0.1:1: connect: connection refused");
    private final VolumeException locked =
            ResticErrors.of("unable to create lock in backend: repository is already locked by PID 7");

    @Test
    void anUnreachableStoreIsRetriedForFifteenMinutes() {
        Failure first = Failure.after(null, unreachable, ofMinutes(100));
        Failure later = Failure.after(first, unreachable, ofMinutes(114));
        assertThat(later.permanent()).isFalse();
        assertThat(later.retryAt()).isEqualTo(ofMinutes(114).plusSeconds(30));
        assertThat(Failure.after(later, unreachable, ofMinutes(115)).permanent())
                .isTrue();
        assertThat(Failure.after(first.withAttemptOf(ofMinutes(120)), unreachable, ofMinutes(220))
                        .permanent())
                .as("after a retry of two hours")
                .isFalse();
    }

    @Test
    void waitingForALockDoesNotCount() {
        Failure waiting = Failure.after(Failure.after(null, locked, ofMinutes(0)), locked, ofMinutes(610));
        assertThat(waiting.permanent()).isFalse();
        assertThat(Failure.after(waiting, unreachable, ofMinutes(611)).permanent())
                .isFalse();
    }

    @Test
    void aMissingProgramNamesItsPackage() {
        assertThatThrownBy(() -> Programs.run("gantry-no-such-program"))
                .hasMessageContaining("is not installed on the worker; install the package");
    }
}
