package io.gantry.control.services.ecs.core.schedule;

import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.common.model.HostGuarantee;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.schedule.Refusal.Reason;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.VolumeSelector;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides which {@link HostGuarantee}s a task asks for, and which of them a worker lacks. */
public final class HostGuarantees {
    private final ClusterState state;
    private final String launchType;
    private final Footprint footprint;

    public HostGuarantees(ClusterState state, String launchType, Footprint footprint) {
        this.state = state;
        this.launchType = launchType;
        this.footprint = footprint;
    }

    static HostGuarantees of(ClusterState state, Demand demand) {
        return new HostGuarantees(state, demand.capacity().launchType(), demand.footprint());
    }

    /** What a placed task asks for and its worker does not enforce. */
    public static List<HostGuarantee> notEnforced(ClusterState state, Task task, Worker worker) {
        var guarantees = new HostGuarantees(state, task.launchType(), task.footprint());
        return Arrays.stream(HostGuarantee.values())
                .filter(each -> guarantees.isMissing(each, worker))
                .toList();
    }

    /** Whether this worker lacks something that protects a balancer's traffic. */
    public static boolean rejectsBalancers(State root, Worker worker) {
        if (NetworkGuarantees.awsvpcRefusal(root, worker) != null) {
            return true;
        }
        Policy policy = root.policy();
        List<HostGuarantee> required = policy.requiredGuarantees();
        return required != null
                && required.contains(HostGuarantee.TRAFFIC_ENCRYPTION)
                && lacksTrafficEncryption(policy, worker);
    }

    private static boolean lacksTrafficEncryption(Policy policy, Worker worker) {
        return policy.encryptsTraffic()
                && !worker.attributes().containsKey(HostGuarantee.TRAFFIC_ENCRYPTION.capability());
    }

    /** The first guarantee that the operator requires and the task would lack; null if none. */
    public @Nullable Reason refusal(Worker worker) {
        List<HostGuarantee> required = state.policy().requiredGuarantees();
        if (required == null) {
            return null;
        }
        return required.stream()
                .filter(each -> isMissing(each, worker))
                .findFirst()
                .map(HostGuarantees::reason)
                .orElse(null);
    }

    private boolean isMissing(HostGuarantee guarantee, Worker worker) {
        boolean capable = worker.attributes().containsKey(guarantee.capability());
        return switch (guarantee) {
            case VOLUME_ENCRYPTION -> lacksVolumeEncryption(worker, capable);
            // Every Fargate task has a limit, 20 GiB by default.
            case EPHEMERAL_STORAGE -> !capable && launchType.equals(Capacity.FARGATE);
            case TRAFFIC_ENCRYPTION -> footprint.network() != null && lacksTrafficEncryption(state.policy(), worker);
        };
    }

    /**
     * The volume decides, not the configuration: it may be a kept one, or come from a snapshot. A copy that was created
     * unencrypted stays so, whatever its worker can do now.
     */
    private boolean lacksVolumeEncryption(Worker worker, boolean capable) {
        TaskVolume wanted = footprint.volume();
        if (wanted == null) {
            return false;
        }
        View view = state.state();
        if (wanted.copy() == null) {
            VolumeSelector.Choice choice = new VolumeSelector(view, wanted).select(worker);
            return choice != null
                    && Boolean.TRUE.equals(choice.volume().spec().encrypted())
                    && !(!choice.keepsCopy() ? capable : choice.volume().data().encrypted());
        }
        Resource<EbsVolume> row = VOLUMES.find(view, wanted.copy().volumeId());
        if (row == null || !wanted.copy().equals(row.model().copy())) {
            return !capable && Boolean.TRUE.equals(wanted.configuration().encrypted());
        }
        return Boolean.TRUE.equals(row.model().spec().encrypted())
                && !row.model().data().encrypted();
    }

    private static Reason reason(HostGuarantee guarantee) {
        return switch (guarantee) {
            case VOLUME_ENCRYPTION -> Reason.VOLUME_ENCRYPTION;
            case EPHEMERAL_STORAGE -> Reason.EPHEMERAL_STORAGE;
            case TRAFFIC_ENCRYPTION -> Reason.TRAFFIC_ENCRYPTION;
        };
    }
}
