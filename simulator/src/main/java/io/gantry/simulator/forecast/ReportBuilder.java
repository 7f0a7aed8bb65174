package io.gantry.simulator.forecast;

import io.gantry.common.model.Resources;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.forecast.Report.IncidentReport;
import io.gantry.simulator.forecast.Report.LostTask;
import io.gantry.simulator.forecast.Report.ServiceReport;
import io.gantry.simulator.forecast.Report.ZoneCapacity;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Collects the results of a forecast and builds its report. */
final class ReportBuilder {
    private static final long SECOND_NANOS = 1_000_000_000;

    private final ServiceMonitor monitor;
    private final Environment environment;
    private final Activities activities;
    private final List<Event> events = new ArrayList<>();
    private final List<LostTask> tasks = new ArrayList<>();

    private record Event(long atSeconds, Incident incident, Outcome outcome) {}

    ReportBuilder(ServiceMonitor monitor, Environment environment, Activities activities) {
        this.environment = environment;
        this.activities = activities;
        this.monitor = monitor;
    }

    void add(long atSeconds, Incident incident, Outcome outcome) {
        events.add(new Event(atSeconds, incident, outcome));
    }

    /** The machine of a task has failed. */
    void lost(Task task) {
        monitor.lost(task);
        boolean again = monitor.state().jobs().rows().get(task.id()) != null;
        if (task.service() == null && !again) {
            tasks.add(new LostTask(
                    task.cluster(),
                    task.id().toString(),
                    task.group(),
                    task.taskDefinition().toString()));
        }
    }

    /**
     * Builds the report.
     *
     * @param planned all incidents, also those that did not happen in time
     */
    Report report(long seconds, List<Incident> planned) {
        ClusterState state = monitor.state();
        List<IncidentReport> incidents =
                events.stream().map(each -> incidentReport(state, each)).toList();
        List<ServiceReport> services = state.services()
                .values()
                .filter(Service::active)
                .map(each -> service(state, each))
                .toList();
        boolean whole = incidents.stream().allMatch(IncidentReport::good)
                && services.stream().allMatch(ServiceReport::whole)
                && environment.balancers.down().isEmpty();
        return new Report(
                whole,
                seconds,
                incidents,
                services,
                tasks,
                capacities(state),
                environment.balancers.report(),
                environment.loads.report(),
                activities.all(),
                warnings(state.state(), seconds, planned));
    }

    private List<String> warnings(State state, long seconds, List<Incident> planned) {
        var warnings = new ArrayList<String>();
        for (String balancer : environment.balancers.down()) {
            warnings.add("The load balancer %s is down: no remaining container instance hosts it.".formatted(balancer));
        }
        ScalingState.TARGETS
                .list(state, "")
                .filter(row -> !ScalingState.ofTarget(state, ScalingState.POLICIES, row.id())
                        .isEmpty())
                .map(row -> row.model().service())
                .filter(service -> !environment.loads.isStated(service))
                .forEach(service -> warnings.add(
                        "The scaling policies of %s get no CPU or request metrics; state its load with --load."
                                .formatted(service)));
        planned.stream()
                .filter(incident -> incident.at().toSeconds() >= seconds)
                .forEach(incident -> warnings.add(
                        "Not simulated, as it is after the end of --minutes: %s.".formatted(incident.text())));
        return warnings;
    }

    private static IncidentReport incidentReport(ClusterState state, Event event) {
        Outcome outcome = event.outcome();
        return new IncidentReport(
                event.atSeconds(),
                event.incident().text(),
                outcome.errors().isEmpty() && outcome.rollouts().stream().allMatch(each -> each.isGood(state)),
                Stream.of(
                                outcome.notes().stream(),
                                outcome.errors().stream(),
                                outcome.rollouts().stream().map(each -> each.text(state)))
                        .flatMap(lines -> lines)
                        .toList());
    }

    private ServiceReport service(ClusterState state, Service service) {
        ServiceStatistics statistics = monitor.statisticsOf(service.key());
        long incomplete = statistics.incompleteNanos();
        return new ServiceReport(
                service.key().cluster(),
                service.key().name(),
                service.desiredCount(),
                service.minimumHealthy(),
                statistics.lowest(),
                statistics.lost(),
                statistics.started(),
                statistics.isWhole(),
                incomplete < 0 ? null : (Long) (incomplete / SECOND_NANOS),
                statistics.isWhole()
                        ? List.of()
                        : Reasons.of(state, service, statistics.running(), monitor.missed(service)));
    }

    private static List<ZoneCapacity> capacities(ClusterState state) {
        var capacities = new TreeMap<String, ZoneCapacity>();
        state.workers()
                .values()
                .filter(each -> each.status() == Worker.Status.ACTIVE && each.connected())
                .map(ReportBuilder::capacity)
                .forEach(capacity ->
                        capacities.merge(capacity.cluster() + ' ' + capacity.zone(), capacity, ZoneCapacity::plus));
        return List.copyOf(capacities.values());
    }

    private static ZoneCapacity capacity(Worker worker) {
        Resources total = worker.total();
        String zone = worker.attributes().getOrDefault(Machines.ZONE, "");
        return new ZoneCapacity(worker.cluster(), zone, 1, worker.free(), total);
    }
}
