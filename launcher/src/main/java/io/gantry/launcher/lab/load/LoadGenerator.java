package io.gantry.launcher.lab.load;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.IntPredicate;

/**
 * Starts requests on schedule, however slow the answers are. All {@code gantry chaos} commands use it.
 *
 * @param rate requests a second
 * @param maxOpen while so many have no outcome, the next one waits
 */
public record LoadGenerator(int rate, int maxOpen) {
    /** Starts one request without waiting for it. */
    public interface Sender {
        /**
         * Calls {@code done} once, when the request has its outcome.
         *
         * @param due the time on the clock from which its latency counts
         */
        void send(int request, Duration due, Runnable done);
    }

    /** Sends the requests from number 0 until one is not wanted, and waits for their outcomes. */
    public void run(Stopwatch clock, IntPredicate wanted, Sender sender) throws InterruptedException {
        var open = new Semaphore(maxOpen);
        for (int request = 0; wanted.test(request); request++) {
            Duration due = Duration.ofSeconds(request).dividedBy(rate);
            clock.sleepUntil(due);
            open.acquire();
            sender.send(request, due, open::release);
        }
        open.acquire(maxOpen);
    }
}
