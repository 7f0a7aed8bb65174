package io.gantry.control.services.engines.plan;

import io.gantry.common.check.Check;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.SnapshotPlan;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ebs.core.VolumeStorage;
import io.gantry.control.services.ebs.core.VolumeTypes;
import io.gantry.control.services.ebs.core.Volumes;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Plans what all engines' services and volumes have in common. */
public final class ServerCopyPlans {
    static final int PRIORITY = 100;

    private ServerCopyPlans() {}

    /** Its task has no lease, and is not preempted. */
    public static List<Tag> tags(ServerCopy member) {
        return SdkTags.of(
                new TreeMap<>(Map.of(
                        GantryTag.VOLUME.key(),
                        member.volumeId(),
                        GantryTag.FENCING.key(),
                        "off",
                        GantryTag.PRIORITY.key(),
                        Integer.toString(PRIORITY))),
                Tag::builder);
    }

    /** Tags a volume with the architecture of its first worker, because a database's files depend on it. */
    static Optional<Command> recordArchitecture(ServerCopy member) {
        Worker worker = member.worker();
        String architecture = worker == null ? null : worker.attributes().get(ServerCopy.ARCHITECTURE);
        return Optional.ofNullable(EbsState.VOLUMES.find(member.state(), member.volumeId()))
                .filter(_ -> member.architecture() == null && architecture != null && architecture.matches("\\w+"))
                .map(row -> new ResourceCommands.PutResource(row.plusTags(ServerCopy.architectureTags(architecture))));
    }

    /**
     * The tags that decide where a volume is placed. Encryption is optional if the owner does not promise it, or the
     * data is plain text already.
     */
    static Map<String, String> volumeTags(ServerView view) {
        ServerSpec spec = view.spec();
        var tags = new HashMap<>(spec.volumeTags());
        if (!spec.storage().encrypted()
                || spec.ownerTags().containsKey(VolumeEncryption.OPTIONAL_TAG)
                || VolumeEncryption.isMissing(view.primary().volume())) {
            tags.putAll(VolumeEncryption.OPTIONAL);
        }
        return tags;
    }

    /** Leaves out the tag that means nothing for a volume that is never encrypted. */
    private static Resource<EbsVolume> withPlacementTags(Resource<EbsVolume> row, Map<String, String> tags) {
        List<String> optional = List.of(VolumeEncryption.OPTIONAL_TAG);
        // A volume that replaces plain text keeps the tag until it is placed.
        Resource<EbsVolume> tagged = row.minusTags(List.of(VolumeStorage.TAG))
                .minusTags(row.model().copy() == null ? List.of() : optional)
                .plusTags(tags);
        return Boolean.TRUE.equals(row.model().spec().encrypted()) ? tagged : tagged.minusTags(optional);
    }

    /** Gives a volume its {@link #volumeTags}, which take effect when its task is next replaced. */
    static Optional<Command> recordStorage(ServerCopy member, Map<String, String> tags) {
        return Optional.ofNullable(EbsState.VOLUMES.find(member.state(), member.volumeId()))
                .filter(row -> !row.tags().equals(withPlacementTags(row, tags).tags()))
                .map(row -> new ResourceCommands.PutResource(withPlacementTags(row, tags)));
    }

    /** Deletes the snapshots that have moved its volume, which no user can see. */
    public static List<Command> tidy(ServerCopy member) {
        EbsVolume volume = member.volume();
        return volume != null && volume.attached() && volume.data().status() == EbsVolume.Status.READY
                ? drainSnapshotDeletions(member)
                : List.of();
    }

    private static List<Command> drainSnapshotDeletions(ServerCopy member) {
        return EbsState.snapshotsOf(member.state(), member.volumeId())
                .filter(row -> row.tags().containsKey(SnapshotPlan.FINAL_TAG))
                .<Command>map(row -> new Snapshots.Delete(row.id()))
                .toList();
    }

    /** The volume stays until its task has stopped and its snapshots have ended. */
    public static List<Command> retire(ServerCopy member) {
        EbsVolume volume = member.volume();
        if (member.service() != null) {
            return List.of(new ServiceCommand.DeleteService(member.key(), true));
        }
        if (volume == null
                || volume.attached()
                || EbsState.snapshotsOf(member.state(), member.volumeId())
                        .anyMatch(row -> row.model().pending())) {
            return List.of();
        }
        var deletions = new ArrayList<Command>(List.of(new Volumes.Delete(member.volumeId())));
        deletions.addAll(drainSnapshotDeletions(member));
        return List.of(Command.Atomic.of(deletions));
    }

    public static Command createVolume(
            ServerCopy member,
            int sizeGib,
            boolean encrypted,
            @Nullable Resource<EbsSnapshot> snapshot,
            Map<String, String> tags) {
        EbsSnapshot from = snapshot == null ? null : snapshot.model();
        Volume spec = Volume.builder()
                .size(sizeGib)
                .encrypted(encrypted)
                .volumeType("gp3")
                .availabilityZone(Check.present(member.state().realm(), "realm").region() + 'a')
                .build();
        return new ResourceCommands.PutResource(withPlacementTags(
                        Resource.of(member.volumeId(), EbsVolume.of(VolumeTypes.complete(spec, from), from)), tags)
                .plusTags(Managed.TAGS)
                .plusTags(ServerCopy.architectureTags(
                        snapshot == null ? null : snapshot.tags().get(ServerCopy.ARCHITECTURE_TAG))));
    }
}
