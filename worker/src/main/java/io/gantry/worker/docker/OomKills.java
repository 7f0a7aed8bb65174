package io.gantry.worker.docker;

import io.gantry.worker.core.FoundContainer.Exit;
import io.gantry.worker.network.Shell;
import java.io.IOException;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds OOM kills in the kernel's log. On a busy machine the container engine misses some, because the container's exit
 * overtakes the event of its cgroup.
 */
final class OomKills {
    private static final Logger log = LoggerFactory.getLogger(OomKills.class);
    private static final int KILLED = 137;

    private OomKills() {}

    /** Adds the reason to an unexplained SIGKILL, if there is evidence. */
    static Exit explain(Exit exit, BooleanSupplier evidence) {
        return exit.reason() == null && Objects.equals(exit.code(), KILLED) && evidence.getAsBoolean()
                ? new Exit(KILLED, DockerFacts.OUT_OF_MEMORY, exit.atMillis(), exit.startedAtMillis())
                : exit;
    }

    static boolean isLogged(String containerId) {
        try {
            return isLogged(containerId, new Shell(null).run("", "dmesg"));
        } catch (IOException failure) {
            log.atDebug().setCause(failure).log("cannot read the kernel's log");
            return false;
        }
    }

    /** Only the victim's cgroup counts: the line also names the one whose process asked for memory. */
    static boolean isLogged(String containerId, String kernelLog) {
        return kernelLog
                .lines()
                .filter(line -> line.contains("oom-kill:"))
                .map(line -> line.replaceFirst(".*?,task_memcg=([^,]*).*|.*", "$1"))
                .anyMatch(cgroup -> cgroup.contains(containerId));
    }
}
