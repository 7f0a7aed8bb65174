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
 * Once everything has been mended, somebody leads, all nodes have the same log, all workers are connected, services
 * have what they want or a good reason why they cannot, and exactly those containers run whose tasks are meant to.
 * Tasks that end again and again never let all of that be so at the same moment; so what counts is what is wrong at
 * every look for a while.
 */
public final class EverythingIsWell {
    private static final int LASTING = 12;

    private final Excuses excuses = new Excuses();
    private final Leftovers leftovers = new Leftovers(excuses);
    private final Map<String, Trouble> troubles = new TreeMap<>();
    private int looks;
    private int changedAtLook;

    /**
     * Something that is not as it should be.
     *
     * @param looks at which it was so, without one in between at which it was not
     */
    private record Trouble(String text, int looks) {}

    /** Looks at everything; to be called every few seconds. */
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

    /** Whether nothing is wrong, or nothing for long. */
    public boolean isSo() {
        return troubles.isEmpty() || (looks >= LASTING && lasting().isEmpty());
    }

    /** Whether a lasting trouble has changed recently. */
    public boolean isChanging() {
        return looks - changedAtLook < LASTING;
    }

    private List<String> lasting() {
        return troubles.values().stream()
                .filter(each -> each.looks() >= LASTING)
                .map(Trouble::text)
                .toList();
    }

    /** Complains unless it is so. */
    public void check(World world) {
        if (!isSo()) {
            String all = String.join("; ", lasting()) + "; " + world.group().running();
            throw new Broken(all).named(getClass().getSimpleName());
        }
    }

    /** By what it is about. */
    private Map<String, String> trouble(World world) {
        var trouble = new TreeMap<String, String>();
        List<LogNode> nodes = world.group().running();
        LogNode first = nodes.getFirst();
        if (nodes.stream().noneMatch(node -> node.role().leading())) {
            trouble.put("leader", "nobody leads");
        }
        for (LogNode node : nodes) {
            if (node.state().sequence() != first.state().sequence()) {
                trouble.put(
                        node.id(),
                        "%s has applied %d commands, %s %d"
                                .formatted(
                                        node.id(),
                                        node.state().sequence(),
                                        first.id(),
                                        first.state().sequence()));
            }
        }
        ClusterState state = ClusterState.of(first.state());
        state.workers().forEach((id, worker) -> addIfAway(worker, trouble));
        state.workers().forEach((id, worker) -> leftovers.addIfAny(state, worker, trouble));
        state.services().forEach((key, service) -> addIfIncomplete(state, service, trouble));
        addContainers(world, state, trouble);
        return trouble;
    }

    private static void addIfAway(Worker worker, Map<String, String> trouble) {
        if (!worker.connected() && worker.status() != Worker.Status.INACTIVE) {
            trouble.put(worker.id().toString(), "worker %s is away".formatted(worker.id()));
        }
    }

    private void addIfIncomplete(ClusterState state, Service service, Map<String, String> trouble) {
        long running = state.aliveOf(service.key())
                .filter(task -> task.wanted() && task.last() == Status.RUNNING)
                .count();
        long alive = state.aliveOf(service.key()).count();
        if (!service.active()) {
            if (alive > 0) {
                trouble.put(service.key().toString(), "%s is deleted and has %d tasks".formatted(service.key(), alive));
            }
            return;
        }
        int desired = desired(service);
        if ((running != desired || alive != desired) && !excuses.has(state, service)) {
            trouble.put(
                    service.key().toString(),
                    "%s wants %d tasks, %d run of %d: %s"
                            .formatted(
                                    service.key(),
                                    desired,
                                    running,
                                    alive,
                                    service.events().isEmpty()
                                            ? "no event"
                                            : service.events().getFirst().message()));
        }
    }

    private static int desired(Service service) {
        return service.external()
                ? service.deployments().stream().mapToInt(Deployment::desired).sum()
                : service.desiredCount();
    }

    private static void addContainers(World world, ClusterState state, Map<String, String> trouble) {
        var meant = new TreeSet<String>();
        state.everywhere().flatMap(each -> each.tasks().values()).forEach(task -> {
            if (task.last() == Status.RUNNING && !task.lost()) {
                meant.add(task.id().toString());
            }
        });
        var found = new TreeSet<String>();
        for (WorkerMachine machine : world.workers()) {
            for (ContainerKey container : machine.running().values()) {
                found.add(container.taskId());
            }
        }
        for (String id : meant) {
            if (!found.contains(id)) {
                trouble.put(id, "task %s runs for the cluster alone".formatted(id));
            }
        }
        for (String id : found) {
            if (!meant.contains(id) && !mayRun(state, id)) {
                trouble.put(id, "task %s runs, and not for the cluster".formatted(id));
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
