package io.gantry.worker.docker;

import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes what stopped tasks leave, in the background. */
final class TaskCleanups {
    private static final Logger log = LoggerFactory.getLogger(TaskCleanups.class);

    /** Leaves the container engine free to start and stop containers. */
    private static final int MAX_CONCURRENT = 2;

    private final Semaphore permits = new Semaphore(MAX_CONCURRENT, true);

    /** Removes something, and may wait for it. */
    interface Cleanup {
        void run() throws InterruptedException;
    }

    void submit(String taskArn, Cleanup cleanup) {
        Thread.startVirtualThread(() -> {
            try {
                permits.acquire();
                try {
                    cleanup.run();
                } finally {
                    permits.release();
                }
            } catch (RuntimeException failure) {
                log.atWarn()
                        .setCause(failure)
                        .addKeyValue("task", taskArn)
                        .log("not all of a stopped task could be removed");
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
