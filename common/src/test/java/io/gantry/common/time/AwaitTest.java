package io.gantry.common.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AwaitTest {
    private static final Await BRIEF = Await.atMost(Duration.ofMillis(20)).everyMillis(1);

    @Test
    void pollsInTheCallersThreadUntilThereIsAValue() {
        var polls = new AtomicInteger();
        Thread seen = Await.THREADS
                .everyMillis(0)
                .value("a thread", () -> polls.incrementAndGet() < 3 ? null : Thread.currentThread());
        assertThat(seen).isSameAs(Thread.currentThread());
        assertThat(polls).hasValue(3);
    }

    @Test
    void aTimeoutNamesTheConditionAndTheLastResult() {
        assertThatThrownBy(() -> BRIEF.value("the task", () -> "PENDING", "RUNNING"::equals))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("the task", "PENDING");
    }

    @Test
    void aFailureOfTheConditionEndsTheWait() {
        var failure = new AssertionError("dead");
        assertThatThrownBy(() -> BRIEF.until("x", () -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }

    @Test
    void anIgnoredExceptionIsTheCauseOfTheTimeout() {
        var failure = new ConnectException("refused");
        assertThatThrownBy(() -> BRIEF.ignoring(IOException.class).until("x", () -> {
                    throw failure;
                }))
                .isInstanceOf(AssertionError.class)
                .rootCause()
                .isSameAs(failure);
    }

    @Test
    void aPollThatSucceedsAfterTheLimitCounts() {
        String seen = BRIEF.value("x", () -> {
            Thread.sleep(50);
            return "late";
        });
        assertThat(seen).isEqualTo("late");
    }
}
