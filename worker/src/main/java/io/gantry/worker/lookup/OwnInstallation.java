package io.gantry.worker.lookup;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.Arn;
import io.gantry.worker.session.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The control plane that this worker belongs to.
 *
 * @param endpoints may grow
 * @param key the worker's own
 * @param containerInstanceArn gives null until the worker has registered
 */
public record OwnInstallation(
        List<URI> endpoints, Supplier<AccessKey> key, Supplier<@Nullable String> containerInstanceArn) {
    /** With the client's own retries, enough to outlast an election or a node's restart. */
    private static final int ROUNDS = 10;

    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

    /** A request that any node can answer. */
    interface Request<T> {
        T send(URI node) throws IOException, InterruptedException;
    }

    /** Whether the worker is registered with Amazon ECS, whose endpoints serve no other service. */
    boolean isAmazon() {
        return endpoints.stream().allMatch(LookupSettings::isAmazon);
    }

    /** The worker's key for a task of its own account; null for any other task. */
    ExecutionRole.@Nullable Key keyFor(AcsTask task) {
        Arn worker = Arn.parse(Objects.requireNonNullElse(containerInstanceArn.get(), ""));
        Arn arn = Arn.parse(task.arn());
        if (worker == null || arn == null || !worker.account().equals(arn.account())) {
            return null;
        }
        AccessKey own = key.get();
        return new ExecutionRole.Key(own.id(), own.secret(), own.sessionToken());
    }

    /** Tries one node after the other while the failure is temporary. */
    <T> T onAnyNode(Request<T> request) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
        for (int attempt = 1; ; attempt++) {
            try {
                return request.send(endpoints.get((attempt - 1) % endpoints.size()));
            } catch (IOException failure) {
                boolean late = attempt >= endpoints.size() && System.nanoTime() - deadline > 0;
                if (late
                        || attempt == ROUNDS * endpoints.size()
                        || (failure instanceof AwsException error && !error.isTemporary())) {
                    throw failure;
                }
            }
        }
    }
}
