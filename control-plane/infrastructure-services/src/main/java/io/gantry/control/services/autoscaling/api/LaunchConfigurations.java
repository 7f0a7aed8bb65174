package io.gantry.control.services.autoscaling.api;

import static io.gantry.control.services.autoscaling.api.Groups.INVALID;
import static io.gantry.control.services.autoscaling.core.AutoScalingState.CONFIGURATIONS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.autoscaling.controller.UserDataText;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ec2.api.MachineDisks;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.InstanceTypes;
import io.gantry.control.services.ec2.core.StoredInstance;
import java.time.Instant;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.autoscaling.model.CreateLaunchConfigurationRequest;
import software.amazon.awssdk.services.autoscaling.model.DeleteLaunchConfigurationRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeLaunchConfigurationsRequest;
import software.amazon.awssdk.services.autoscaling.model.DescribeLaunchConfigurationsResponse;
import software.amazon.awssdk.services.autoscaling.model.LaunchConfiguration;
import software.amazon.awssdk.services.ec2.model.Instance;

/** Serves launch configurations. */
public final class LaunchConfigurations {
    private static final ApiResource<LaunchConfiguration> CONFIGURATION = ApiResource.of(
                    CONFIGURATIONS, "autoscaling:launchConfiguration", "launchConfiguration:")
            .namedBy("LaunchConfigurationName")
            .resolvedBy(
                    (scope, name) -> CONFIGURATIONS.find(scope.state(), name),
                    row -> row.model().launchConfigurationARN())
            .normalizedBy(name -> "*:launchConfigurationName/" + name);

    private LaunchConfigurations() {}

    public static void declare(ServiceApi service) {
        MachineDisks.unencrypted(
                service.writeVoid(CreateLaunchConfigurationRequest.class, LaunchConfigurations::create)
                        .creates(CONFIGURATION)
                        .sensitive("UserData")
                        .withoutEffect(
                                "AssociatePublicIpAddress",
                                "BlockDeviceMappings",
                                "ClassicLinkVPCId",
                                "ClassicLinkVPCSecurityGroups",
                                "EbsOptimized",
                                "IamInstanceProfile",
                                "InstanceMonitoring",
                                "KernelId",
                                "KeyName",
                                "MetadataOptions",
                                "PlacementTenancy",
                                "RamdiskId"),
                "BlockDeviceMappings");
        service.writeVoid(DeleteLaunchConfigurationRequest.class, LaunchConfigurations::delete)
                .on(CONFIGURATION);
        service.read(DescribeLaunchConfigurationsRequest.class, LaunchConfigurations::describe);
    }

    static StoredInstance instance(RequestContext context, String id) {
        Resource<StoredInstance> row = Ec2State.INSTANCES.find(context.state(), id);
        if (row == null) {
            throw INVALID.apply("Invalid instance id: " + id);
        }
        return row.model();
    }

    /** Takes what the request leaves out from the instance that it names. */
    private static CreateLaunchConfigurationRequest withInstanceSettings(
            RequestContext context, CreateLaunchConfigurationRequest request) {
        StoredInstance stored = instance(context, request.instanceId());
        Instance instance = stored.instance();
        var settings = CreateLaunchConfigurationRequest.builder()
                .imageId(instance.imageId())
                .instanceType(instance.instanceTypeAsString())
                .keyName(instance.keyName())
                .securityGroups(RequestMembers.texts(instance, "SecurityGroups.GroupId"))
                .userData(stored.data().userData());
        return ModelCopy.into(settings, request).build();
    }

    static void create(RequestContext context, CreateLaunchConfigurationRequest given) {
        var request = given.instanceId() == null ? given : withInstanceSettings(context, given);
        INVALID.unless(
                request.imageId() != null && request.instanceType() != null,
                "A launch configuration needs an ImageId and an InstanceType.");
        var _ = INVALID.parsing("", () -> InstanceTypes.get(request.instanceType()));
        var _ = INVALID.parsing("Invalid user data: ", () -> UserDataText.decode(request.userData()));
        String name = request.launchConfigurationName();
        var defaults = LaunchConfiguration.builder()
                .ebsOptimized(false)
                .instanceMonitoring(each -> each.enabled(true))
                .launchConfigurationARN(context.arn(
                        "autoscaling",
                        "launchConfiguration:%s:launchConfigurationName/%s"
                                .formatted(context.node().ids().uuid(), name)));
        context.resources(CONFIGURATIONS)
                .create(Resource.of(name, ModelCopy.into(defaults, request).build()));
    }

    private static void delete(RequestContext context, DeleteLaunchConfigurationRequest request) {
        String name = request.launchConfigurationName();
        for (StoredGroup group : AutoScalingState.groups(context.state()).toList()) {
            if (!group.deleting() && name.equals(group.spec().launchConfigurationName())) {
                throw AwsErrors.of(
                        "ResourceInUse",
                        "Cannot delete launch configuration %s because it is attached to AutoScalingGroup %s"
                                .formatted(name, group.name()));
            }
        }
        CONFIGURATION.delete(context, request);
    }

    private static SdkPojo describe(RequestContext context, DescribeLaunchConfigurationsRequest request) {
        var page = GroupReads.PAGING.page(
                request,
                CONFIGURATIONS
                        .list(context.state(), "")
                        .filter(row -> GroupReads.includes(request.launchConfigurationNames(), row.id())));
        return DescribeLaunchConfigurationsResponse.builder()
                .launchConfigurations(page.map(row -> row.model().toBuilder()
                        .createdTime(Instant.ofEpochMilli(row.createdAtMillis()))
                        .build()))
                .nextToken(page.nextToken())
                .build();
    }
}
