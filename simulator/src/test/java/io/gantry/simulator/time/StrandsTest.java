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

class StrandsTest {
    private final Agenda agenda = new Agenda();
    private final Strands strands = new Strands(agenda);
    private final Program program = new Program(new Host("host", agenda, new SplittableRandom(1)), bug -> {
        throw new AssertionError(bug);
    });
    private final List<String> done = new ArrayList<>();

    private void note(String what) {
        done.add(what + "@" + agenda.nowNanos());
    }

    private void await(CompletableFuture<String> future, long limit) {
        try {
            note(strands.await(future, limit, TimeUnit.NANOSECONDS));
        } catch (InterruptedException | ExecutionException | TimeoutException none) {
            note(none.getClass().getSimpleName());
        }
    }

    private void pass(long endNanos) {
        while (agenda.next(endNanos)) {
            // Each call executes one event.
        }
    }

    @Test
    void codeThatWaitsGoesOnWhenWhatItWaitsForIsThere() {
        var answer = new CompletableFuture<String>();
        strands.begin(program, () -> {
            note("asks");
            await(answer, 100);
            note("ends");
        });
        note("others go on");
        agenda.at(30, () -> answer.complete("answer"));
        pass(200);
        assertThat(done).containsExactly("asks@0", "others go on@0", "answer@30", "ends@30");
    }

    @Test
    void waitingEndsAtItsLimit() {
        strands.begin(program, () -> await(new CompletableFuture<>(), 100));
        pass(200);
        assertThat(done).containsExactly("TimeoutException@100");
    }

    @Test
    void aPausedProgramGoesOnLater() {
        strands.begin(program, () -> await(new CompletableFuture<>(), 100));
        program.pause();
        pass(500);
        assertThat(done).isEmpty();
        program.resume();
        assertThat(done).containsExactly("TimeoutException@500");
    }

    @Test
    void whatWaitsInAProgramThatDiesIsInterrupted() {
        strands.begin(program, () -> {
            await(new CompletableFuture<>(), 100);
            await(new CompletableFuture<>(), 100);
        });
        agenda.at(20, program::kill);
        pass(200);
        assertThat(done).containsExactly("InterruptedException@20", "InterruptedException@20");
    }
}
