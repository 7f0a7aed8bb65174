package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.StoredInstance;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.InstanceBlockDeviceMapping;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateBlockDeviceMapping;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ec2.model.VolumeAttachment;

/**
 * Echoes the block devices of single instances, which clients read back by id. A machine has the disks that its
 * provider gives it.
 */
final class InstanceDisks {
    private InstanceDisks() {}

    static List<InstanceBlockDeviceMapping> mappings(String instanceId, ResponseLaunchTemplateData data) {
        return disks(data)
                .map(disk -> InstanceBlockDeviceMapping.builder()
                        .deviceName(disk.deviceName())
                        .ebs(ebs -> ebs.volumeId(volumeId(instanceId, disk))
                                .status("attached")
                                .deleteOnTermination(
                                        !Boolean.FALSE.equals(disk.ebs().deleteOnTermination())))
                        .build())
                .toList();
    }

    static Map<String, Volume> volumes(Scope scope, List<String> ids) {
        return scope.all(Ec2State.INSTANCES)
                .filter(row -> row.model().state() != InstanceStateName.TERMINATED)
                .flatMap(row -> disks(row.model().data())
                        .filter(disk -> ids.contains(volumeId(row.id(), disk)))
                        .map(disk -> volume(row, disk)))
                .collect(Collectors.toMap(Volume::volumeId, each -> each, (first, _) -> first));
    }

    private static Volume volume(Resource<StoredInstance> instance, LaunchTemplateBlockDeviceMapping disk) {
        var attachment = VolumeAttachment.builder()
                .instanceId(instance.id())
                .device(disk.deviceName())
                .state("attached")
                .build();
        return ModelCopy.into(Volume.builder().volumeType("gp3").encrypted(false), disk.ebs())
                .volumeId(volumeId(instance.id(), disk))
                .size(disk.ebs().volumeSize())
                .availabilityZone(instance.model().instance().placement().availabilityZone())
                .attachments(List.of(attachment))
                .state("in-use")
                .build();
    }

    private static Stream<LaunchTemplateBlockDeviceMapping> disks(ResponseLaunchTemplateData data) {
        return data.blockDeviceMappings().stream().filter(each -> each.ebs() != null);
    }

    private static String volumeId(String instanceId, LaunchTemplateBlockDeviceMapping disk) {
        return Ec2Ids.derive("vol", instanceId + disk.deviceName());
    }
}
