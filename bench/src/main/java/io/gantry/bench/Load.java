package io.gantry.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;

/** Many callers, each of which waits for an answer before it asks again. */
final class Load {

    private Load() {}

    /** What callers do again and again. */
    interface Call {
        void run() throws Exception;
    }

    /**
     * Lets so many callers work for so long.
     *
     * @throws ExecutionException if a call fails, as figures of failures say nothing
     */
    static Measured run(int callers, Duration time, Call call) throws ExecutionException, InterruptedException {
        return run(Collections.nCopies(callers, call), time);
    }

    /** The same with callers each of which has a call of its own. */
    static Measured run(List<? extends Call> callers, Duration time) throws ExecutionException, InterruptedException {
        long began = System.nanoTime();
        long end = began + time.toNanos();
        var results = new ArrayList<Future<long[]>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Call call : callers) {
                results.add(threads.submit(() -> repeat(call, end)));
            }
        }
        long elapsed = System.nanoTime() - began;
        var took = new ArrayList<long[]>();
        for (Future<long[]> each : results) {
            took.add(each.get());
        }
        return Measured.of(took.stream().flatMapToLong(LongStream::of).toArray(), elapsed);
    }

    private static long[] repeat(Call call, long end) throws Exception {
        LongStream.Builder took = LongStream.builder();
        for (long asked = System.nanoTime(); asked - end < 0; ) {
            call.run();
            long answered = System.nanoTime();
            took.add(answered - asked);
            asked = answered;
        }
        return took.build().toArray();
    }
}
