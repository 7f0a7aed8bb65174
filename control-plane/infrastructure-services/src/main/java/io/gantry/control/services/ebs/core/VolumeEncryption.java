package io.gantry.control.services.ebs.core;

import io.gantry.common.model.HostGuarantee;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides which volumes must be encrypted, and whether the workers can do that. */
public final class VolumeEncryption {
    /** The tag of a hidden volume that is encrypted only where that is possible, because no API says that it is. */
    public static final String OPTIONAL_TAG = "aws:gantry:optional-encryption";

    public static final Map<String, String> OPTIONAL = Map.of(OPTIONAL_TAG, "true");

    /** For the table of operations. */
    public static final String ACCEPTED = "where a worker encrypts volumes";

    private VolumeEncryption() {}

    public static boolean isSupported(Map<String, String> workerAttributes) {
        return workerAttributes.containsKey(HostGuarantee.VOLUME_ENCRYPTION.capability());
    }

    /** Whether it asks for encryption, and its current copy is plain text. */
    public static boolean isMissing(@Nullable EbsVolume volume) {
        return volume != null
                && Boolean.TRUE.equals(volume.spec().encrypted())
                && volume.copy() != null
                && !volume.data().encrypted();
    }

    /** Whether its next copy must be encrypted. Data that is plain text already stays free to move. */
    public static boolean isRequired(View view, EbsVolume volume, Map<String, String> tags) {
        return view.has(Feature.REQUIRED_VOLUME_ENCRYPTION)
                && Boolean.TRUE.equals(volume.spec().encrypted())
                && !isMissing(volume)
                && !tags.containsKey(OPTIONAL_TAG)
                && !EncryptionWaiver.VOLUMES.isIn(view);
    }

    /** Whether a request gives an encrypted volume, as it does with the id of an encrypted snapshot. */
    public static boolean isRequested(View view, boolean encrypted, String snapshotId) {
        Resource<EbsSnapshot> from = EbsState.SNAPSHOTS.find(view, snapshotId);
        return encrypted
                || (from != null
                        && Managed.isVisible(from)
                        && Boolean.TRUE.equals(from.model().spec().encrypted()));
    }

    /** Why a new volume cannot be encrypted; null if it can. Without any worker, it waits for one that encrypts. */
    public static @Nullable String violation(List<Map<String, String>> workers) {
        return workers.isEmpty() || workers.stream().anyMatch(VolumeEncryption::isSupported)
                ? null
                : "The data is to be encrypted, but no worker can encrypt volumes. "
                        + EncryptionWaiver.VOLUMES.remedy();
    }
}
