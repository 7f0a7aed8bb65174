package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;
import static io.gantry.control.services.elb.api.ElbRequests.PAGING;
import static io.gantry.control.services.elb.api.ElbResources.BALANCER;
import static io.gantry.control.services.elb.api.ElbResources.GROUP;
import static io.gantry.control.services.elb.api.ElbResources.TAGS;
import static io.gantry.control.services.elb.core.ElbState.GROUPS;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.elb.core.Attributes;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.ElbState.GroupRow;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupIpAddressTypeEnum;

/** Serves target groups. */
final class TargetGroups {
    private static final Set<String> PROTOCOLS = Set.of("HTTP", "HTTPS", "TCP", "TLS", "UDP", "TCP_UDP");

    private TargetGroups() {}

    static void declare(ServiceApi service) {
        service.write(CreateTargetGroupRequest.class, TargetGroups::create)
                .creates(GROUP, request -> request.name() + "/*")
                .rejects("TargetControlPort")
                .restricts("TargetType", "instance and ip")
                .restricts("Protocol", "HTTP, HTTPS, TCP, TLS, UDP and TCP_UDP")
                .restricts("IpAddressType", "ipv4");
        service.read(DescribeTargetGroupsRequest.class, TargetGroups::describe);
        service.write(ModifyTargetGroupRequest.class, TargetGroups::modify).on(GROUP);
        service.writeVoid(DeleteTargetGroupRequest.class, TargetGroups::delete).on(GROUP);
    }

    private static CreateTargetGroupResponse create(RequestContext context, CreateTargetGroupRequest request) {
        var healthCheck =
                ModelCopy.into(ModifyTargetGroupRequest.builder(), request).build();
        TargetGroup wanted = HealthChecks.apply(requested(context.state(), request), healthCheck);
        Resource<GroupRow> row = GROUPS.findByName(context.state(), request.name());
        if (row == null
                || !wanted.toBuilder()
                        .targetGroupArn(row.id())
                        .build()
                        .equals(row.model().group())) {
            String arn = GROUP.arn(context.region(), request.name() + '/' + ElbRequests.newId(context));
            var model = new GroupRow(wanted.toBuilder().targetGroupArn(arn).build(), Map.of());
            row = ElbRequests.put(context, () -> Resource.of(arn, model).withTags(TAGS.validate(request, "Tags")));
        }
        return CreateTargetGroupResponse.builder()
                .targetGroups(described(context.state(), row))
                .build();
    }

    private static TargetGroup requested(View state, CreateTargetGroupRequest request) {
        ElbRequests.validateName("target group", request.name());
        ElbRequests.requireDefault("IpAddressType", request.ipAddressTypeAsString(), "ipv4");
        String type = Objects.requireNonNullElse(request.targetTypeAsString(), "instance");
        if (!Set.of("instance", "ip").contains(type)) {
            throw ElbRequests.unsupported("the target type '%s'".formatted(type));
        }
        INVALID.unless(request.protocol() != null, "A protocol must be specified");
        INVALID.unless(request.port() != null, "A port must be specified");
        INVALID.unless(request.vpcId() != null, "A VPC ID must be specified");
        if (!PROTOCOLS.contains(request.protocolAsString())) {
            throw ElbRequests.unsupported("the protocol '%s'".formatted(request.protocolAsString()));
        }
        INVALID.unless(
                Ec2State.VPCS.find(DefaultVpc.include(state), request.vpcId()) != null,
                "The VPC ID '%s' is not found".formatted(request.vpcId()));
        boolean http = Attributes.isHttp(request.protocol());
        // Terraform sends an empty version if none is configured.
        String requested = Objects.requireNonNullElse(request.protocolVersion(), "");
        INVALID.unless(
                http || requested.isEmpty(),
                "A protocol version can be specified only for the protocols HTTP and HTTPS");
        String version = requested.isEmpty() ? "HTTP1" : requested.toUpperCase(Locale.ROOT);
        INVALID.unless(
                Set.of("HTTP1", "HTTP2", "GRPC").contains(version),
                "The protocol version must be HTTP1, HTTP2 or GRPC");
        return TargetGroup.builder()
                .targetGroupName(request.name())
                .targetType(type)
                .protocol(request.protocol())
                .protocolVersion(http ? version : null)
                .port(request.port())
                .vpcId(request.vpcId())
                .ipAddressType(TargetGroupIpAddressTypeEnum.IPV4)
                .build();
    }

    private static TargetGroup described(View state, Resource<GroupRow> row) {
        return row.model().group().toBuilder()
                .loadBalancerArns(ElbState.balancersOf(state, row.id()))
                .build();
    }

    private static DescribeTargetGroupsResponse describe(RequestContext context, DescribeTargetGroupsRequest request) {
        Stream<Resource<GroupRow>> rows =
                ElbRequests.select(context, GROUP, GROUPS, request.targetGroupArns(), request.names());
        View state = context.state();
        String balancer = request.loadBalancerArn();
        if (balancer != null) {
            INVALID.unless(
                    request.targetGroupArns().isEmpty() && request.names().isEmpty(),
                    "A load balancer ARN cannot be specified together with target group names or ARNs");
            BALANCER.get(context.scope(), balancer);
            rows = rows.filter(row -> ElbState.balancersOf(state, row.id()).contains(balancer));
        }
        var page = PAGING.page(request, rows, Resource::id);
        return DescribeTargetGroupsResponse.builder()
                .targetGroups(page.map(row -> described(state, row)))
                .nextMarker(page.nextToken())
                .build();
    }

    private static ModifyTargetGroupResponse modify(RequestContext context, ModifyTargetGroupRequest request) {
        Resource<GroupRow> changed = GROUP.update(
                context,
                request,
                row -> row.withModel(new GroupRow(
                        HealthChecks.apply(row.model().group(), request),
                        row.model().attributes())));
        return ModifyTargetGroupResponse.builder()
                .targetGroups(described(context.state(), changed))
                .build();
    }

    private static void delete(RequestContext context, DeleteTargetGroupRequest request) {
        if (GROUP.find(context.scope(), ElbRequests.validArn(GROUP, request.targetGroupArn())) != null) {
            context.commit(new ElbCommands.DeleteGroup(request.targetGroupArn()));
        }
    }
}
