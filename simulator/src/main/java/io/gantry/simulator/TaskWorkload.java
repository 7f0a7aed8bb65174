package io.gantry.simulator;

import io.gantry.common.model.Resources;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.simulator.check.AnswersAgree;
import io.gantry.simulator.check.ConvergenceCheck;
import io.gantry.simulator.check.Invariant;
import io.gantry.simulator.check.PromisesAreKept;
import io.gantry.simulator.check.TasksOutliveOutages;
import io.gantry.simulator.load.Users;
import io.gantry.simulator.load.Workload;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Runs users who create, scale, deploy and delete tasks and services. */
final class TaskWorkload implements Workload {
    private static final String CLUSTER = "default";
    private static final int ZONES = 3;

    private final World world;
    private final PromisesAreKept promises = new PromisesAreKept();
    private final List<Invariant> invariants;
    private final Users users;
    private final ConvergenceCheck convergence = new ConvergenceCheck();

    /** Adds the workers of a plan to a world. */
    TaskWorkload(World world, Plan plan, SplittableRandom random, Consumer<String> trace) {
        this.world = world;
        var answers = new AnswersAgree(world.eventQueue()::nowNanos);
        invariants = List.of(promises, answers, new TasksOutliveOutages(world, plan.faults()));
        for (int i = 0; i < plan.workers(); i++) {
            int size = 1 << random.nextInt(3);
            world.add(new WorkerMachine.Kind(
                    CLUSTER,
                    new Resources(1_024 * size, 2_048 * size),
                    Map.of(
                            "ecs.availability-zone",
                            "zone-" + i % ZONES,
                            VpcNetwork.MODE_ATTRIBUTE,
                            "enforced",
                            FargatePool.ATTRIBUTE,
                            "containers")));
        }
        users = new Users(world, CLUSTER, plan.users(), plan.thinkTime(), random.split(), promises, answers, trace);
    }

    @Override
    public List<Invariant> invariants() {
        return invariants;
    }

    @Override
    public void begin() {
        users.begin();
    }

    @Override
    public void end() {
        users.end();
    }

    @Override
    public void sample() {
        convergence.sample(world);
    }

    @Override
    public boolean hasConverged() {
        return convergence.hasConverged();
    }

    @Override
    public boolean isChanging() {
        return convergence.isChanging();
    }

    @Override
    public void check() {
        convergence.check(world);
    }
}
