package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;
import static io.gantry.control.services.ec2.core.Ec2State.INSTANCES;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.ec2.core.StoredInstance;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceAttributeRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceAttributeResponse;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceCreditSpecificationsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceCreditSpecificationsResponse;
import software.amazon.awssdk.services.ec2.model.GroupIdentifier;
import software.amazon.awssdk.services.ec2.model.InstanceCreditSpecification;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.ec2.model.ModifyInstanceAttributeRequest;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Serves the attributes of single instances. */
final class InstanceAttributes {
    private InstanceAttributes() {}

    static void serve(Ec2Operations ec2) {
        ec2.reads(DescribeInstanceAttributeRequest.class, "InstanceId! Attribute!", InstanceAttributes::describe)
                .on(Ec2Resources.INSTANCE);
        ec2.writes(
                        ModifyInstanceAttributeRequest.class,
                        "InstanceId! DisableApiTermination Groups",
                        InstanceAttributes::modify)
                .on(Ec2Resources.INSTANCE)
                .alsoNeeds(Ec2Resources.onIds("Groups"))
                .withoutEffect("DisableApiStop", "SourceDestCheck");
        ec2.reads(DescribeInstanceCreditSpecificationsRequest.class, "InstanceIds", InstanceAttributes::credits);
    }

    private static SdkPojo describe(Scope scope, DescribeInstanceAttributeRequest request) {
        ResponseLaunchTemplateData data =
                scope.get(INSTANCES, request.instanceId()).model().data();
        var response = DescribeInstanceAttributeResponse.builder().instanceId(request.instanceId());
        switch (request.attribute()) {
            case USER_DATA -> response.userData(each -> each.value(data.userData()));
            case INSTANCE_TYPE -> response.instanceType(each -> each.value(data.instanceTypeAsString()));
            case DISABLE_API_STOP ->
                response.disableApiStop(each -> each.value(Boolean.TRUE.equals(data.disableApiStop())));
            case DISABLE_API_TERMINATION ->
                response.disableApiTermination(each -> each.value(Boolean.TRUE.equals(data.disableApiTermination())));
            case INSTANCE_INITIATED_SHUTDOWN_BEHAVIOR ->
                response.instanceInitiatedShutdownBehavior(each -> each.value(
                        Objects.requireNonNullElse(data.instanceInitiatedShutdownBehaviorAsString(), "stop")));
            default -> throw UNSUPPORTED.apply("Gantry does not support the attribute " + request.attributeAsString());
        }
        return response.build();
    }

    private static void modify(Edit edit, ModifyInstanceAttributeRequest request) {
        StoredInstance stored = edit.model(INSTANCES, request.instanceId());
        Ec2Errors.INVALID.unless(
                request.groups().stream().allMatch(id -> id.startsWith("sg-")),
                "Groups takes the ids of security groups, not their names.");
        boolean checked = Vpcs.flag(request.sourceDestCheck(), stored.instance().sourceDestCheck());
        var groups = request.groups().isEmpty()
                ? stored.instance().securityGroups()
                : InstanceLaunches.groups(edit.scope(), stored.instance().vpcId(), request.groups());
        var instance = stored.instance().toBuilder()
                .securityGroups(groups)
                .sourceDestCheck(checked)
                .networkInterfaces(stored.instance()
                        .networkInterfaces()
                        .getFirst()
                        .copy(each -> each.sourceDestCheck(checked).groups(groups)))
                .build();
        var data = stored.data().toBuilder()
                .networkInterfaces(List.of())
                .securityGroupIds(groups.stream().map(GroupIdentifier::groupId).toList())
                .disableApiStop(Vpcs.flag(
                        request.disableApiStop(),
                        Boolean.TRUE.equals(stored.data().disableApiStop())))
                .disableApiTermination(Vpcs.flag(
                        request.disableApiTermination(),
                        Boolean.TRUE.equals(stored.data().disableApiTermination())))
                .build();
        var row = edit.scope().get(INSTANCES, request.instanceId());
        edit.put(row.withModel(new StoredInstance(instance, data))
                .withReferences(
                        stored.state() == InstanceStateName.TERMINATED
                                ? List.of()
                                : InstanceLaunches.references(instance)));
    }

    private static SdkPojo credits(Scope scope, DescribeInstanceCreditSpecificationsRequest request) {
        var listing = new Listing<StoredInstance, InstanceCreditSpecification>(
                INSTANCES,
                (_, row) -> InstanceCreditSpecification.builder()
                        .instanceId(row.id())
                        .cpuCredits(RequestMembers.texts(row.model().data(), "CreditSpecification.CpuCredits").stream()
                                .findFirst()
                                .orElse("standard"))
                        .build(),
                new Filters<>("instance-id", InstanceCreditSpecification::instanceId, _ -> List.of()));
        var page = listing.page(scope, request, request.instanceIds());
        return DescribeInstanceCreditSpecificationsResponse.builder()
                .instanceCreditSpecifications(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
