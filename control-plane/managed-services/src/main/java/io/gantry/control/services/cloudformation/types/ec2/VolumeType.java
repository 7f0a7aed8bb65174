package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.CreateVolumeRequest;
import software.amazon.awssdk.services.ec2.model.CreateVolumeResponse;
import software.amazon.awssdk.services.ec2.model.DeleteVolumeRequest;
import software.amazon.awssdk.services.ec2.model.ModifyVolumeRequest;

/** Declares EBS volumes. */
final class VolumeType {
    private static final String[] FIXED = {
        "AvailabilityZone", "AvailabilityZoneId", "Encrypted", "KmsKeyId", "SnapshotId", "MultiAttachEnabled"
    };
    private static final String CREATED_WITH = "CreatedWith";

    private VolumeType() {}

    static ResourceHandler handler() {
        return Ec2Tags.tagged("AWS::EC2::Volume")
                .model(CreateVolumeRequest::builder)
                .withoutEffect("AutoEnableIO")
                .unsupported("OutpostArn")
                .create(context -> {
                    context.setAttribute(CREATED_WITH, fixed(context));
                    return context.identifiedBy(
                            "VolumeId",
                            context.call(
                                            Ec2Tags.specified(context, "volume").into(CreateVolumeRequest.builder()),
                                            CreateVolumeResponse.class)
                                    .volumeId());
                })
                .configure(VolumeType::configure)
                .delete(
                        context -> context.call(DeleteVolumeRequest.builder().volumeId(context.id())),
                        "InvalidVolume.NotFound")
                .build();
    }

    private static String fixed(ResourceContext context) {
        return Stream.of(FIXED).map(name -> context.properties().text(name, "")).collect(Collectors.joining(" "));
    }

    /** A volume is never replaced, which would lose its data. */
    private static void configure(ResourceContext context) {
        if (!fixed(context).equals(context.attribute(CREATED_WITH))) {
            throw new ResourceException(
                    "These properties of a volume cannot be changed: " + String.join(", ", FIXED) + '.');
        }
        if (context.isUpdate() && context.changed("Size", "VolumeType", "Iops", "Throughput")) {
            context.call(context.properties()
                    .withDefaults(Map.of("VolumeType", "gp2"))
                    .into(ModifyVolumeRequest.builder())
                    .volumeId(context.id()));
        }
        Ec2Tags.update(context);
    }
}
