package io.gantry.worker.docker;

import com.github.dockerjava.api.model.Ulimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the limit of open files that Fargate containers get. A container engine that may not raise its own hard limit,
 * as in an unprivileged container, fails each start that asks for more.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_Ulimit.html">Ulimit</a>
 */
final class OpenFilesLimit {
    static final String NAME = "nofile";
    private static final Logger log = LoggerFactory.getLogger(OpenFilesLimit.class);
    private static final long FARGATE = 65_535;

    private final PauseContainers pauses;
    private final Lock lock = new ReentrantLock();
    private @Nullable List<Ulimit> known;

    OpenFilesLimit(PauseContainers pauses) {
        this.pauses = pauses;
    }

    /** One limit, or none if only the engine's default works. The first call may start containers. */
    List<Ulimit> get() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (known == null) {
                known = find(hardLimitOfWorker());
            }
            return known;
        } finally {
            lock.unlock();
        }
    }

    /** The engine is tried only on a host that holds the worker below Fargate's limit too. */
    private List<Ulimit> find(long ofWorker) {
        if (ofWorker >= FARGATE || pauses.startsWith(ulimit(FARGATE))) {
            return List.of(ulimit(FARGATE));
        }
        log.atWarn()
                .addKeyValue("hard_limit", ofWorker)
                .log("the engine cannot give Fargate tasks 65535 open files; raise its hard limit");
        return pauses.startsWith(ulimit(ofWorker)) ? List.of(ulimit(ofWorker)) : List.of();
    }

    private static Ulimit ulimit(long files) {
        return new Ulimit(NAME, files, files);
    }

    private static long hardLimitOfWorker() {
        try {
            return Files.readAllLines(Path.of("/proc/self/limits")).stream()
                    .filter(line -> line.startsWith("Max open files"))
                    .mapToLong(line -> Long.parseLong(line.split(" +", -1)[4]))
                    .findFirst()
                    .orElse(FARGATE);
        } catch (IOException notLinux) {
            return FARGATE;
        }
    }
}
