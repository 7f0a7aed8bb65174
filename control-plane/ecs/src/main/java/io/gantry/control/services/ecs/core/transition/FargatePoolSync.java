package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.WorkerId;
import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Drain;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.SuspectedWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the workers of the {@link FargatePool} and their proxies consistent. It runs within each command, so no
 * placement can see room that another account or region has taken.
 */
final class FargatePoolSync {
    private final Tx home;

    /** The regions whose proxies must all be reconciled, not only those of changed workers. */
    private final Set<AccountRegion> resync = new TreeSet<>();

    private FargatePoolSync(Tx home) {
        this.home = home;
    }

    static void run(Tx home) {
        if (home.regions().size() > 0) {
            new FargatePoolSync(home).run();
        }
    }

    /** Repeats because updating a proxy can stop its tasks, which frees room on the worker. */
    private void run() {
        SortedTable<AccountRegion, State> charged = home.before().regions();
        SortedTable<WorkerId, Worker> copied = home.before().get(EcsTables.WORKERS);
        if (home.level() != home.before().level()) {
            home.regions().forEach((region, _) -> resync.add(region));
        }
        do {
            SortedTable<AccountRegion, State> before = charged;
            charged = home.regions();
            charged.forEachChange(before, (region, after) -> charge(region, before.get(region), after));
            SortedTable<WorkerId, Worker> workers = home.get(EcsTables.WORKERS);
            var changed = new ArrayList<WorkerId>();
            workers.forEachChange(copied, (id, _) -> changed.add(id));
            copied = workers;
            if (!changed.isEmpty() || !resync.isEmpty()) {
                charged.forEach((region, state) -> copy(region, state, changed));
            }
            resync.clear();
        } while (!home.regions().equals(charged));
    }

    /** Applies the change of each proxy's load to its worker. */
    private void charge(AccountRegion region, @Nullable State known, @Nullable State after) {
        if (after == null) {
            return;
        }
        State before = known == null ? State.EMPTY : known;
        if (after.get(EcsTables.CLUSTERS).size()
                        != before.get(EcsTables.CLUSTERS).size()
                || (after.get(EcsTables.TASKS).size()
                        < before.get(EcsTables.TASKS).size())) {
            resync.add(region);
        }
        SortedTable<WorkerId, Worker> old = before.get(EcsTables.WORKERS);
        after.get(EcsTables.WORKERS).forEachChange(old, (id, proxy) -> charge(old.get(id), proxy));
    }

    private void charge(@Nullable Worker before, @Nullable Worker proxy) {
        Worker worker = proxy == null ? null : home.get(EcsTables.WORKERS, proxy.id());
        if (proxy == null || worker == null || !FargatePool.isProxy(proxy)) {
            return;
        }
        Worker charged = FargatePool.charged(worker, before, proxy);
        if (charged.version() != worker.version()) {
            home.put(EcsTables.WORKERS, charged);
            home.announce(new DirtyKeys(Set.of(), Set.of(worker.id()), Map.of(), Set.of()));
        }
    }

    /** Brings the proxies of a region up to date. */
    private void copy(AccountRegion region, State state, List<WorkerId> changed) {
        var ids = new TreeSet<>(changed);
        if (resync.contains(region)) {
            home.get(EcsTables.WORKERS).forEach((id, _) -> ids.add(id));
            ClusterState.of(state)
                    .workersOf(FargatePool.PROXY_CLUSTER)
                    .map(Worker::id)
                    .forEach(ids::add);
        }
        var updates = new ArrayList<Consumer<Transaction>>();
        for (WorkerId id : ids) {
            Worker known = state.get(EcsTables.WORKERS, id);
            Worker wanted = wantedProxy(region, ClusterState.of(state), id);
            if (wanted != null && !wanted.equals(known)) {
                updates.add(edit -> update(edit, known, wanted));
            } else if (wanted == null && known != null && FargatePool.isProxy(known)) {
                updates.add(edit -> {
                    edit.tx.remove(EcsTables.WORKERS, id);
                    edit.tx.remove(SuspectedWorker.TABLE, id);
                });
            }
        }
        if (!updates.isEmpty()) {
            home.updateRegion(region, tx -> updates.forEach(each -> each.accept(Transaction.of(tx))));
        }
    }

    /** A region has proxies while it has a cluster, and for as long as its tasks name them. */
    private @Nullable Worker wantedProxy(AccountRegion region, ClusterState state, WorkerId id) {
        Worker worker = home.get(EcsTables.WORKERS, id);
        Worker known = state.workers().get(id);
        if (known != null && !FargatePool.isProxy(known)) {
            return null;
        }
        boolean admitted =
                worker != null && state.clusters().size() > 0 && FargatePool.admits(home, worker, region.account());
        if (!admitted && (known == null || state.tasksOn(id).findAny().isEmpty())) {
            return null;
        }
        return worker == null ? known : FargatePool.proxy(worker, known, admitted);
    }

    /** Stores a proxy, and treats its tasks as the worker's own were treated. */
    private static void update(Transaction edit, @Nullable Worker known, Worker proxy) {
        WorkerId id = proxy.id();
        edit.tx.put(EcsTables.WORKERS, proxy);
        edit.touch(id);
        if (known == null) {
            return;
        }
        if (proxy.connected() && proxy.session() != known.session()) {
            new LossEdits(edit).recover(id);
        }
        if (proxy.status() != known.status() || !Objects.equals(proxy.drain(), known.drain())) {
            edit.workers().moved(proxy);
            Drain drain = proxy.drain();
            if (drain != null && drain.deadlineAtMillis() != 0) {
                edit.tx.schedule(drain.deadlineAtMillis(), EcsDeadline.END_DRAIN, id.toString());
            }
            edit.drains().reconcile(id);
        }
        if (proxy.impaired() != known.impaired()) {
            new ImpairmentEdits(edit).changed(proxy);
        }
        if (proxy.interruptAtMillis() > known.interruptAtMillis()) {
            edit.interruptions().schedule(id, proxy.interruptAtMillis());
        }
        if (proxy.status() == Worker.Status.INACTIVE) {
            edit.workers().giveUpTasks(id);
        }
    }
}
