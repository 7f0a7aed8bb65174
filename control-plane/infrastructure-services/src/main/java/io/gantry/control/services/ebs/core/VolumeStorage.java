package io.gantry.control.services.ebs.core;

import io.gantry.common.volume.VolumeKey;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.View;
import java.util.Map;

/** Where a volume's tag asks for its data to be. */
public enum VolumeStorage {
    /** A new copy goes to Ceph if its worker has a pool, and an existing one stays where it is. */
    ANY,
    LOCAL,
    CEPH;

    public static final String TAG = VolumeKey.STORAGE_TAG;

    public static VolumeStorage of(View view, Map<String, String> tags) {
        return !view.has(Feature.CEPH_VOLUMES)
                ? LOCAL
                : switch (tags.getOrDefault(TAG, "")) {
                    case "local" -> LOCAL;
                    case "ceph" -> CEPH;
                    default -> ANY;
                };
    }

    /**
     * Whether a volume's data is elsewhere than its tag says, so that it moves through a snapshot once no task has it.
     */
    public static boolean isMisplaced(View view, Resource<EbsVolume> row) {
        return of(view, row.tags()) == (row.model().data().shared() == null ? CEPH : LOCAL);
    }
}
