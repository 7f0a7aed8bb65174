package io.gantry.control.services.ecs.core.schedule;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.HashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A random sample of the container instances of a very large cluster, so that the cost of placing a task does not grow
 * with the cluster. The best of hundreds is about as good as the best of thousands.
 *
 * @param alive tasks of the service that the demand is of, on whichever container instances
 * @param size about how many container instances there are in it
 * @param all how many the cluster has
 * @see <a href="https://kubernetes.io/docs/concepts/scheduling-eviction/scheduler-perf-tuning/">Scheduler Performance
 *     Tuning of Kubernetes, which does the same</a>
 */
record Sample(List<Task> alive, int size, int all) {
    private static final int MIN_SIZE = 500;
    private static final int EXTRA_WORKERS_PER_TASK = 2;

    /** Of so many container instances at most one may have a task of the service in the end. */
    private static final int MIN_WORKERS_PER_SERVICE_TASK = 4;

    /** At least one in this many sampled container instances must be eligible, or else all are searched. */
    private static final int MAX_WORKERS_PER_MATCH = 4;

    /** Null if all container instances of the cluster should be searched. */
    static @Nullable Sample of(ClusterState state, Demand demand) {
        Cluster cluster = state.clusters().get(demand.cluster());
        int all = cluster == null ? 0 : cluster.instances();
        int size = MIN_SIZE + EXTRA_WORKERS_PER_TASK * demand.count();
        if (size > all / 2) {
            return null;
        }
        ServiceKey service = ServiceKey.ofGroup(demand.cluster(), demand.group());
        List<Task> alive = service == null ? List.of() : state.aliveOf(service).toList();
        return alive.size() + demand.count() > all / MIN_WORKERS_PER_SERVICE_TASK ? null : new Sample(alive, size, all);
    }

    /** A plan that is as good as one that knows all container instances; null if there may be a better one. */
    @Nullable Plan plan(ClusterState state, Demand demand, RandomGenerator random) {
        var search = new Search(state, demand, random);
        var sampler = new SplittableRandom(random.nextLong());
        BooleanSupplier choice = () -> sampler.nextInt(all) < size;
        if (ServiceKey.ofGroup(demand.cluster(), demand.group()) == null) {
            state.eachWorkerOf(demand.cluster(), choice, search::add);
        } else {
            var hosts = new HashMap<WorkerId, Integer>();
            alive.stream()
                    .filter(task -> task.wanted() && !task.lost())
                    .forEach(task -> hosts.merge(task.worker(), 1, Integer::sum));
            hosts.forEach(
                    (id, tasks) -> search.count(Check.present(state.workers().get(id), id), tasks));
            state.eachWorkerOf(
                    demand.cluster(), choice, worker -> search.add(worker, hosts.getOrDefault(worker.id(), 0)));
        }
        if (search.found() < size / MAX_WORKERS_PER_MATCH) {
            return null;
        }
        Plan plan = search.choose();
        return plan.unplaced() == 0 ? plan : null;
    }
}
