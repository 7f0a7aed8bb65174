package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.autoscaling.core.Machine;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which workers form the Fargate pool, and who may use them.
 *
 * <p>The pool consists of workers of the home account and region. Clusters there use their rows directly. Each other
 * account and region gets a <em>proxy</em> row for each worker that it may use. A proxy has the worker's id, counts
 * only the local tasks, and has as its total what the tasks of all others leave free. The worker's own row reserves the
 * resources of all tasks.
 */
public final class FargatePool {
    /** The attribute by which a worker joins: {@code containers} or {@code processes}. */
    public static final String ATTRIBUTE = "gantry.fargate-pool";

    /** Followed by an account id, the attribute that opens a worker to that account. */
    public static final String ACCOUNT_ATTRIBUTE = "gantry.fargate-pool.account.";

    /** The cluster of proxies. No cluster of a user has a colon in its name. */
    public static final String PROXY_CLUSTER = "fargate:pool";

    private static final String CONTAINERS = "containers";

    private FargatePool() {}

    public static boolean isProxy(Worker worker) {
        return worker.cluster().equals(PROXY_CLUSTER);
    }

    /** Whether a worker or proxy runs the Fargate tasks of any cluster in its state. */
    public static boolean contains(View view, Worker worker) {
        return view.has(Feature.FARGATE_POOL) && isOffered(worker);
    }

    /** Whether a worker's attributes put it into the pool. */
    public static boolean isOffered(Worker worker) {
        String kind = worker.attributes().get(ATTRIBUTE);
        return !worker.attributes().containsKey(Machine.GROUP_ATTRIBUTE)
                && (CONTAINERS.equals(kind) || "processes".equals(kind));
    }

    /** Whether an account may use a worker. Another account's tasks never run as processes. */
    public static boolean admits(View home, Worker worker, String account) {
        InstallationIdentity identity = home.realm();
        if (identity == null || worker.status() == Worker.Status.INACTIVE || !contains(home, worker)) {
            return false;
        }
        return identity.account().equals(account)
                || (CONTAINERS.equals(worker.attributes().get(ATTRIBUTE))
                        && worker.attributes().containsKey(ACCOUNT_ATTRIBUTE + account));
    }

    /** Why a Fargate task of this account finds no worker at all; it begins with AWS's words. */
    public static String unavailable(ClusterState state) {
        String unavailable = "Capacity is unavailable at this time. ";
        // The reason of an expired job is stored, so all nodes must give the same.
        if (!state.has(Feature.FARGATE_UNAVAILABLE_REASON)) {
            return unavailable + "Please try again later or in a different availability zone.";
        }
        InstallationIdentity realm = state.realm();
        if (realm == null
                || state.state().accounts().size() <= 1
                || state.workers()
                        .values()
                        .anyMatch(worker -> worker.attributes().containsKey(ATTRIBUTE))) {
            return unavailable + "No active worker offers Fargate. The operator can start one, or end a drain.";
        }
        return unavailable
                + ("No worker of the Fargate pool admits the account %1$s. The operator admits an account"
                                + " other than the installation's own with the worker attribute %2$s%1$s=yes.")
                        .formatted(realm.account(), ACCOUNT_ATTRIBUTE);
    }

    /** Whether a worker or proxy is open to accounts other than home. */
    public static boolean isShared(Worker worker) {
        return worker.attributes().keySet().stream().anyMatch(name -> name.startsWith(ACCOUNT_ATTRIBUTE));
    }

    /** The given state, then those of the other accounts and regions with a proxy of a worker. */
    public static List<ClusterState> statesOf(State state, WorkerId worker) {
        var states = new ArrayList<>(List.of(ClusterState.of(state)));
        state.regions().forEach((region, there) -> {
            if (there.get(EcsTables.WORKERS, worker) != null) {
                states.add(ClusterState.of(state.in(region)));
            }
        });
        return states;
    }

    /**
     * The proxy that represents a worker.
     *
     * @param known the current proxy, or null
     * @param admitted false if the proxy remains only for the tasks that it has
     */
    public static Worker proxy(Worker worker, @Nullable Worker known, boolean admitted) {
        WorkerLoad local = known == null ? WorkerLoad.NONE : known.load();
        WorkerLoad others = exchanged(worker.load(), local, WorkerLoad.NONE);
        var attributes = new TreeMap<>(worker.attributes());
        if (!admitted) {
            attributes.remove(ATTRIBUTE);
        }
        var total = new Resources(
                Math.max(0, worker.total().cpuUnits() - others.used().cpuUnits()),
                Math.max(0, worker.total().memoryMib() - others.used().memoryMib()));
        List<HostPort> reserved = Stream.concat(worker.reservedPorts().stream(), others.usedPorts().stream())
                .toList();
        var registration = new WorkerRegistration(
                attributes, List.of(), total, reserved, worker.registeredAtMillis(), null, List.of());
        return new Worker(
                worker.id(),
                PROXY_CLUSTER,
                worker.status(),
                registration,
                local,
                worker.link(),
                1,
                worker.interruptAtMillis(),
                moveClaims(worker),
                worker.drain(),
                worker.impairment(),
                // Not shared, so that one tenant's tasks cannot exclude a worker for another.
                known == null ? null : known.failedStarts());
    }

    /** Updates a worker's reservations after the load of one of its proxies has changed. */
    public static Worker charged(Worker worker, @Nullable Worker before, Worker after) {
        WorkerLoad old = before == null ? WorkerLoad.NONE : before.load();
        List<Claim> claims = before == null || moveClaims(before).equals(moveClaims(after))
                ? worker.claims()
                : Stream.concat(worker.claims().stream().filter(claim -> !claim.isMove()), moveClaims(after).stream())
                        .toList();
        if (old.used().equals(after.used())
                && old.usedPorts().equals(after.usedPorts())
                && claims.equals(worker.claims())) {
            return worker;
        }
        return new Worker(
                worker.id(),
                worker.cluster(),
                worker.status(),
                worker.registration(),
                exchanged(worker.load(), old, after.load()),
                worker.link(),
                worker.version() + 1,
                worker.interruptAtMillis(),
                claims,
                worker.drain(),
                worker.impairment(),
                worker.failedStarts());
    }

    /** A worker and all its proxies have the same claims of moving volumes. */
    private static List<Claim> moveClaims(Worker worker) {
        return worker.claims().stream().filter(Claim::isMove).toList();
    }

    private static WorkerLoad exchanged(WorkerLoad load, WorkerLoad removed, WorkerLoad added) {
        var ports = new ArrayList<>(load.usedPorts());
        removed.usedPorts().forEach(ports::remove);
        ports.addAll(added.usedPorts());
        Resources used = load.used().plus(added.used()).minus(removed.used());
        return new WorkerLoad(used, ports, load.tasks(), load.usedGpus(), load.groups());
    }
}
