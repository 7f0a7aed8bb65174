package io.gantry.control.kernel.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.control.kernel.state.FairShare;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SharedSlotsTest {
    private static final Set<String> ACCOUNTS = Set.of("a", "b");

    @Test
    @Timeout(60)
    void aWaitingAccountDelaysNoOtherAndGetsWhatItReleases() throws Exception {
        var slots = new SharedSlots(8);
        assertThat(slots.acquire(ACCOUNTS, "a", 6, Duration.ZERO)).isTrue();
        assertThat(slots.acquire(ACCOUNTS, "a", 1, Duration.ZERO)).isFalse();
        var waiting = waitForTwo(slots, ACCOUNTS);

        assertThat(slots.acquire(ACCOUNTS, "b", 2, Duration.ZERO)).isTrue();
        slots.release("b", 2);
        assertThat(slots.hasFree(2)).isTrue();
        slots.release("a", 2);
        assertThat(waiting.get()).isTrue();
    }

    @Test
    @Timeout(60)
    void withOneAccountAnonymousCallersGetAllSlotsButOvertakeNoWaiter() throws Exception {
        var slots = new SharedSlots(8);
        Set<String> one = Set.of("a");
        assertThat(slots.acquire(one, FairShare.NO_ACCOUNT, 8, Duration.ZERO)).isTrue();
        var waiting = waitForTwo(slots, one);

        slots.release(FairShare.NO_ACCOUNT, 1);
        assertThat(slots.acquire(one, FairShare.NO_ACCOUNT, 1, Duration.ZERO)).isFalse();
        slots.release(FairShare.NO_ACCOUNT, 1);
        assertThat(waiting.get()).isTrue();
    }

    private static FutureTask<Boolean> waitForTwo(SharedSlots slots, Set<String> accounts) {
        var waiting = new FutureTask<>(() -> slots.acquire(accounts, "a", 2, Duration.ofMinutes(2)));
        Thread thread = Thread.startVirtualThread(waiting);
        Await.THREADS.until("it waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
        return waiting;
    }
}
