package io.gantry.bench;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/** What one thread can plan and apply, without log, disk, copies or agents. */
record Scheduler(IdSource ids, RandomGenerator random) {
    /** Tasks that a machine has room for when all machines are alike. */
    private static final int ROOM = 200;

    /** A process of its own that places tasks on fleets of several sizes, in turns. */
    public static void main(String[] arguments) throws Exception {
        RandomGenerator random = RandomGeneratorFactory.getDefault().create(1);
        var scheduler = new Scheduler(new IdSource(Clock.system(), random), random);
        Map<Integer, ClusterState> fleets = new HashMap<>();
        Child.serve(words -> {
            int machines = Integer.parseInt(words.get(0));
            int jobs = Integer.parseInt(words.get(1));
            int tasks = Integer.parseInt(words.get(2));
            ClusterState fleet = fleets.computeIfAbsent(machines, scheduler::fleet);
            return String.valueOf(scheduler.perSecond(fleet, jobs, tasks));
        });
    }

    private ClusterState fleet(int machines) {
        var founded = new Command.FoundRealm(PlacementMember.REALM);
        ClusterState state =
                apply(apply(ClusterState.EMPTY, new Command.RaiseLevel(FeatureLevel.LATEST.number())), founded);
        for (Command command : Fleet.cluster()) {
            state = apply(state, command);
        }
        var fleet = new Fleet(ids, ROOM);
        for (int i = 0; i < machines; i++) {
            state = apply(state, fleet.machine(i));
        }
        List<WorkerId> workers = new ArrayList<>();
        state.workers().forEach((id, _) -> workers.add(id));
        for (WorkerId each : workers) {
            var agent = new AgentVersion(null, null, null);
            state = apply(state, new InstanceCommand.ConnectWorker(each, "n0", agent));
        }
        return state;
    }

    /** How many tasks a second find their machines when so many jobs begin at once. */
    double perSecond(ClusterState from, int jobs, int tasks) {
        var fleet = new Fleet(ids, 1);
        ClusterState state = from;
        var unfinished = new ArrayDeque<ServiceKey>();
        for (int i = 0; i < jobs; i++) {
            state = apply(state, fleet.begin(Fleet.job(i), tasks));
            unfinished.add(Fleet.job(i));
        }
        int before = state.tasks().size();
        long began = System.nanoTime();
        while (!unfinished.isEmpty()) {
            ServiceKey job = unfinished.remove();
            Service service = state.services().get(job);
            CommitPlan plan = service == null ? null : Reconciler.next(state, service, ids, random);
            if (plan != null) {
                state = apply(state, plan);
                unfinished.add(job);
            }
        }
        return (state.tasks().size() - before) * 1e9 / (System.nanoTime() - began);
    }

    private static ClusterState apply(ClusterState state, Command command) {
        return ClusterState.of(
                Transitions.apply(state.state(), command, state.nowMillis()).state());
    }
}
