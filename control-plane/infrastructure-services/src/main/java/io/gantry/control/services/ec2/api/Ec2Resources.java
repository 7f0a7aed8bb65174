package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.LaunchTemplateRows;
import io.gantry.control.services.ec2.core.StoredInstance;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.VpcConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.Address;
import software.amazon.awssdk.services.ec2.model.EgressOnlyInternetGateway;
import software.amazon.awssdk.services.ec2.model.FlowLog;
import software.amazon.awssdk.services.ec2.model.InternetGateway;
import software.amazon.awssdk.services.ec2.model.KeyPairInfo;
import software.amazon.awssdk.services.ec2.model.LaunchTemplate;
import software.amazon.awssdk.services.ec2.model.NatGateway;
import software.amazon.awssdk.services.ec2.model.NetworkAcl;
import software.amazon.awssdk.services.ec2.model.RouteTable;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.VpcEndpoint;
import software.amazon.awssdk.services.ec2.model.VpcPeeringConnection;

/** Declares the resources of EC2. The prefix of an id tells its type. */
final class Ec2Resources {
    static final ErrorType TOO_MANY_TAGS = new ErrorType("TagLimitExceeded");
    static final TagRules TAGS = new TagRules("ec2:CreateTags", INVALID).tooMany(TOO_MANY_TAGS);

    private static final Map<ResourceType<?>, ApiResource<?>> BY_ROWS = new LinkedHashMap<>();

    static final ApiResource<VpcConfig> VPC = declare(Ec2State.VPCS, "vpc", "VpcId");
    static final ApiResource<Subnet> SUBNET = declare(Ec2State.SUBNETS, "subnet", "SubnetId");
    static final ApiResource<RouteTable> ROUTE_TABLE = declare(Ec2State.ROUTE_TABLES, "route-table", "RouteTableId");
    static final ApiResource<InternetGateway> INTERNET_GATEWAY =
            declare(Ec2State.INTERNET_GATEWAYS, "internet-gateway", "InternetGatewayId");
    static final ApiResource<NatGateway> NAT_GATEWAY = declare(Ec2State.NAT_GATEWAYS, "natgateway", "NatGatewayId");
    static final ApiResource<Address> ADDRESS = declare(Ec2State.ADDRESSES, "elastic-ip", "AllocationId");
    static final ApiResource<NetworkAcl> NETWORK_ACL = declare(Ec2State.NETWORK_ACLS, "network-acl", "NetworkAclId");
    static final ApiResource<VpcEndpoint> ENDPOINT =
            declare(Ec2State.ENDPOINTS, "vpc-endpoint", "VpcEndpointId", "VpcEndpointIds");
    static final ApiResource<SecurityGroup> GROUP = declare(Ec2State.GROUPS, "security-group", "GroupId");
    static final ApiResource<SecurityGroupRule> RULE = declare(Ec2State.RULES, "security-group-rule");
    static final ApiResource<TaskInterface> INTERFACE = declare(Ec2State.INTERFACES, "network-interface");
    static final ApiResource<LaunchTemplate> TEMPLATE =
            declare(LaunchTemplateRows.TEMPLATES, "launch-template", "LaunchTemplateId");
    static final ApiResource<EgressOnlyInternetGateway> EGRESS_GATEWAY =
            declare(Ec2State.EGRESS_GATEWAYS, "egress-only-internet-gateway", "EgressOnlyInternetGatewayId");
    static final ApiResource<VpcPeeringConnection> PEERING =
            declare(Ec2State.PEERINGS, "vpc-peering-connection", "VpcPeeringConnectionId");
    static final ApiResource<FlowLog> FLOW_LOG = declare(Ec2State.FLOW_LOGS, "vpc-flow-log", "FlowLogIds");
    static final ApiResource<KeyPairInfo> KEY_PAIR = declare(Ec2State.KEY_PAIRS, "key-pair", "KeyName", "KeyPairId")
            .foundBy(
                    (scope, name) -> KeyPairs.find(scope.state(), name),
                    row -> row.model().keyName());
    static final ApiResource<StoredInstance> INSTANCE =
            declare(Ec2State.INSTANCES, "instance", "InstanceId", "InstanceIds");
    static final ApiResource<EbsVolume> VOLUME = declare(EbsState.VOLUMES, "volume", "VolumeId");
    static final ApiResource<EbsSnapshot> SNAPSHOT =
            declare(EbsState.SNAPSHOTS, "snapshot", "SnapshotId").arnWithoutAccount();

