package io.gantry.control.services.backup.resource;

import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.check.Check;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.backup.core.DirectoryJob;
import io.gantry.control.services.backup.core.DirectoryJobs;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns directory jobs to workers, and again if a worker is lost. A repository has one job at a time, because
 * restic's pruning locks out the others.
 */
public final class DirectoryJobAssigner {
    private static final Logger log = LoggerFactory.getLogger(DirectoryJobAssigner.class);
    private static final Duration RETRY_DELAY = Duration.ofDays(1);

    private DirectoryJobAssigner() {}

    /** The commands that are due. */
    public static List<Command> reconcile(Scope scope) {
        List<Resource<DirectoryJob>> jobs = DirectoryJobs.TYPE
                .list(scope.state(), "")
                // Deletions can wait.
                .sorted(Comparator.<Resource<DirectoryJob>, Boolean>comparing(row -> isDeletion(row.model()))
                        .thenComparingLong(Resource::createdAtMillis))
                .toList();
        if (jobs.isEmpty()) {
            return List.of();
        }
        List<WorkerId> workers = workers(scope);
        Set<WorkerId> reachable = candidates(scope)
                .filter(worker -> !worker.lost())
                .map(Worker::id)
                .collect(Collectors.toSet());
        Predicate<DirectoryJob> assigned = job -> job.worker() != null && reachable.contains(job.worker());
        Set<String> busy = jobs.stream()
                .map(Resource::model)
                .filter(job -> !job.isFinished() && assigned.test(job))
                .map(DirectoryJob::repository)
                .collect(Collectors.toCollection(HashSet::new));
        var commands = new ArrayList<Command>();
        for (Resource<DirectoryJob> row : jobs) {
            DirectoryJob job = row.model();
            if (job.isFinished()) {
                if (isDeletion(job)) {
                    commands.addAll(endDeletion(scope, row));
                }
            } else if (!assigned.test(job)) {
                WorkerId next = !workers.isEmpty() && busy.add(job.repository())
                        ? workers.get(scope.node().random().nextInt(workers.size()))
                        : null;
                if (!Objects.equals(next, job.worker())) {
                    commands.add(new PutResource(row.withModel(job.assignedTo(next))));
                }
            }
        }
        return commands;
    }

    /** The workers that can start a job now. */
    static List<WorkerId> workers(Scope scope) {
        return candidates(scope)
                .filter(worker -> worker.connected() && !worker.lost() && !worker.impaired())
                .map(Worker::id)
                .toList();
    }

    /** The region's own workers, and those of the Fargate pool that its account may use. */
    private static Stream<Worker> candidates(Scope scope) {
        State root = scope.node().replica().state();
        Stream<Worker> pool = root.isHome(scope.region())
                ? Stream.empty()
                : ClusterState.of(root)
                        .workers()
                        .values()
                        .filter(worker ->
                                FargatePool.admits(root, worker, scope.region().account()));
        return Stream.concat(
                        ClusterState.of(scope.state())
                                .workers()
                                .values()
                                .filter(worker -> !FargatePool.isProxy(worker)),
                        pool)
                .filter(worker -> worker.status() != Worker.Status.INACTIVE
                        && worker.attributes().containsKey(FileSystemKey.CAPABILITY)
                        && worker.attributes().containsKey(GantryVolumeMessage.BACKUP_CAPABILITY));
    }

    private static boolean isDeletion(DirectoryJob job) {
        return job.kind() == DirectoryJob.Kind.FORGET_SNAPSHOT;
    }

    /** A deletion that has failed is repeated under a new id, because a worker runs an id once. */
    private static List<Command> endDeletion(Scope scope, Resource<DirectoryJob> row) {
        DirectoryJob.Status status = Check.present(row.model().status(), row.id());
        Command removal = DirectoryJobs.TYPE.deletion(row.id());
        if (!status.failed()) {
            return List.of(removal);
        }
        if (scope.node().clock().nowMillis() < row.createdAtMillis() + RETRY_DELAY.toMillis()) {
            return List.of();
        }
        log.atWarn()
                .addKeyValue("fileSystem", row.model().repository())
                .addKeyValue("cause", status.error())
                .log("pruning a backup failed and is retried");
        Resource<DirectoryJob> retry =
                Resource.of(scope.node().ids().uuid().toString(), row.model().assignedTo(null));
        return List.of(Command.Atomic.of(List.of(removal, new PutResource(retry))));
    }
}
