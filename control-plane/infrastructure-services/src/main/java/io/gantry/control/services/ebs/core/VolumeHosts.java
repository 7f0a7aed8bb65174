package io.gantry.control.services.ebs.core;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.stream.Stream;

/** Tells EBS about the container instances of an account and region, which belong to ECS. */
public interface VolumeHosts {
    /** Whether it is declared lost, deregistered or unknown. */
    boolean isLost(View view, WorkerId worker);

    boolean isDraining(View view, WorkerId worker);

    /** Whether the service with this key passes its volumes on from task to task. */
    boolean keepsVolumes(View view, String service);

    /** Those that are connected, reach a Ceph pool and have these attributes. */
    Stream<WorkerId> reaching(View view, String pool, List<String> attributes);

    /** Those that are connected and have restic. */
    Stream<WorkerId> jobRunners(View view);
}
