package io.gantry.control.services.ecs.core.dryrun;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.SharedCopies;
import io.gantry.control.services.ebs.core.SnapshotPlan;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Service.Event;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.transition.DirtyKeys;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;

/**
 * Simulates a command and the reconciliation of the services that it touches, on a copy of the state. Tasks reach
 * RUNNING, pass their health checks and stop within one round of ten seconds.
 */
public final class DryRun {
    private static final long ROUND_MILLIS = 10_000;
    private static final int MAX_ROUNDS = 500;

    /** A task without health checks counts as healthy only after a while. */
    private static final int QUIET_ROUNDS = 6;

    private final IdSource ids;
    private final RandomGenerator random;
    private final List<Function<State, List<Command>>> controllers = new ArrayList<>();
    private final Set<UUID> seenEventIds = new HashSet<>();
    private final List<Step> steps = new ArrayList<>();
    private final long began;
    private State root;
    private int nextHostPort = 1_025;
    private long nowMillis;

    private DryRun(ClusterState state, IdSource ids, RandomGenerator random) {
        this.root = state.state();
        this.ids = ids;
        this.random = random;
        this.began = state.nowMillis();
        this.nowMillis = began;
    }

    /**
     * The changes of one round.
     *
     * @param afterMillis since the beginning
     * @param region null for that of the simulated state
     * @param started tasks that are placed
     * @param stopped tasks that are asked to stop
     * @param events the messages of new service events
     */
    public record Step(
            long afterMillis,
            @Nullable AccountRegion region,
            List<Task> started,
            List<Task> stopped,
            List<String> events) {
        public Step {
            started = List.copyOf(started);
            stopped = List.copyOf(stopped);
            events = List.copyOf(events);
        }
    }

    /**
     * The outcome of a dry run.
     *
     * @param reply to the command itself; if it is refused nothing follows
     * @param settled whether nothing more would happen
     * @param after the state in the end
     */
    public record Result(Reply reply, List<Step> steps, boolean settled, ClusterState after) {
        public Result {
            steps = List.copyOf(steps);
        }
    }

    /** Simulates a command until nothing changes any more, or for {@link #MAX_ROUNDS} rounds. */
    public static Result of(ClusterState state, Command command, IdSource ids, RandomGenerator random) {
        return new DryRun(state, ids, random).run(command);
    }

    /**
     * Simulates a drain, in all accounts and regions.
     *
     * @param servers gives the commands with which the services above ECS would answer a state
     */
    public static Result ofDrain(
            ClusterState state,
            WorkerId worker,
            Function<State, List<Command>> servers,
            IdSource ids,
            RandomGenerator random) {
        var run = new DryRun(state, ids, random);
        run.controllers.add(each -> run.finalSnapshots(each, worker));
        run.controllers.add(servers);
        return run.run(new InstanceCommand.DrainWorker(worker, 0, null));
    }

    private Result run(Command command) {
        State before = root;
        var home = new Scope(null);
        Outcome outcome = home.apply(command);
        if (outcome.reply() instanceof Reply.Refused) {
            return new Result(outcome.reply(), List.of(), true, ClusterState.of(before));
        }
        var scopes = new ArrayList<>(List.of(home.following(outcome.changes(), before)));
        new TreeMap<>(outcome.changes().elsewhere())
                .forEach((region, changes) -> scopes.add(new Scope(region).following(changes, before)));
        int quiet = 0;
        for (int round = 0; round < MAX_ROUNDS && quiet < QUIET_ROUNDS; round++) {
            boolean busy = false;
            for (Scope scope : scopes) {
                busy |= scope.advance();
            }
            quiet = busy ? 0 : quiet + 1;
            nowMillis += ROUND_MILLIS;
            home.apply(new Command.Tick());
        }
        return new Result(outcome.reply(), steps, quiet == QUIET_ROUNDS, ClusterState.of(root));
    }

    /** The commands that move volumes off a draining worker: its reports, and the final snapshots. */
    private List<Command> finalSnapshots(State state, WorkerId worker) {
        var commands = new ArrayList<Command>();
        for (VolumeCopy copy : EbsState.copiesOn(state, worker).toList()) {
            Resource<EbsVolume> row = EbsState.VOLUMES.find(state, copy.key().volumeId());
            if (row != null && copy.pool() != null) {
                commands.add(
                        new SharedCopies.Report(copy.key(), row.model().use().sinceMillis(), null));
            }
        }
        EbsState.pendingOn(state, worker).forEach(row -> commands.add(new Snapshots.End(row.id(), row.id(), null)));
        new SnapshotPlan(state, new InstanceHosts(), nowMillis)
                .finalSnapshots(random)
                .forEach(commands::add);
        return commands;
    }

    /** The services of one account and region that the command touched. */
    private final class Scope {
        private final @Nullable AccountRegion region;
        private final Set<ServiceKey> services = new TreeSet<>();
        private ClusterState before;

        Scope(@Nullable AccountRegion region) {
            this.region = region;
            this.before = state();
        }

