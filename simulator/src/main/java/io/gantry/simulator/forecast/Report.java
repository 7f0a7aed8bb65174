package io.gantry.simulator.forecast;

import io.gantry.common.model.Resources;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What became of an installation. All times count from the beginning.
 *
 * @param whole whether in the end all services have what they want, and all deployments are through
 * @param seconds how much time passed
 * @param incidents in the order in which they happened
 * @param services those that are active, or were in the beginning
 * @param tasks without service that were lost with their machines; nobody starts them again
 * @param rooms that are left in the end
 * @param targetGroups those that a listener forwards to
 * @param loads of the services whose CPU load was stated
 * @param activities in the order in which they happened
 * @param warnings about load balancers that are down, and about what was not simulated
 */
public record Report(
        boolean whole,
        long seconds,
        List<Happened> incidents,
        List<ServiceReport> services,
        List<LostTask> tasks,
        List<Room> rooms,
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
     * An incident and what came of it.
     *
     * @param good whether it was what was wanted; machines that fail always do what is wanted
     */
    public record Happened(long atSeconds, String what, boolean good, List<String> results) {
        public Happened {
            results = List.copyOf(results);
        }
    }

    /**
     * How a service fared from the first incident on.
     *
     * @param minimum tasks that deployments leave running, by minimumHealthyPercent
     * @param lowest how many tasks really ran when they were fewest
     * @param lost tasks that ran on machines that failed
     * @param started tasks that were started
     * @param incompleteSeconds how long after an incident it had all that it wants again; null if it always had, or has
     *     not
     * @param why it has not what it wants in the end; empty if it has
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
     * What machines of a zone have left for more tasks.
     *
     * @param zone empty for machines that are in none
     * @param instances that take tasks
     */
    public record Room(String cluster, String zone, int instances, Resources free, Resources total) {

        Room plus(Room other) {
            return new Room(cluster, zone, instances + other.instances, free.plus(other.free), total.plus(other.total));
        }
    }
}
