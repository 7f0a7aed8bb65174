package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;
import static io.gantry.control.services.ec2.core.Ec2State.GROUPS;
import static io.gantry.control.services.ec2.core.Ec2State.INSTANCES;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.InstanceTypes;
import io.gantry.control.services.ec2.core.LaunchTemplateRows;
import io.gantry.control.services.ec2.core.StoredInstance;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.GroupIdentifier;
import software.amazon.awssdk.services.ec2.model.IamInstanceProfile;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceNetworkInterface;
import software.amazon.awssdk.services.ec2.model.InstanceNetworkInterfaceAssociation;
import software.amazon.awssdk.services.ec2.model.InstanceStateChange;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.ec2.model.LaunchTemplatePlacement;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateVersion;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;
import software.amazon.awssdk.services.ec2.model.RunInstancesRequest;
import software.amazon.awssdk.services.ec2.model.RunInstancesResponse;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.TerminateInstancesRequest;
import software.amazon.awssdk.services.ec2.model.TerminateInstancesResponse;

/** Serves the operations that launch and terminate single instances. */
final class InstanceLaunches {
    private static final int MAX_COUNT = 20;

    private InstanceLaunches() {}

    static void serve(Ec2Operations ec2, InstanceSource hosts) {
        MachineDisks.unencrypted(
                ec2.writes(
                                RunInstancesRequest.class,
                                "MinCount! MaxCount! ImageId InstanceType UserData LaunchTemplate SubnetId SecurityGroupIds SecurityGroups NetworkInterfaces Placement InstanceMarketOptions DisableApiTermination",
                                InstanceLaunches::run,
                                InstanceLaunches::runResponse)
                        .creates(Ec2Resources.INSTANCE, _ -> "*")
                        .tagsIn("TagSpecifications.Tags")
                        .idempotentBy("ClientToken")
                        .sensitive("UserData")
                        .conditions(Ec2Conditions::ofLaunch)
                        .alsoNeeds(LaunchPermissions::of)
                        .withoutEffectBecause(
                                "Gantry reads the ECS agent's settings from it, and runs none of it", "UserData")
                        .withoutEffect(
                                "BlockDeviceMappings",
                                "CapacityReservationSpecification",
                                "CpuOptions",
                                "CreditSpecification",
                                "DisableApiStop",
                                "EbsOptimized",
                                "HibernationOptions",
                                "IamInstanceProfile",
                                "InstanceInitiatedShutdownBehavior",
                                "Ipv6AddressCount",
                                "KeyName",
                                "MaintenanceOptions",
                                "MetadataOptions",
                                "Monitoring",
                                "PrivateDnsNameOptions"),
                "BlockDeviceMappings");
        ec2.writes(
                        TerminateInstancesRequest.class,
                        "InstanceIds! Force SkipOsShutdown",
                        (edit, request) -> terminate(edit, request, hosts),
                        InstanceLaunches::terminateResponse)
                .on(Ec2Resources.INSTANCE)
                .withoutEffect("Force", "SkipOsShutdown");
    }

    private static RunInstancesResponse runResponse(Scope scope, List<String> ids) {
        return RunInstancesResponse.builder()
                .reservationId(Ec2Ids.derive("r", ids.getFirst()))
                .ownerId(scope.account())
                .instances(ids.stream()
                        .map(id -> Instances.render(scope.get(INSTANCES, id), null))
                        .toList())
                .build();
    }

    private static TerminateInstancesResponse terminateResponse(Scope scope, List<String> ids) {
        return TerminateInstancesResponse.builder()
                .terminatingInstances(
                        ids.stream().map(id -> stateChange(scope, id)).toList())
                .build();
    }

    private static InstanceStateChange stateChange(Scope scope, String id) {
        return InstanceStateChange.builder()
                .instanceId(id)
                .currentState(scope.get(INSTANCES, id).model().instance().state())
                .build();
    }

