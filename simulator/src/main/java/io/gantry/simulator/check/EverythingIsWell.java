package io.gantry.simulator.check;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.simulator.rule.Broken;
import io.gantry.worker.core.ContainerKey;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that the installation converges after all faults are healed: a node leads, all nodes have applied the same
 * commands, all workers are connected, services have their desired tasks or are exempt, and exactly the containers of
 * running tasks run. With tasks that exit repeatedly this never all holds at once, so only a problem that persists over
 * consecutive samples counts.
 */
public final class EverythingIsWell {
    private static final int LASTING = 12;

    private final Excuses excuses = new Excuses();
    private final Leftovers leftovers = new Leftovers(excuses);
    private final Map<String, Trouble> troubles = new TreeMap<>();
    private int looks;
    private int changedAtLook;

    /**
     * A deviation from the converged state.
     *
     * @param samples the number of consecutive samples in which it was present
     */
    private record Trouble(String text, int looks) {}

    /** Samples the installation; to be called every few seconds. */
    public void look(World world) {
        looks++;
        Map<String, String> found = trouble(world);
        troubles.keySet().retainAll(found.keySet());
        found.forEach((what, text) -> {
            Trouble known = troubles.get(what);
            if (known != null && known.looks() >= LASTING && !known.text().equals(text)) {
                changedAtLook = looks;
            }
            troubles.put(what, new Trouble(text, known == null ? 1 : known.looks() + 1));
        });
    }

    /** Whether there is no problem, or no persistent one after enough samples. */
    public boolean isSo() {
        return troubles.isEmpty() || (looks >= LASTING && lasting().isEmpty());
    }

    /** Whether a persistent problem has changed recently. */
    public boolean isChanging() {
        return looks - changedAtLook < LASTING;
    }

    private List<String> lasting() {
        return troubles.values().stream()
                .filter(each -> each.looks() >= LASTING)
                .map(Trouble::text)
                .toList();
    }

    /** Throws unless the installation has converged. */
    public void check(World world) {
        if (!isSo()) {
            String all = String.join("; ", lasting()) + "; " + world.group().running();
            throw new Broken(all).named(getClass().getSimpleName());
        }
    }

    /** The current problems, keyed by subject. */
    private Map<String, String> trouble(World world) {
        var current = new TreeMap<String, String>();
        List<LogNode> nodes = world.group().running();
        LogNode first = nodes.getFirst();
        if (nodes.stream().noneMatch(node -> node.role().leading())) {
            current.put("leader", "nobody leads");
        }
        for (LogNode node : nodes) {
            long applied = node.state().sequence();
            long expected = first.state().sequence();
            if (applied != expected) {
                current.put(
                        node.id(),
                        "%s has applied %d commands, %s %d".formatted(node.id(), applied, first.id(), expected));
            }
        }
        ClusterState state = ClusterState.of(first.state());
        state.workers().forEach((id, worker) -> addIfAway(worker, current));
        state.workers().forEach((id, worker) -> leftovers.addIfAny(state, worker, current));
        state.services().forEach((key, service) -> addIfIncomplete(state, service, current));
        addContainers(world, state, current);
        return current;
    }

    private static void addIfAway(Worker worker, Map<String, String> current) {
        if (!worker.connected() && worker.status() != Worker.Status.INACTIVE) {
            current.put(worker.id().toString(), "worker %s is away".formatted(worker.id()));
        }
    }

    private void addIfIncomplete(ClusterState state, Service service, Map<String, String> current) {
        long running = state.aliveOf(service.key())
                .filter(task -> task.wanted() && task.last() == Status.RUNNING)
                .count();
        long alive = state.aliveOf(service.key()).count();
        if (!service.active()) {
            if (alive > 0) {
                current.put(service.key().toString(), "%s is deleted and has %d tasks".formatted(service.key(), alive));
            }
            return;
        }
        int desired = desired(service);
        if ((running != desired || alive != desired) && !excuses.has(state, service)) {
            String event = service.events().isEmpty()
                    ? "no event"
                    : service.events().getFirst().message();
            current.put(
                    service.key().toString(),
                    "%s wants %d tasks, %d run of %d: %s".formatted(service.key(), desired, running, alive, event));
        }
    }

    private static int desired(Service service) {
        return service.external()
                ? service.deployments().stream().mapToInt(Deployment::desired).sum()
                : service.desiredCount();
    }

    private static void addContainers(World world, ClusterState state, Map<String, String> current) {
        var recorded = new TreeSet<String>();
        state.everywhere().flatMap(each -> each.tasks().values()).forEach(task -> {
            if (task.last() == Status.RUNNING && !task.lost()) {
                recorded.add(task.id().toString());
            }
        });
        var found = new TreeSet<String>();
        for (WorkerMachine machine : world.workers()) {
            for (ContainerKey container : machine.running().values()) {
                found.add(container.taskId());
            }
        }
        for (String id : recorded) {
            if (!found.contains(id)) {
                current.put(id, "task %s runs for the cluster alone".formatted(id));
            }
        }
        for (String id : found) {
            if (!recorded.contains(id) && !mayRun(state, id)) {
                current.put(id, "task %s runs, and not for the cluster".formatted(id));
            }
        }
    }

    /**
     * As in ECS, a standalone task keeps running on a machine that was deregistered by force. An earlier request to
     * stop it may never have reached the machine.
     */
    private static boolean mayRun(ClusterState state, String id) {
        return state.everywhere().anyMatch(each -> {
            Task task = each.tasks().get(TaskId.parse(id));
            Worker worker = task == null ? null : each.workers().get(task.worker());
            boolean deregistered = worker != null && worker.status() == Worker.Status.INACTIVE;
            return task != null && (task.last() == Status.PENDING || (deregistered && task.service() == null));
        });
    }
}