        Scope following(Changes changes, State initial) {
            before = ClusterState.of(region == null ? initial : initial.in(region));
            services.addAll(DirtyKeys.of(changes).services());
            before.services().forEach((_, service) -> service.events().forEach(each -> seenEventIds.add(each.id())));
            return this;
        }

        private ClusterState state() {
            return ClusterState.of(region == null ? root : root.in(region));
        }

        Outcome apply(Command command) {
            Outcome outcome =
                    Transitions.apply(root, region == null ? command : new Command.Within(region, command), nowMillis);
            root = outcome.state();
            return outcome;
        }

        /** Runs one round, and returns whether anything happened. */
        boolean advance() {
            for (var controller : controllers) {
                controller.apply(state().state()).forEach(this::apply);
            }
            boolean planned = plan();
            boolean reported = simulateAgents();
            before = state();
            return planned || reported || isDraining();
        }

        /** Whether the services had anything to do in this round. */
        private boolean plan() {
            for (ServiceKey key : services) {
                Service service = state().services().get(key);
                CommitPlan plan = service == null ? null : Reconciler.next(state(), service, ids, random);
                if (plan != null) {
                    apply(plan);
                }
            }
            var started = new ArrayList<Task>();
            var stopped = new ArrayList<Task>();
            for (ServiceKey key : services) {
                state().aliveOf(key).forEach(task -> {
                    Task earlier = before.tasks().get(task.id());
                    if (earlier == null) {
                        started.add(task);
                    } else if (earlier.wanted() && !task.wanted()) {
                        stopped.add(task);
                    }
                });
            }
            List<String> events = events();
            if (started.isEmpty() && stopped.isEmpty() && events.isEmpty()) {
                return false;
            }
            steps.add(new Step(nowMillis - began, region, started, stopped, events));
            return true;
        }

        private List<String> events() {
            var events = new ArrayList<String>();
            for (ServiceKey key : services) {
                Service service = state().services().get(key);
                List<Event> all = service == null ? List.of() : service.events().reversed();
                all.stream()
                        .filter(each -> seenEventIds.add(each.id()))
                        .map(Event::message)
                        .forEach(events::add);
            }
            return events;
        }

        /** Reports the status changes that agents would report; returns whether there were any. */
        private boolean simulateAgents() {
            var seen = new ArrayList<Observation>();
            for (ServiceKey key : services) {
                state().aliveOf(key)
                        .filter(task -> isConnected(task))
                        .filter(task -> task.mustStop() || task.last() == Status.PENDING)
                        .map(task -> observationOf(state(), task))
                        .forEach(seen::add);
            }
            if (!seen.isEmpty()) {
                apply(new TaskCommand.ObserveTasks(seen));
            }
            return passTargetChecks() || !seen.isEmpty();
        }

        private boolean isDraining() {
            return services.stream().flatMap(state()::aliveOf).anyMatch(task -> !task.wanted() && !task.mustStop());
        }

        /** Whether any new target was there to become healthy. */
        private boolean passTargetChecks() {
            var reports = new ArrayList<TargetReport>();
            for (ServiceKey key : services) {
                state().aliveOf(key)
                        .filter(task -> task.targets() != null)
                        .flatMap(task ->
                                Targets.ofOwner(state().state(), task.id().toString()))
                        .filter(target -> target.health() == TargetRow.Health.INITIAL)
                        .forEach(target -> reports.add(new TargetReport(target.registrationKey(), true, null, null)));
            }
            if (!reports.isEmpty()) {
                apply(new Targets.ReportHealth(reports));
            }
            return !reports.isEmpty();
        }

        private boolean isConnected(Task task) {
            Worker worker = state().workers().get(task.worker());
            return worker != null && worker.connected();
        }
    }

    /** A task in bridge or host mode becomes a target only once its ports are known. */
    private List<NetworkBinding> bindingsOf(ClusterState state, Task task, String container) {
        TaskDefinitionRow row = state.taskDefinitions().get(task.taskDefinition());
        return row == null || task.attachment() != null
                ? List.of()
                : row.definition().containerDefinitions().stream()
                        .filter(each -> each.name().equals(container))
                        .flatMap(each -> each.portMappings().stream())
                        .filter(mapping -> mapping.containerPort() != null)
                        .map(mapping -> NetworkBinding.builder()
                                .containerPort(mapping.containerPort())
                                .protocol(mapping.protocolAsString())
                                .hostPort(
                                        mapping.hostPort() == null || mapping.hostPort() == 0
                                                ? nextHostPort++
                                                : mapping.hostPort())
                                .build())
                        .toList();
    }

    private Observation observationOf(ClusterState state, Task task) {
        Status status = task.wanted() ? Status.RUNNING : Status.STOPPED;
        List<ContainerSeen> containers = task.containers().stream()
                .map(each -> new ContainerSeen(
                        each.name(),
                        status,
                        task.wanted() ? null : 143,
                        null,
                        null,
                        null,
                        task.wanted() ? bindingsOf(state, task, each.name()) : null,
                        each.health() == Health.UNCHECKED ? null : Health.HEALTHY))
                .toList();
        return new Observation(task.id(), status, null, containers, 0, 0, 0);
    }
}