    private static void run(Edit edit, RunInstancesRequest request) {
        Scope scope = edit.scope();
        INVALID.unless(
                request.minCount() >= 1 && request.minCount() <= Math.min(request.maxCount(), MAX_COUNT),
                "MinCount must be from 1 to MaxCount, and at most " + MAX_COUNT + '.');
        LaunchTemplateVersion template = INVALID.parsing("", () -> template(scope.view(), request));
        ResponseLaunchTemplateData data = ModelCopy.into(
                        template.launchTemplateData().toBuilder(),
                        request.toBuilder().tagSpecifications(List.of()).build())
                .build();
        if (data.imageId() == null) {
            throw Ec2Errors.missing("ImageId");
        }
        LaunchTemplateVersions.validateUserData(Objects.requireNonNullElse(data.userData(), ""));
        var type = INVALID.parsing(
                "", () -> InstanceTypes.get(Objects.requireNonNullElse(data.instanceTypeAsString(), "m1.small")));
        Resource<Subnet> subnet = subnet(scope, request, data);
        List<GroupIdentifier> groups = groups(
                scope,
                subnet.model().vpcId(),
                RequestMembers.texts(data, "SecurityGroupIds", "SecurityGroups", "NetworkInterfaces.Groups"));
        ResponseLaunchTemplateData resolved = data.toBuilder()
                .instanceType(type.name())
                .securityGroupIds(groups.stream().map(GroupIdentifier::groupId).toList())
                .build();

        var own = request.toBuilder()
                .tagSpecifications(request.tagSpecifications().stream()
                        .filter(each -> "instance".equals(each.resourceTypeAsString()))
                        .toList())
                .build();
        for (int count = 0; count < Math.min(request.maxCount(), MAX_COUNT); count++) {
            String id = edit.newId("i");
            Instance instance = describe(scope, id, resolved, subnet, groups)
                    .architecture(type.architecture())
                    .build();
            edit.put(Resource.of(id, new StoredInstance(instance, resolved).entering(InstanceStateName.PENDING, null))
                    .withTags(tags(template))
                    .plusTags(Tags.specified(own, id))
                    .withReferences(references(instance)));
        }
    }

    /** The version that a request names, or an empty one. */
    static LaunchTemplateVersion template(View view, RunInstancesRequest request) {
        var named = request.launchTemplate();
        return named == null
                ? LaunchTemplateVersion.builder().launchTemplateData(_ -> {}).build()
                : LaunchTemplateRows.version(
                        view, named.launchTemplateId(), named.launchTemplateName(), named.version());
    }

    private static Map<String, String> tags(LaunchTemplateVersion template) {
        var tags = new TreeMap<String, String>();
        template.launchTemplateData().tagSpecifications().stream()
                .filter(each -> "instance".equals(each.resourceTypeAsString()))
                .forEach(each -> tags.putAll(RequestMembers.tags(each)));
        if (template.launchTemplateId() != null) {
            tags.put("aws:ec2launchtemplate:id", template.launchTemplateId());
            tags.put("aws:ec2launchtemplate:version", template.versionNumber().toString());
        }
        return tags;
    }

    private static Resource<Subnet> subnet(Scope scope, RunInstancesRequest request, ResponseLaunchTemplateData data) {
        String id =
                Objects.requireNonNullElse(request.subnetId(), RequestMembers.text(data, "NetworkInterfaces.SubnetId"));
        String zone = RequestMembers.text(data, "Placement.AvailabilityZone");
        return !id.isEmpty()
                ? scope.get(SUBNETS, id)
                : scope.inVpc(SUBNETS, scope.defaultVpcId())
                        .filter(row ->
                                zone.isEmpty() || row.model().availabilityZone().equals(zone))
                        .findFirst()
                        .orElseThrow(() -> Ec2Errors.missing("SubnetId"));
    }

    static List<String> references(Instance instance) {
        return Stream.concat(
                        Stream.of(SUBNETS.reference(instance.subnetId())),
                        instance.securityGroups().stream().map(each -> GROUPS.reference(each.groupId())))
                .toList();
    }

