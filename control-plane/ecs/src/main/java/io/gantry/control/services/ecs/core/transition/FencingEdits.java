package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.command.ConfirmLease;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Fencing;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leases of running tasks in step with {@link Fencing}. A task stops counting as fenced before its worker is
 * told to drop the lease, and counts as fenced only after its worker has confirmed one. So the state never relies on a
 * lease that the worker does not hold.
 */
final class FencingEdits {
    private final Transaction edit;

    FencingEdits(Transaction edit) {
        this.edit = edit;
    }

    /** The policy of a task that is placed now; null if it is never lost. */
    @Nullable DisconnectPolicy atPlacement(Launch launch, @Nullable ServiceKey owner) {
        DisconnectPolicy planned = launch.loss();
        if (planned == null) {
            return null;
        }
        if (!edit.tx.has(Feature.SELECTIVE_FENCING)) {
            return launch.footprint().volume() == null ? planned : new DisconnectPolicy(planned.afterMillis(), false);
        }
        // The policy or the cluster's tags may have changed since the plan was made.
        return owner == null ? planned : new DisconnectPolicy(planned.afterMillis(), !isFenced(owner));
    }

    private boolean isFenced(ServiceKey owner) {
        return Fencing.applies(edit.tx, edit.policy(), owner);
    }

    /** Updates the tasks whose fencing a command may have changed. */
    static void onCommit(Tx tx) {
        if (!tx.has(Feature.FENCING_UPDATES)) {
            return;
        }
        boolean all = tx.level() != tx.before().level()
                || !tx.policy().equals(tx.before().policy());
        Set<ServiceKey> owners = all ? owners(tx, _ -> true) : changedOwners(tx);
        if (!owners.isEmpty()) {
            Transaction edit = Transaction.of(tx);
            owners.forEach(new FencingEdits(edit)::reconcile);
            // The participants have already finished.
            edit.beforeCommit();
        }
        if (all) {
            // Each region's transaction runs this handler too.
            tx.regions().forEach((region, _) -> tx.updateRegion(region, _ -> {}));
        }
    }

    private static Set<ServiceKey> owners(Tx tx, Predicate<String> inCluster) {
        return Stream.concat(
                        tx.get(EcsTables.SERVICES).values().map(Service::key),
                        tx.get(EcsTables.MANAGED_DAEMONS).values().map(ManagedDaemon::key))
                .filter(key -> inCluster.test(key.cluster()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<ServiceKey> changedOwners(Tx tx) {
        var owners = new TreeSet<ServiceKey>();
        forEachChanged(tx, EcsTables.SERVICES, row -> List.of(row.tags(), Fencing.isSingleton(row)), owners::add);
        forEachChanged(tx, EcsTables.MANAGED_DAEMONS, ManagedDaemon::tags, owners::add);
        forEachChanged(
                tx, EcsTables.CLUSTERS, row -> row.spec().tags(), name -> owners.addAll(owners(tx, name::equals)));
        return owners;
    }

    /** Passes on the key of each existing row of which the command has changed {@code part}. */
    private static <K extends Comparable<? super K>, V> void forEachChanged(
            Tx tx, Table<K, V> table, Function<V, Object> part, Consumer<K> changed) {
        SortedTable<K, V> before = tx.before().get(table);
        tx.get(table).forEachChange(before, (key, now) -> {
            V was = before.get(key);
            if (was != null && now != null && !part.apply(was).equals(part.apply(now))) {
                changed.accept(key);
            }
        });
    }

    private void reconcile(ServiceKey owner) {
        boolean fenced = isFenced(owner);
        boolean keepsLeases = Fencing.keepsLeases(edit.tx, edit.policy(), owner);
        edit.before
                .aliveOf(owner)
                .map(task -> edit.task(task.id()))
                .filter(Task::alive)
                .forEach(task -> reconcile(task, fenced, keepsLeases));
    }

    private void reconcile(Task task, boolean fenced, boolean keepsLease) {
        var losses = new LossEdits(edit);
        DisconnectPolicy loss = task.loss();
        if (task.lost() && !losses.awaitsReplacement(task)) {
            losses.giveUp(task);
        } else if (loss != null && loss.wantsLease() != fenced && (fenced || !keepsLease)) {
            store(task, new DisconnectPolicy(loss.afterMillis(), true, fenced ? edit.sequence : 0));
            edit.touch(task);
        }
    }

    private void store(Task task, DisconnectPolicy loss) {
        edit.taskRows().put(task.id(), task.withLoss(loss));
    }

    static Reply confirm(Tx tx, ConfirmLease confirm) {
        Transaction edit = Transaction.of(tx);
        Task task = edit.taskRows().get(confirm.task());
        DisconnectPolicy loss = task == null || !task.alive() ? null : task.loss();
        if (task == null || loss == null || loss.leaseRequest() == 0 || loss.leaseRequest() != confirm.request()) {
            return Transaction.refused(Cause.STALE, "The lease is no longer requested.");
        }
        // In a session that lasts, the guard has the whole delay to act before the task is lost.
        Worker worker = edit.worker(task.worker());
        if (!worker.connected() || worker.session() != confirm.session()) {
            return Transaction.refused(Cause.STALE, "The session has ended.");
        }
        new FencingEdits(edit).store(task, new DisconnectPolicy(loss.afterMillis(), false));
        return Transaction.done();
    }
}
