package io.gantry.control.services.ebs.controller;

import io.gantry.common.model.Arn;
import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.PoolListing;
import io.gantry.common.volume.VolumeStatus;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.UnknownCopies;
import io.gantry.control.services.ebs.core.UnknownImages;
import io.gantry.control.services.ebs.core.VolumeCopy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the volumes on a worker's disk and in its Ceph pool with those that the state has there. */
final class UnknownCopyReports {
    private static final long GIB = 1L << 30;
    private static final Pattern VOLUME_ID = Pattern.compile("vol-[0-9a-f]{17}");
    private static final Pattern FAMILY = Pattern.compile("[\\w.-]{1,255}");

    private UnknownCopyReports() {}

    /** Null if the state already has what the report says. */
    static UnknownCopies.@Nullable Report of(View state, WorkerId worker, List<VolumeStatus> statuses) {
        if (!FeatureLevel.V5.isIn(state.level())) {
            return null;
        }
        var reported = new HashSet<VolumeCopy.Key>();
        var found = new ArrayList<UnknownCopies.Found>();
        for (VolumeStatus status : statuses) {
            var key = new VolumeCopy.Key(worker, status.key().id(), status.key().generation());
            if (reported.add(key)
                    && status.local() != null
                    && state.get(EbsState.COPIES, key) == null
                    && VOLUME_ID.matcher(key.volumeId()).matches()
                    && found.size() < UnknownCopies.MAX_PER_WORKER) {
                found.add(found(key, status, status.local()));
            }
        }

        boolean known = UnknownCopies.on(state, worker)
                .map(UnknownCopies.UnknownCopy::key)
                .collect(Collectors.toSet())
                .equals(found.stream().map(UnknownCopies.Found::key).collect(Collectors.toSet()));
        return known ? null : new UnknownCopies.Report(worker, found);
    }

    /** Null unless the listing is the one that the state waits for. */
    static UnknownImages.@Nullable Report of(View state, WorkerId worker, @Nullable PoolListing listing) {
        if (listing == null || !UnknownImages.request(state, worker).equals(Optional.of(listing.request()))) {
            return null;
        }
        Set<UnknownImages.Name> known = UnknownImages.known(state);
        return new UnknownImages.Report(
                worker,
                listing.request(),
                listing.images().stream()
                        .filter(image -> !known.contains(new UnknownImages.Name(
                                        image.key().id(), image.key().generation()))
                                && VOLUME_ID.matcher(image.key().id()).matches())
                        .limit(UnknownCopies.MAX_PER_WORKER)
                        .map(image -> new UnknownCopies.Found(
                                new VolumeCopy.Key(
                                        worker, image.key().id(), image.key().generation()),
                                Math.clamp(image.sizeBytes() / GIB, 1, Integer.MAX_VALUE),
                                image.encrypted(),
                                null,
                                null,
                                listing.pool()))
                        .toList());
    }

    private static UnknownCopies.Found found(VolumeCopy.Key key, VolumeStatus status, VolumeStatus.Local local) {
        Arn task = status.taskArn() == null ? null : Arn.parse(status.taskArn());
        String family = local.family();
        return new UnknownCopies.Found(
                key,
                Math.clamp(status.sizeBytes() / GIB, 1, Integer.MAX_VALUE),
                local.encrypted(),
                family != null && FAMILY.matcher(family).matches() ? family : null,
                task != null && AccountRegion.isAccount(task.account()) && AccountRegion.isRegion(task.region())
                        ? new AccountRegion(task.region(), task.account())
                        : null,
                null);
    }
}
