package io.gantry.simulator.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventQueueTest {
    private final EventQueue eventQueue = new EventQueue();
    private final List<String> done = new ArrayList<>();

    private void enter(long atNanos, String what) {
        eventQueue.at(atNanos, () -> done.add(what + "@" + eventQueue.nowNanos()));
    }

    private void pass(long endNanos) {
        while (eventQueue.next(endNanos)) {
            // Each call executes one event.
        }
    }

    @Test
    void whatIsDueAtTheSameTimeHappensInTheOrderInWhichItWasEntered() {
        enter(5, "a");
        enter(3, "b");
        enter(5, "c");
        pass(10);
        assertThat(done).containsExactly("b@3", "a@5", "c@5");
        assertThat(eventQueue.executed()).isEqualTo(3);
    }

    @Test
    void theEndIsNotPartOfTheTimeThatPasses() {
        enter(10, "later");
        pass(10);
        assertThat(done).isEmpty();
        assertThat(eventQueue.nowNanos()).isEqualTo(10);
        pass(11);
        assertThat(done).containsExactly("later@10");
    }

    @Test
    void whatIsCancelledNeverHappensAndWhatIsPastIsDueAtOnce() {
        EventQueue.Entry entry = eventQueue.at(5, () -> done.add("cancelled"));
        entry.cancel();
        pass(7);
        enter(2, "late");
        pass(8);
        assertThat(done).containsExactly("late@7");
    }
}