    private Ec2Resources() {}

    private static <M> ApiResource<M> declare(ResourceType<M> rows, String type, String... members) {
        var resource = new ApiResource<M>(
                "ec2:" + type,
                type + '/',
                (scope, id) -> find(scope, rows, id),
                scope -> rows.list(DefaultVpc.include(scope.state()), ""),
                id -> AwsErrors.of(rows.notFound(id)));
        BY_ROWS.put(rows, resource);
        return resource.namedBy(members).tags(TAGS).conditions((scope, row) -> Ec2Conditions.of(scope, type, row));
    }

    private static <M> @Nullable Resource<M> find(Scope scope, ResourceType<M> rows, String id) {
        Resource<M> stored = rows.find(scope.state(), id);
        return stored != null ? stored : rows.find(DefaultVpc.include(scope.state()), id);
    }

    static Collection<ApiResource<?>> all() {
        return BY_ROWS.values();
    }

    private static String prefixOf(String id) {
        return id.substring(0, Math.max(0, id.indexOf('-')));
    }

    /** Throws if the id has no known prefix. */
    static ResourceType<?> rowsOf(String id) {
        ResourceType<?> rows = Ec2State.TYPES.get(prefixOf(id));
        if (rows == null) {
            throw AwsErrors.of("InvalidID", "The ID '" + id + "' is not valid");
        }
        return rows;
    }

    static ApiResource<?> typeOf(String id) {
        return Check.present(BY_ROWS.get(rowsOf(id)), id);
    }

    /** The API's name of an id's type, such as {@code route-table}. */
    static String typeNameOf(String id) {
        return typeOf(id).type().substring("ec2:".length());
    }

    /** Needs the operation's action on the ids in these members, whatever their types. */
    static <Q extends SdkPojo> BiFunction<Scope, Q, List<Permission>> onIds(String... members) {
        return (scope, request) -> RequestMembers.texts(request, members).stream()
                .map(id -> permission(scope, id))
                .toList();
    }

    private static Permission permission(Scope scope, String id) {
        return Ec2State.TYPES.containsKey(prefixOf(id))
                ? typeOf(id).permission(scope, id)
                : scope.on(scope.arn("ec2", "*/" + id));
    }

    /** Names the resource that has the request's AssociationId among its associations. */
    static <M, Q extends SdkPojo> BiFunction<Scope, Q, List<String>> byAssociation(
            ApiResource<M> resource, Function<Resource<M>, Stream<String>> associations) {
        return (scope, request) -> {
            String id = RequestMembers.text(request, "AssociationId");
            return resource.list(scope)
                    .filter(row -> associations.apply(row).anyMatch(id::equals))
                    .map(Resource::id)
                    .toList();
        };
    }

    /** The id in a request's GroupId, and that of its GroupName in the default VPC. */
    static List<String> groupIds(Scope scope, SdkPojo request) {
        var ids = new ArrayList<>(RequestMembers.texts(request, "GroupId"));
        for (String name : RequestMembers.texts(request, "GroupName")) {
            View view = DefaultVpc.include(scope.state());
            groupsNamed(view, DefaultVpc.id(view), name).forEach(row -> ids.add(row.id()));
        }
        return ids;
    }

    static Stream<Resource<SecurityGroup>> groupsNamed(View view, String vpcId, String name) {
        return Ec2State.inVpc(view, Ec2State.GROUPS, vpcId)
                .filter(group -> group.model().groupName().equals(name));
    }

    /** The id in a request's LaunchTemplateId, and that of its LaunchTemplateName. */
    static List<String> templateIds(Scope scope, SdkPojo request) {
        String name = RequestMembers.text(request, "LaunchTemplateName");
        var row = LaunchTemplateRows.TEMPLATES.findByName(scope.state(), name);
        List<String> ids = RequestMembers.texts(request, "LaunchTemplateId");
        return row == null ? ids : Edit.plus(ids, row.id());
    }

    /** Only this permission gets the request's tags, which must not grant access to the group. */
    static List<Permission> tagsNewRules(Scope scope, SdkPojo request) {
        Map<String, String> tags = RequestMembers.tags(request, "TagSpecifications.Tags");
        Permission tagging = Permission.of("ec2:CreateTags", RULE.arn(scope.region(), "*"))
                .withRequestTags(tags)
                .with("ec2:CreateAction", scope.action().substring("ec2:".length()));
        return tags.isEmpty() ? List.of() : List.of(tagging);
    }
}