    static List<GroupIdentifier> groups(Scope scope, String vpcId, List<String> named) {
        return (named.isEmpty() ? Stream.of("default") : named.stream())
                .map(name ->
                        name.startsWith("sg-") ? scope.get(GROUPS, name) : SecurityGroups.byName(scope, vpcId, name))
                .map(row -> GroupIdentifier.builder()
                        .groupId(row.id())
                        .groupName(row.model().groupName())
                        .build())
                .distinct()
                .toList();
    }

    /** Echoes the request as AWS does, so that Terraform finds no difference. */
    private static Instance.Builder describe(
            Scope scope,
            String id,
            ResponseLaunchTemplateData data,
            Resource<Subnet> subnet,
            List<GroupIdentifier> groups) {
        boolean isPublic = (Boolean) RequestMembers.values(data, "NetworkInterfaces.AssociatePublicIpAddress").stream()
                .findFirst()
                .orElse(subnet.model().mapPublicIpOnLaunch());
        var association = isPublic
                ? InstanceNetworkInterfaceAssociation.builder()
                        .ipOwnerId("amazon")
                        .build()
                : null;
        var primary = InstanceNetworkInterface.builder()
                .networkInterfaceId(Ec2Ids.derive("eni", id))
                .subnetId(subnet.id())
                .groups(groups)
                .sourceDestCheck(true)
                .attachment(link -> link.deviceIndex(0).deleteOnTermination(true))
                .association(association)
                .build();
        Instance.Builder instance = ModelCopy.into(
                Instance.builder().ebsOptimized(false),
                data.toBuilder()
                        .securityGroups(List.of())
                        .networkInterfaces(List.of())
                        .blockDeviceMappings(List.of())
                        .build());
        instance.iamInstanceProfile(instanceProfile(scope, data));
        return instance.instanceId(id)
                .vpcId(subnet.model().vpcId())
                .subnetId(subnet.id())
                .securityGroups(groups)
                .networkInterfaces(primary)
                .sourceDestCheck(true)
                .rootDeviceType("ebs")
                .monitoring(each -> each.state(RequestMembers.isEmpty(data.monitoring()) ? "disabled" : "enabled"))
                .rootDeviceName(Images.ROOT_DEVICE)
                .blockDeviceMappings(InstanceDisks.mappings(id, data))
                .placement(place -> ModelCopy.into(
                                place.tenancy("default"),
                                Objects.requireNonNullElse(
                                        data.placement(),
                                        LaunchTemplatePlacement.builder().build()))
                        .availabilityZone(subnet.model().availabilityZone()));
    }

    private static @Nullable IamInstanceProfile instanceProfile(Scope scope, ResponseLaunchTemplateData data) {
        String name = RequestMembers.text(data, "IamInstanceProfile.Name");
        if (name.isEmpty()
                && RequestMembers.text(data, "IamInstanceProfile.Arn").isEmpty()) {
            return null;
        }
        String arn = name.isEmpty()
                ? data.iamInstanceProfile().arn()
                : "arn:aws:iam::%s:instance-profile/%s".formatted(scope.account(), name);
        return IamInstanceProfile.builder().arn(arn).build();
    }

    private static void terminate(Edit edit, TerminateInstancesRequest request, InstanceSource hosts) {
        for (String id : request.instanceIds()) {
            UNSUPPORTED.unless(
                    INSTANCES.find(edit.scope().view(), id) != null
                            || hosts.instances(edit.scope().view())
                                    .noneMatch(each -> each.instanceId().equals(id)),
                    "RunInstances has not launched %s. For the instance of a group, use TerminateInstanceInAutoScalingGroup."
                            .formatted(id));
            StoredInstance stored = edit.model(INSTANCES, edit.result(id));
            Ec2Errors.require(
                    !Boolean.TRUE.equals(stored.data().disableApiTermination()),
                    "OperationNotPermitted",
                    "The instance '%s' may not be terminated. Modify its 'disableApiTermination' attribute."
                            .formatted(id));
            if (stored.state() != InstanceStateName.TERMINATED) {
                edit.update(
                        INSTANCES,
                        id,
                        each -> each.entering(
                                InstanceStateName.SHUTTING_DOWN, "A user request terminated the instance."));
            }
        }
    }
}
