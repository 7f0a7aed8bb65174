package io.gantry.control.services.engines.plan;

import io.gantry.common.check.Check;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.core.CacheFailover;
import io.gantry.control.services.engines.core.Observation;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.core.Verification;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Says what a server without a primary waits for, and names a command that works in that state. */
record RecoveryAdvice(ServerView view, Observation seen) {
    /** What a server waits for while its roles are unverified. */
    String whileUnverified() {
        var verification = new Verification(view, seen);
        String waits = "The control plane was restored, and waits ";
        return verification
                .awaitedWorker()
                .map(worker ->
                        waits + "for the worker %s, which may have newer data.".formatted(worker.id()) + ifGone(worker))
                .or(() -> verification
                        .awaitedMember()
                        .map(member ->
                                (waits + "for a copy of the data. " + Objects.requireNonNullElse(member.obstacle(), ""))
                                                .strip()
                                        + ifGone(member)))
                .orElseGet(() -> verification.lacksStandby()
                        ? waits
                                + "for a standby, which may have taken over on a worker that it does not know. Give that worker a new key. If there is none, run \"%s\"."
                                        .formatted(forcedFailover())
                        : waits + "for the copies of the data.");
    }

    private String forcedFailover() {
        AccountRegion owner = Check.present(view.state().realm(), "realm").home();
        return view.spec().holdsQueues()
                ? "gantry recover-queues --account %s --region %s".formatted(owner.account(), owner.region())
                : "aws rds reboot-db-instance --db-instance-identifier %s --force-failover".formatted(instance());
    }

    /** Why the primary does not run; null if nothing is known. */
    @Nullable String forPrimary() {
        ServerCopy primary = view.primary();
        if (view.spec().isCache() || view.row() == null) {
            return primary.obstacle();
        }
        if (!primary.isLost(0) || primary.hasFinalSnapshot()) {
            String obstacle = primary.obstacle();
            return obstacle == null ? null : obstacle + ifGone(primary);
        }
        return (primary.volume() == null
                        ? "Its primary is on a worker that the restored control plane does not know. If that worker still exists, give it a new key, and it serves again. "
                        : primary.isGone()
                                ? "The data of its primary is gone. "
                                : "Its worker no longer has the volume of its primary. First check that its disk is mounted. ")
                + withoutPrimary();
    }

    /** What a cache waits for; null if that is nothing, or only its primary. */
    @Nullable String forCache(CacheFailover cache) {
        String obstacle = cache.obstacle();
        return obstacle == null
                ? null
                : obstacle + cache.awaitedReplica().map(this::ifGone).orElse("");
    }

    /** Whether no member of a database can serve again. */
    boolean needsRestore() {
        return !view.spec().isCache()
                && !view.spec().holdsQueues()
                && view.primary().isUnusable()
                && !StandbySeeds.isReady(view)
                && (!view.hasStandbyCopy() || seen.standby().lacksData());
    }

    private String withoutPrimary() {
        ServerCopy standby = view.standby();
        if (StandbySeeds.isReady(view)) {
            return ("Its standby has a snapshot of the primary, and waits for a worker. "
                            + Objects.requireNonNullElse(standby.obstacle(), ""))
                    .strip();
        }
        if (view.hasStandbyCopy() && !seen.standby().lacksData()) {
            if (seen.standby().values().isEmpty()) {
                return ("It waits for its standby. " + Objects.requireNonNullElse(standby.obstacle(), "")).strip()
                        + ifGone(standby);
            }
            return "To go on with its standby, which may lack the last commits, run \"%s\"."
                    .formatted(forcedFailover());
        }
        if (view.spec().holdsQueues()) {
            return "To give up its messages and start the queues empty, run \"%s\".".formatted(forcedFailover());
        }
        return hasSnapshot()
                ? "Restore a snapshot to a new instance; \"aws rds describe-db-%ssnapshots\" lists them."
                        .formatted(isCluster() ? "cluster-" : "")
                : "It has no snapshot. To delete it, run \"aws rds delete-db-instance --db-instance-identifier %s --skip-final-snapshot\"."
                        .formatted(instance());
    }

    private boolean hasSnapshot() {
        return IntStream.rangeClosed(1, view.server().roles().lastMember())
                .mapToObj(view::member)
                .flatMap(member -> EbsState.snapshotsOf(view.state(), member.volumeId()))
                .anyMatch(row -> row.model().completed());
    }

    private String instance() {
        return dimension("DBInstanceIdentifier");
    }

    private boolean isCluster() {
        return !dimension("DBClusterIdentifier").isEmpty();
    }

    private String dimension(String name) {
        return view.spec().dimensions().stream()
                .filter(pair -> pair.getFirst().equals(name))
                .map(List::getLast)
                .findFirst()
                .orElse("");
    }

    /** Data in Ceph needs no command to leave its worker. */
    private String ifGone(ServerCopy member) {
        Worker worker = member.worker();
        return worker == null || member.isShared() ? "" : ifGone(worker);
    }

    private String ifGone(Worker worker) {
        return worker.connected()
                ? ""
                : " If that worker is gone for good, run \"%s\".".formatted(deregistration(worker));
    }

    private String deregistration(Worker worker) {
        boolean hasKey = view.state()
                .get(WorkerKey.TABLE)
                .values()
                .anyMatch(key -> worker.id().equals(key.instance()));
        return hasKey
                ? "gantry workers revoke " + worker.id()
                : "aws ecs deregister-container-instance --force %s--container-instance %s"
                        .formatted(
                                FargatePool.isProxy(worker) ? "" : "--cluster " + worker.cluster() + ' ', worker.id());
    }
}
