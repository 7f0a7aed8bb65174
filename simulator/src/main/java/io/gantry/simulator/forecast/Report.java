package io.gantry.simulator.forecast;

import io.gantry.common.model.Resources;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a forecast. All times count from its start.
 *
 * @param whole whether at the end all services have their desired tasks and all deployments are complete
 * @param seconds how much time passed
 * @param incidents in the order in which they happened
 * @param services those that are active, or were in the beginning
 * @param tasks standalone tasks that were lost with their machines and are not restarted
 * @param rooms the capacity left at the end
 * @param targetGroups those that a listener forwards to
 * @param loads of the services whose CPU load was stated
 * @param activities in the order in which they happened
 * @param warnings about load balancers that are down, and about what was not simulated
 */
public record Report(
        boolean whole,
        long seconds,
        List<IncidentReport> incidents,
        List<ServiceReport> services,
        List<LostTask> tasks,
        List<ZoneCapacity> rooms,
        List<TargetGroupReport> targetGroups,
        List<LoadReport> loads,
        List<Activity> activities,
        List<String> warnings) {
    public Report {
        incidents = List.copyOf(incidents);
        services = List.copyOf(services);
        tasks = List.copyOf(tasks);
        rooms = List.copyOf(rooms);
        targetGroups = List.copyOf(targetGroups);
        loads = List.copyOf(loads);
        activities = List.copyOf(activities);
        warnings = List.copyOf(warnings);
    }

    /**
     * The targets of a group. One counts as healthy while it answers and a running balancer node sends it requests.
     *
     * @param secondsWithDeadTargets how long the balancer considered a target healthy that did not answer
     */
    public record TargetGroupReport(
            String name,
            String arn,
            int initialHealthy,
            int lowestHealthy,
            int finalHealthy,
            long secondsWithoutHealthy,
            long secondsWithDeadTargets) {}

    /**
     * The CPU load of a service.
     *
     * @param peakPercent the highest demand on a serving task; it can exceed 100
     * @param overloadedSeconds how long the demand exceeded what the serving tasks had
     */
    public record LoadReport(String cluster, String service, long peakPercent, long overloadedSeconds) {}

    /** A scaling activity, a change of an alarm, or the end of a drain. */
    public record Activity(long atSeconds, String subject, String what) {}

    /**
     * An incident and its results.
     *
     * @param good whether it succeeded; always true for the loss of machines
     */
    public record IncidentReport(long atSeconds, String what, boolean good, List<String> results) {
        public IncidentReport {
            results = List.copyOf(results);
        }
    }

    /**
     * A service's statistics from the first incident on.
     *
     * @param minimum tasks that deployments leave running, by minimumHealthyPercent
     * @param lowest the lowest number of tasks that actually ran
     * @param lost tasks that ran on machines that failed
     * @param started tasks that were started
     * @param incompleteSeconds how long after an incident it regained its desired tasks; null if it never lacked them,
     *     or still does
     * @param why the reasons why it lacks its desired tasks at the end; empty if it has them
     */
    public record ServiceReport(
            String cluster,
            String service,
            int desired,
            int minimum,
            int lowest,
            int lost,
            int started,
            boolean whole,
            @Nullable Long incompleteSeconds,
            List<String> why) {
        public ServiceReport {
            why = List.copyOf(why);
        }

        /** Whether anything has happened to it. */
        public boolean affected() {
            return !whole || incompleteSeconds != null || lost > 0 || started > 0;
        }
    }

    /** A task that was lost. */
    public record LostTask(String cluster, String task, String group, String taskDefinition) {}

    /**
     * The free and total capacity of a cluster in one zone.
     *
     * @param zone empty for machines that are in none
     * @param instances that take tasks
     */
    public record ZoneCapacity(String cluster, String zone, int instances, Resources free, Resources total) {

        ZoneCapacity plus(ZoneCapacity other) {
            return new ZoneCapacity(
                    cluster, zone, instances + other.instances, free.plus(other.free), total.plus(other.total));
        }
    }
}
