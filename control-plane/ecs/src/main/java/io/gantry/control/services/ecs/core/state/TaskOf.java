package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;

/**
 * Keys of the indexes that find tasks by cluster, service or worker. Stopped tasks sort last, so that a scan for live
 * tasks never passes them.
 */
public sealed interface TaskOf {

    /** Sorts before every id that is ever drawn. */
    TaskId NO_TASK = new TaskId(0, 0);

    TaskId task();

    /** Whether the task has stopped. */
    boolean stopped();

    private static int compare(TaskOf one, TaskOf other) {
        int order = Boolean.compare(one.stopped(), other.stopped());
        return order != 0 ? order : one.task().compareTo(other.task());
    }

    record Cluster(String cluster, boolean stopped, TaskId task) implements TaskOf, Comparable<Cluster> {
        public static Cluster of(Task task) {
            return new Cluster(task.cluster(), !task.alive(), task.id());
        }

        @Override
        public int compareTo(Cluster other) {
            int order = cluster.compareTo(other.cluster);
            return order != 0 ? order : TaskOf.compare(this, other);
        }
    }

    record Service(ServiceKey service, boolean stopped, TaskId task) implements TaskOf, Comparable<Service> {
        public static Service of(ServiceKey service, Task task) {
            return new Service(service, !task.alive(), task.id());
        }

        public static Service first(ServiceKey service) {
            return new Service(service, false, NO_TASK);
        }

        @Override
        public int compareTo(Service other) {
            int order = service.compareTo(other.service);
            return order != 0 ? order : TaskOf.compare(this, other);
        }
    }

    record Worker(WorkerId worker, boolean stopped, TaskId task) implements TaskOf, Comparable<Worker> {
        public static Worker of(WorkerId worker, Task task) {
            return new Worker(worker, !task.alive(), task.id());
        }

        public static Worker first(WorkerId worker) {
            return new Worker(worker, false, NO_TASK);
        }

        @Override
        public int compareTo(Worker other) {
            int order = worker.compareTo(other.worker);
            return order != 0 ? order : TaskOf.compare(this, other);
        }
    }
}
