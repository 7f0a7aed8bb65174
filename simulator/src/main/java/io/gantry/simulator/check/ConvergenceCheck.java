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
import io.gantry.simulator.rule.InvariantViolation;
import io.gantry.worker.core.ContainerKey;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that the installation converges after all faults are healed: a node leads, all nodes have applied the same
 * commands, all workers are connected, services have their desired tasks or are exempt and say why, and exactly the
 * containers of running tasks run. With tasks that exit repeatedly this never all holds at once, so only a problem that
 * persists over consecutive samples counts.
 */
public final class ConvergenceCheck {
    private static final int PERSISTENT_SAMPLES = 12;

    private final ConvergenceExemptions exemptions = new ConvergenceExemptions();
    private final DrainCheck drainCheck = new DrainCheck(exemptions);
    private final Map<String, Problem> problems = new TreeMap<>();
    private int samples;
    private int changedAtSample;

    /**
     * A deviation from the converged state.
     *
     * @param samples the number of consecutive samples in which it was present
     */
    private record Problem(String text, int samples) {}

    /** Samples the installation; to be called every few seconds. */
    public void sample(World world) {
        samples++;
        Map<String, String> found = findProblems(world);
        problems.keySet().retainAll(found.keySet());
        found.forEach((what, text) -> {
            Problem known = problems.get(what);
            if (known != null
                    && known.samples() >= PERSISTENT_SAMPLES
                    && !known.text().equals(text)) {
                changedAtSample = samples;
            }
            problems.put(what, new Problem(text, known == null ? 1 : known.samples() + 1));
        });
    }

    /** Whether there is no problem, or no persistent one after enough samples. */
    public boolean hasConverged() {
        return problems.isEmpty()
                || (samples >= PERSISTENT_SAMPLES && persistent().isEmpty());
    }

    /** Whether a persistent problem has changed recently. */
    public boolean isChanging() {
        return samples - changedAtSample < PERSISTENT_SAMPLES;
    }

    private List<String> persistent() {
        return problems.values().stream()
                .filter(each -> each.samples() >= PERSISTENT_SAMPLES)
                .map(Problem::text)
                .toList();
    }

    /** Throws unless the installation has converged. */
    public void check(World world) {
        if (!hasConverged()) {
            String all = String.join("; ", persistent()) + "; " + world.group().running();
            throw new InvariantViolation(all).named(getClass().getSimpleName());
        }
    }

    /** The current problems, keyed by subject. */
    private Map<String, String> findProblems(World world) {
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
        state.workers().forEach((id, worker) -> addIfDisconnected(worker, current));
        state.workers().forEach((id, worker) -> drainCheck.addIfAny(state, worker, current));
        state.services().forEach((key, service) -> addIfIncomplete(state, service, current));
        addContainers(world, state, current);
        return current;
    }

    private static void addIfDisconnected(Worker worker, Map<String, String> current) {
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
        if (running < desired && !exemptions.hasTrueReason(state, service)) {
            current.put(
                    "reason of " + service.key(),
                    "%s runs %d of %d tasks, and no event gives a true reason: %s"
                            .formatted(
                                    service.key(),
                                    running,
                                    desired,
                                    service.events().stream()
                                            .limit(5)
                                            .map(Service.Event::message)
                                            .toList()));
        }
        if ((running != desired || alive != desired) && !exemptions.isExempt(state, service)) {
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
