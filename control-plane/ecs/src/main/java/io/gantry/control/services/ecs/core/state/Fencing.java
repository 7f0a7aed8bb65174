package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.View;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;

/**
 * Decides which tasks are fenced: run under a lease, so that they stop when their worker cannot reach a quorum and
 * never overlap with their replacements. All other tasks outlive the control plane.
 */
public final class Fencing {
    private static final int OVERLAP_PERCENT = 200;

    private Fencing() {}

    /** Whether the tasks of a service or managed daemon are fenced. */
    public static boolean applies(View view, Policy policy, ServiceKey owner) {
        Service service = view.get(EcsTables.SERVICES, owner);
        List<Tag> tags = tagsOf(view, owner);
        Cluster cluster = view.get(EcsTables.CLUSTERS, owner.cluster());
        String override = GantryTag.FENCING.in(tags, cluster);
        if (override != null) {
            return override.equals("on");
        }
        if (service != null && restoresLostVolumes(service)) {
            return true;
        }
        if (policy.keepReturned()) {
            return false;
        }
        String lostAfter = GantryTag.LOST_AFTER.in(tags, cluster);
        return !policy.selectiveFencing()
                || (lostAfter != null && !lostAfter.equals("never"))
                || (service != null && isSingleton(service));
    }

    /**
     * Whether new tasks are never lost, and no tag decides on fencing. Running tasks still have the delay that they
     * were placed with, so they keep their leases.
     */
    public static boolean keepsLeases(View view, Policy policy, ServiceKey owner) {
        List<Tag> tags = tagsOf(view, owner);
        Cluster cluster = view.get(EcsTables.CLUSTERS, owner.cluster());
        String lostAfter = GantryTag.LOST_AFTER.in(tags, cluster);
        return GantryTag.FENCING.in(tags, cluster) == null
                && (lostAfter == null ? policy.lostAfterMillis() == DisconnectPolicy.NEVER : lostAfter.equals("never"));
    }

    static List<Tag> tagsOf(View view, ServiceKey owner) {
        Service service = view.get(EcsTables.SERVICES, owner);
        ManagedDaemon daemon = view.get(EcsTables.MANAGED_DAEMONS, owner);
        return service != null ? service.tags() : daemon != null ? daemon.tags() : List.of();
    }

    /** Whether a task with retries and these tags is fenced. */
    public static boolean appliesToJob(List<Tag> tags, @Nullable Cluster cluster) {
        return !"off".equals(GantryTag.FENCING.in(tags, cluster));
    }

    /** Whether a lost task's replacement starts from a snapshot of its volume. */
    public static boolean restoresLostVolumes(Service service) {
        return GantryTag.LATEST_SNAPSHOT.equals(GantryTag.VOLUME_LOST.in(service.tags()));
    }

    /**
     * Whether only a lease keeps the service from running two tasks where it allows one. A daemon's task is not
     * replaced on another worker, and a kept volume makes the replacement wait. A count of 0 is included, so that the
     * last task keeps its lease while it stops.
     */
    public static boolean isSingleton(Service service) {
        DeploymentConfiguration configuration = service.spec().deploymentConfiguration();
        Integer percent = configuration == null ? null : configuration.maximumPercent();
        return service.desiredCount() <= 1
                && percent != null
                && percent < OVERLAP_PERCENT
                && !service.daemon()
                && !service.keepsVolumes();
    }
}
