package io.gantry.control.services.ecs.api;

import static io.gantry.control.aws.RequestMembers.text;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ecs.auth.VolumeRights;
import io.gantry.control.services.ecs.core.state.GantryTag;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Declares what a request needs for existing data that no infrastructure role stands for. */
final class VolumePermissions {
    private VolumePermissions() {}

    static List<Permission> of(Scope scope, SdkPojo request) {
        var needed = new ArrayList<Permission>();
        List<String> named = RequestMembers.structures(request, "tags").stream()
                .filter(Tag.class::isInstance)
                .flatMap(tag -> GantryTag.VOLUME.namesIn(List.of((Tag) tag), null).stream())
                .toList();
        for (String id : named) {
            if (id.startsWith("vol-")) {
                needed.add(tagged(
                        Permission.of("ec2:AttachVolume", scope.arn("ec2", "volume/" + id)),
                        EbsState.VOLUMES.find(scope.state(), id)));
            }
        }
        for (SdkPojo each : RequestMembers.structures(request, "volumeConfigurations")) {
            if (RequestMembers.valueOf(each, "managedEBSVolume") instanceof SdkPojo volume) {
                String id = text(volume, "snapshotId");
                Permission restore = VolumeRights.toRestore(scope.state(), scope.region(), id);
                if (!id.isEmpty()
                        && !VolumeRights.allows(scope.root(), scope.region(), text(volume, "roleArn"), restore)) {
                    needed.add(restore);
                }
            }
        }
        return needed;
    }

    private static Permission tagged(Permission permission, @Nullable Resource<?> row) {
        return row == null ? permission : permission.withResourceTags(row.tags());
    }
}
