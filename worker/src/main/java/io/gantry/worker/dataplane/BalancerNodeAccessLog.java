package io.gantry.worker.dataplane;

import io.gantry.common.traffic.AccessLogs;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.worker.balancer.AccessLog;
import io.gantry.worker.logs.LogSpool;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the access log of a balancer node in step with its configuration. Called on the main thread. */
final class BalancerNodeAccessLog {
    private static final int REGION_FIELD = 3;

    private final Path directory;
    private @Nullable LogSpool spool;
    private @Nullable AccessLog log;

    BalancerNodeAccessLog(Path directory) {
        this.directory = directory;
    }

    /** Null if the balancer node has no access log. */
    @Nullable AccessLog log() {
        return log;
    }

    void reconcile(BalancerConfig config) {
        List<String> groups = AccessLogs.groups(config);
        if (spool != null && !spool.groups().equals(groups)) {
            close();
        }
        if (spool != null) {
            spool.flushIfDue(System.nanoTime());
        } else if (!groups.isEmpty()) {
            spool = new LogSpool(
                    directory,
                    config.arn().split(":", -1)[REGION_FIELD],
                    groups,
                    AccessLogs.streamPrefix(config.arn()));
            log = new AccessLog(config.arn(), spool::add);
        }
    }

    void close() {
        if (spool != null) {
            spool.flush();
        }
        spool = null;
        log = null;
    }
}
