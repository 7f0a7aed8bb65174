package io.gantry.control.services.engines.plan;

import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.schedule.Preemption;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.List;

/** Decides which members of a server run small. A change of size replaces a member's task. */
record MemberSizes(ServerView view) {

    boolean wantsSmall(ServerCopy member) {
        Roles roles = view.server().roles();
        if (roles.replication() == Roles.Replication.UNVERIFIED) {
            return isDeployedSmall(member);
        }
        return member.number() == roles.primary() ? wantsSmallPrimary(member) : wantsSmallStandby(member);
    }

    /** A promoted standby first applies all that it has received. Without room, it serves small rather than not. */
    private boolean wantsSmallPrimary(ServerCopy primary) {
        int epoch = view.server().roles().epoch();
        if (primary.task() == null) {
            return epoch > 1
                    && view.spec().recovery() != ServerSpec.Recovery.STANDBY
                    && !view.spec().isCache()
                    && !view.spec().holdsQueues()
                    && !hasRoom(primary);
        }
        return isDeployedSmall(primary) && (view.server().status().servedEpoch() != epoch || !hasRoom(primary));
    }

    /** It grows before a drain hands over to it. It is not restarted while it may be the only copy. */
    private boolean wantsSmallStandby(ServerCopy standby) {
        Worker host = view.primary().worker();
        boolean isPrimaryUp =
                host != null && host.connected() && view.server().status().fault() == null;
        if (standby.service() != null && (!isPrimaryUp || !view.spec().wantsStandby())) {
            return isDeployedSmall(standby);
        }
        return view.spec().recovery() == ServerSpec.Recovery.SMALL_STANDBY
                && !(ServerDrains.mustLeave(view) && !standby.isEmpty() && hasRoom(standby));
    }

    private boolean isDeployedSmall(ServerCopy member) {
        Service service = member.service();
        return service != null
                && EngineTasks.isSmall(
                        ecs().taskDefinitions().get(service.primary().taskDefinition()));
    }

    boolean runsSmall(ServerCopy member) {
        Task task = member.task();
        return task != null && EngineTasks.isSmall(ecs().taskDefinitions().get(task.taskDefinition()));
    }

    /** Whether its task has the size that it is to have. */
    boolean isSettled(ServerCopy member) {
        Task task = member.task();
        return task != null && task.wanted() && runsSmall(member) == wantsSmall(member);
    }

    /** Whether its worker can run it at full size, if need be in place of less important tasks. */
    private boolean hasRoom(ServerCopy member) {
        Worker worker = member.worker();
        if (worker == null) {
            return true;
        }
        ClusterState ecs = ecs();
        List<Task> alive = ecs.aliveOn(worker.id()).toList();
        List<Resources> released = alive.stream()
                .filter(task -> !task.wanted()
                        || member.key().equals(task.service())
                        || Preemption.mayGo(ecs, task, ServerCopyPlans.PRIORITY))
                .map(task -> task.footprint().resources())
                .toList();
        return view.spec().size().fitsIn(released.stream().reduce(worker.free(), Resources::plus));
    }

    private ClusterState ecs() {
        return ClusterState.of(view.state());
    }
}
