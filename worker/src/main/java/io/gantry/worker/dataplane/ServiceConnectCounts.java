package io.gantry.worker.dataplane;

import io.gantry.worker.balancer.core.EndpointCounts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The Service Connect traffic of a worker's running tasks, at most 5 s old.
 *
 * @param sinceMillis when the data plane started; the counts begin at 0 with it
 * @param tasks by the id of the calling task, then by the discovery name that it called
 */
public record ServiceConnectCounts(
        long sinceMillis, Map<String, Map<String, EndpointCounts>> tasks) {

    /** Null if no task of the worker with this data directory has used Service Connect. */
    public static @Nullable ServiceConnectCounts read(Path workerDirectory) throws IOException {
        return DataPlaneFiles.read(
                new DataPlaneProcess(workerDirectory).files().serviceConnectCounts(),
                ServiceConnectCounts.class);
    }
}
