package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Resources.GROUP;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;
import static io.gantry.control.services.ec2.core.Ec2State.GROUPS;
import static io.gantry.control.services.ec2.core.Ec2State.RULES;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateSecurityGroupRequest;
import software.amazon.awssdk.services.ec2.model.CreateSecurityGroupResponse;
import software.amazon.awssdk.services.ec2.model.DeleteSecurityGroupRequest;
import software.amazon.awssdk.services.ec2.model.DeleteSecurityGroupResponse;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupsResponse;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.IpRange;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;
import software.amazon.awssdk.services.ec2.model.UserIdGroupPair;

/** Serves the operations on security groups. */
final class SecurityGroups {
    private static final Pattern TEXT = Pattern.compile("[a-zA-Z0-9 ._\\-:/()#,@\\[\\]+=&;{}!$*]{0,255}");

    private static final Listing<SecurityGroup, SecurityGroup> LISTING =
            new Listing<>(GROUPS, SecurityGroups::render, filters());

    private SecurityGroups() {}

    private static Filters<SecurityGroup> filters() {
        var filters = new Filters<SecurityGroup>("group-id", SecurityGroup::groupId, SecurityGroup::tags)
                .on("vpc-id", SecurityGroup::vpcId)
                .on("group-name", SecurityGroup::groupName)
                .on("description", SecurityGroup::description)
                .on("owner-id", SecurityGroup::ownerId);
        addPermissionFilters(filters, "ip-permission.", SecurityGroup::ipPermissions);
        addPermissionFilters(filters, "egress.ip-permission.", SecurityGroup::ipPermissionsEgress);
        return filters;
    }

    private static void addPermissionFilters(
            Filters<SecurityGroup> filters, String prefix, Function<SecurityGroup, List<IpPermission>> permissions) {
        filters.any(prefix + "protocol", permissions, IpPermission::ipProtocol)
                .any(prefix + "from-port", permissions, IpPermission::fromPort)
                .any(prefix + "to-port", permissions, IpPermission::toPort)
                .any(
                        prefix + "cidr",
                        group -> permissions.apply(group).stream()
                                .flatMap(each -> each.ipRanges().stream())
                                .toList(),
                        IpRange::cidrIp)
                .any(
                        prefix + "group-id",
                        group -> permissions.apply(group).stream()
                                .flatMap(each -> each.userIdGroupPairs().stream())
                                .toList(),
                        UserIdGroupPair::groupId);
    }

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                        CreateSecurityGroupRequest.class,
                        "GroupName! Description! VpcId",
                        "sg",
                        SecurityGroups::create,
                        SecurityGroups::createSecurityGroupResponse)
                .alsoNeeds(onIds("VpcId"));
        ec2.writes(
                        DeleteSecurityGroupRequest.class,
                        "GroupId GroupName",
                        SecurityGroups::deleteSecurityGroup,
                        (_, ids) -> deleteSecurityGroupResponse(ids))
                .on(GROUP, Ec2Resources::groupIds);
        ec2.reads(DescribeSecurityGroupsRequest.class, "GroupIds GroupNames", SecurityGroups::describeSecurityGroups);
    }

    private static SdkPojo createSecurityGroupResponse(Scope scope, String id) {
        SecurityGroup group = LISTING.one(scope, id);
        return CreateSecurityGroupResponse.builder()
                .groupId(id)
                .securityGroupArn(group.securityGroupArn())
                .tags(group.tags())
                .build();
    }

    private static SdkPojo deleteSecurityGroupResponse(List<String> ids) {
        return DeleteSecurityGroupResponse.builder()
                .returnValue(true)
                .groupId(ids.getFirst())
                .build();
    }

    private static void deleteSecurityGroup(Edit edit, DeleteSecurityGroupRequest request) {
        Resource<SecurityGroup> group = named(edit.scope(), request);
        Ec2Errors.require(
                !group.model().groupName().equals("default"),
                "CannotDelete",
                "The default security group cannot be deleted.");
        deleteWithRules(edit, edit.result(group.id()));
    }

    private static SdkPojo describeSecurityGroups(Scope scope, DescribeSecurityGroupsRequest request) {
        var ids = new ArrayList<>(request.groupIds());
        request.groupNames()
                .forEach(name ->
                        ids.add(byName(scope, scope.defaultVpcId(), name).id()));
        var page = LISTING.page(scope, request, ids);
        return DescribeSecurityGroupsResponse.builder()
                .securityGroups(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static void create(Edit edit, CreateSecurityGroupRequest request, String id) {
        String name = request.groupName();
        validateText("security group name", name);
        validateText("security group description", request.description());
        INVALID.unless(
                !name.equals("default") && !name.startsWith("sg-"),
                "A security group cannot be named 'default' or start with 'sg-'.");
        String vpcId = request.vpcId() == null
                ? edit.scope().defaultVpcId()
                : edit.scope().get(VPCS, request.vpcId()).id();
        edit.create(VpcRows.group(id, vpcId, name, request.description()));
        edit.put(VpcRows.defaultEgress(id));
    }

    static void validateText(String what, String text) {
        INVALID.unless(
                TEXT.matcher(text).matches(),
                "Invalid "
                        + what
                        + ". It may have up to 255 characters from the following set: a-zA-Z0-9. _-:/()#,@[]+=&;{}!$*");
    }

    static void deleteWithRules(Edit edit, String id) {
        Ec2State.rulesOf(edit.scope().view(), id).forEach(rule -> edit.delete(RULES, rule.id()));
        edit.delete(GROUPS, id);
    }

    /** The group that a request names by GroupId, or by GroupName in the default VPC. */
    static Resource<SecurityGroup> named(Scope scope, SdkPojo request) {
        String id = Members.get(request, "GroupId", String.class);
        String name = Members.get(request, "GroupName", String.class);
        if (id != null) {
            return scope.get(GROUPS, id);
        }
        if (name == null) {
            throw Ec2Errors.missing("groupName or groupId");
        }
        return byName(scope, scope.defaultVpcId(), name);
    }

    static Resource<SecurityGroup> byName(Scope scope, String vpcId, String name) {
        return Ec2Resources.groupsNamed(scope.view(), vpcId, name)
                .filter(Managed::isVisible)
                .findFirst()
                .orElseThrow(() -> AwsErrors.of(
                        "InvalidGroup.NotFound",
                        "The security group '" + name + "' does not exist in VPC '" + vpcId + "'"));
    }

    private static SecurityGroup render(Scope scope, Resource<SecurityGroup> row) {
        List<SecurityGroupRule> rules =
                Ec2State.rulesOf(scope.view(), row.id()).map(Resource::model).toList();
        return row.model().toBuilder()
                .groupId(row.id())
                .ownerId(scope.account())
                .securityGroupArn(scope.context().arn("ec2", "security-group/" + row.id()))
                .ipPermissions(Permissions.group(Edit.minus(rules, SecurityGroupRule::isEgress), scope.account()))
                .ipPermissionsEgress(Permissions.group(Edit.minus(rules, rule -> !rule.isEgress()), scope.account()))
                .tags(Tags.of(row))
                .build();
    }
}
