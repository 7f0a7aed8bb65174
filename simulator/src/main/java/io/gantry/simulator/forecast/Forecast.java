package io.gantry.simulator.forecast;

import io.gantry.common.table.SortedTable;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.cloudwatch.core.MetricSegments;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.TraceWriter;
import io.gantry.simulator.check.Step;
import io.gantry.simulator.load.Client;
import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.node.ControlNode;
import io.gantry.simulator.node.InitialConditions;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.simulator.time.EventQueue;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Predicts the effect of incidents on an existing installation. It continues from the installation's state on simulated
 * machines, with the logic of real nodes and workers; no call leaves the simulation.
 */
public final class Forecast {
    private static final LogNode.Limits LOG = new LogNode.Limits(10_000, 1_000);
    private static final long SECOND_NANOS = 1_000_000_000;

    /** Longer than the default time until the tasks of a failed machine count as lost. */
    private static final Duration QUIET = Duration.ofMinutes(3);

    /** Workers connect within this time, as after a restart of all nodes. */
    private static final long SPREAD_NANOS = 2 * SECOND_NANOS;

    private final ClusterState from;
    private final ForecastRequest forecastRequest;
    private final Consumer<String> trace;
    private final SplittableRandom random;
    private final ServiceMonitor monitor;
    private final World world;
    private final TraceWriter traceWriter;
    private final Operator operator;
    private final ReportBuilder reportBuilder;
    private final Environment environment;
    private final Activities activities;

    /**
     * Prepares a forecast.
     *
     * @param from the state of the account and region to forecast
     * @param trace receives the trace, one timestamped line at a time
     * @throws InvalidForecastRequestException if the request does not fit the state
     */
    public Forecast(ClusterState from, ForecastRequest forecastRequest, Consumer<String> trace) {
        if (from.workers().values().noneMatch(Worker::connected)) {
            throw new InvalidForecastRequestException(
                    "No container instance was connected when the snapshot was saved, so nothing could run.");
        }
        forecastRequest.incidents().forEach(incident -> incident.check(from));
        this.from = withoutStoredMetrics(from);
        this.forecastRequest = forecastRequest;
        this.trace = trace;
        random = new SplittableRandom(forecastRequest.seed());
        var eventQueue = new EventQueue(from.nowMillis());
        monitor = new ServiceMonitor(this.from, eventQueue, this::applied);
        world = new World(
                random.split(),
                forecastRequest.nodes(),
                LOG,
                monitor,
                eventQueue,
                new InitialConditions(
                        this.from,
                        forecastRequest.programs()::image,
                        Hooks.of(from, forecastRequest.incidents()),
                        false));
        traceWriter = new TraceWriter(world, this::writeTrace);
        operator = new Operator(new Client(world, "operator", random.split()), monitor::state);
        environment = new Environment(world, monitor, forecastRequest.assumptions());
        activities = new Activities(() -> eventQueue.nowNanos() / SECOND_NANOS);
        reportBuilder = new ReportBuilder(monitor, environment, activities);
    }

    /** A snapshot lists metric segments but lacks their content, so reading them would fail. */
    private static ClusterState withoutStoredMetrics(ClusterState state) {
        return ClusterState.of(state.state().with(MetricSegments.SEGMENTS, SortedTable.empty()));
    }

    private void applied(Step step) {
        traceWriter.applied(step);
        activities.applied(step);
        environment.provider.applied(step);
    }

    private void writeTrace(String line) {
        double seconds = world.eventQueue().nowNanos() / (double) SECOND_NANOS;
        trace.accept(String.format(Locale.ROOT, "%9.3f %s", seconds, line));
    }

    /** Runs the forecast. */
    public Report run() {
        begin();
        EventQueue eventQueue = world.eventQueue();
        long end = forecastRequest.length().toNanos();
        long last = canAutoscale() ? end : 0;
        for (Incident incident : forecastRequest.incidents()) {
            last = Math.max(last, incident.at().toNanos());
            eventQueue.at(incident.at().toNanos(), () -> applyIncident(incident));
        }
        long tickNanos = 0;
        do {
            tickNanos += SECOND_NANOS;
            while (eventQueue.next(tickNanos)) {
                monitor.throwIfFailed();
            }
            monitor.update(tickNanos);
            environment.tick();
        } while (tickNanos < end && (tickNanos < last + QUIET.toNanos() || !monitor.isQuiet(tickNanos, QUIET)));
        return reportBuilder.report(tickNanos / SECOND_NANOS, forecastRequest.incidents());
    }

    /** Autoscaling can act long after the last change, so such a forecast never ends early. */
    private boolean canAutoscale() {
        long endMillis = from.nowMillis() + forecastRequest.length().toMillis();
        return AutoScalingState.hasGroups(from.state())
                || forecastRequest.incidents().stream().anyMatch(Incident.LoadChange.class::isInstance)
                || ScalingState.ACTIONS
                        .list(from.state(), "")
                        .anyMatch(action -> action.model().dueMillis() < endMillis);
    }

    /** Starts the nodes, and the workers that were connected in the snapshot. */
    private void begin() {
        world.nodes().forEach(ControlNode::start);
        environment.provider.start();
        var restorer = new WorkerRestorer(from);
        from.workers()
                .values()
                .filter(Worker::connected)
                .map(worker -> restorer.machine(world, worker))
                .forEach(machine -> world.eventQueue().after(random.nextLong(SPREAD_NANOS), machine::start));
    }

    private void applyIncident(Incident incident) {
        long now = world.eventQueue().nowNanos();
        if (now > 0 || !(incident instanceof Incident.LoadChange)) {
            monitor.incident(now);
        }
        writeTrace(incident.text());
        long second = now / SECOND_NANOS;
        switch (incident) {
            case Incident.Loss loss -> reportBuilder.add(second, loss, lose(loss.machines()));
            case Incident.LoadChange change -> {
                environment.loads.set(change.load());
                reportBuilder.add(second, change, new Outcome());
            }
            case Incident.Drain drain ->
                reportBuilder.add(second, drain, operator.drain(drain.machines().in(monitor.state())));
            case Incident.Deployment deployment ->
                reportBuilder.add(
                        second, deployment, operator.deploy(deployment.change().request()));
        }
    }

    private Outcome lose(Machines machines) {
        environment.provider.fail(machines);
        int lost = 0;
        int tasks = 0;
        for (Worker worker : machines.in(monitor.state())) {
            WorkerMachine machine = world.instance(worker.id());
            if (machine != null) {
                List<Task> there = monitor.state()
                        .aliveOn(worker.id())
                        .filter(Task::wanted)
                        .toList();
                there.forEach(reportBuilder::lost);
                world.remove(machine);
                lost++;
                tasks += there.size();
            }
        }
        return Outcome.of("%d %s with %d %s"
                .formatted(
                        lost,
                        lost == 1 ? "container instance" : "container instances",
                        tasks,
                        tasks == 1 ? "task" : "tasks"));
    }
}
