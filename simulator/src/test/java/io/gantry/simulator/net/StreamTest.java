package io.gantry.simulator.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.simulator.net.Network.Conditions;
import io.gantry.simulator.time.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StreamTest {
    private static final long SECOND = 1_000_000_000;

    private final EventQueue eventQueue = new EventQueue();
    private final Network network = new Network(eventQueue, new SplittableRandom(1));
    private final Stream stream = network.stream("a", "b");
    private final List<Integer> arrived = new ArrayList<>();

    private void send(int from, int to) {
        for (int i = from; i < to; i++) {
            int number = i;
            eventQueue.after(i * 1_000L, () -> stream.send(() -> arrived.add(number)));
        }
    }

    private void pass(long nanos) {
        long end = eventQueue.nowNanos() + nanos;
        while (eventQueue.next(end)) {
            // Each call executes one event.
        }
    }

    private static List<Integer> numbers(int to) {
        return IntStream.range(0, to).boxed().toList();
    }

    @Test
    void onABadNetworkEverythingArrivesOnceAndInOrder() {
        network.conditions(new Conditions(1_000_000, 0.3, 0.3, 0.3));
        send(0, 1_000);
        pass(10 * SECOND);
        assertThat(arrived).isEqualTo(numbers(1_000));
    }

    @Test
    void aCutHoldsUpWhatIsSentUntilItIsHealed() {
        network.cut("a", "b");
        send(0, 10);
        pass(30 * SECOND);
        assertThat(arrived).isEmpty();
        network.heal("a", "b");
        pass(15 * SECOND);
        assertThat(arrived).isEqualTo(numbers(10));
    }

    @Test
    void theOtherDirectionIsNotCut() {
        network.cut("b", "a");
        send(0, 10);
        pass(SECOND);
        assertThat(arrived).isEqualTo(numbers(10));
    }

    @Test
    void nothingArrivesOnceTheConnectionIsClosed() {
        network.cut("a", "b");
        send(0, 10);
        pass(SECOND);
        stream.close();
        network.healAll();
        pass(60 * SECOND);
        assertThat(arrived).isEmpty();
    }
}
