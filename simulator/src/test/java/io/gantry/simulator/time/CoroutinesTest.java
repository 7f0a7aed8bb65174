package io.gantry.simulator.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CoroutinesTest {
    private final EventQueue eventQueue = new EventQueue();
    private final Coroutines coroutines = new Coroutines(eventQueue);
    private final Program program = new Program(new Host("host", eventQueue, new SplittableRandom(1)), bug -> {
        throw new AssertionError(bug);
    });
    private final List<String> done = new ArrayList<>();

    private void note(String what) {
        done.add(what + "@" + eventQueue.nowNanos());
    }

    private void await(CompletableFuture<String> future, long limit) {
        try {
            note(coroutines.await(future, limit, TimeUnit.NANOSECONDS));
        } catch (InterruptedException | ExecutionException | TimeoutException none) {
            note(none.getClass().getSimpleName());
        }
    }

    private void pass(long endNanos) {
        while (eventQueue.next(endNanos)) {
            // Each call executes one event.
        }
    }

    @Test
    void codeThatWaitsGoesOnWhenWhatItWaitsForIsThere() {
        var answer = new CompletableFuture<String>();
        coroutines.begin(program, () -> {
            note("asks");
            await(answer, 100);
            note("ends");
        });
        note("others go on");
        eventQueue.at(30, () -> answer.complete("answer"));
        pass(200);
        assertThat(done).containsExactly("asks@0", "others go on@0", "answer@30", "ends@30");
    }

    @Test
    void waitingEndsAtItsLimit() {
        coroutines.begin(program, () -> await(new CompletableFuture<>(), 100));
        pass(200);
        assertThat(done).containsExactly("TimeoutException@100");
    }

    @Test
    void aPausedProgramGoesOnLater() {
        coroutines.begin(program, () -> await(new CompletableFuture<>(), 100));
        program.pause();
        pass(500);
        assertThat(done).isEmpty();
        program.resume();
        assertThat(done).containsExactly("TimeoutException@500");
    }

    @Test
    void whatWaitsInAProgramThatDiesIsInterrupted() {
        coroutines.begin(program, () -> {
            await(new CompletableFuture<>(), 100);
            await(new CompletableFuture<>(), 100);
        });
        eventQueue.at(20, program::kill);
        pass(200);
        assertThat(done).containsExactly("InterruptedException@20", "InterruptedException@20");
    }
}
