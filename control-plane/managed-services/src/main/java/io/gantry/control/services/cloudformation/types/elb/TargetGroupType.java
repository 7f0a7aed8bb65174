package io.gantry.control.services.cloudformation.types.elb;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.elb.core.Attributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeregisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetGroupsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RegisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/** Declares target groups. */
final class TargetGroupType {
    private static final String ATTRIBUTES = "TargetGroupAttributes";

    private TargetGroupType() {}

    static ResourceHandler handler() {
        return ElbSteps.declare(
                        "TargetGroup",
                        TargetGroupType::findExisting,
                        TargetGroupType::create,
                        TargetGroupType::configure,
                        arn -> DeleteTargetGroupRequest.builder().targetGroupArn(arn))
                .model(CreateTargetGroupRequest::builder)
                .model(RegisterTargetsRequest::builder)
                .name("Name", 32)
                .tags("Tags")
                .properties(ATTRIBUTES)
                .unsupported("TargetControlPort")
                .build();
    }

    private static Optional<String> findExisting(ResourceContext context) {
        return Optional.of(context.properties().required("Name"))
                .filter(name -> context.callIgnoring(
                        DescribeTargetGroupsRequest.builder().names(name), "TargetGroupNotFound"));
    }

    private static String create(ResourceContext context) {
        return context.call(context.request(CreateTargetGroupRequest.builder()), CreateTargetGroupResponse.class)
                .targetGroups()
                .getFirst()
                .targetGroupArn();
    }

    private static void configure(ResourceContext context) {
        TargetGroup group = context.call(
                        DescribeTargetGroupsRequest.builder().targetGroupArns(context.id()),
                        DescribeTargetGroupsResponse.class)
                .targetGroups()
                .getFirst();
        context.setAttribute("TargetGroupName", group.targetGroupName());
        context.setAttribute(
                "TargetGroupFullName", context.id().substring(context.id().lastIndexOf(':') + 1));
        context.setAttribute("LoadBalancerArns", group.loadBalancerArns());
        if (context.isUpdate()) {
            context.call(healthCheck(context.properties(), group)
                    .into(ModifyTargetGroupRequest.builder())
                    .targetGroupArn(context.id()));
        }
        if (context.changed(ATTRIBUTES)) {
            ElbSteps.attributes(
                    context,
                    ATTRIBUTES,
                    () -> Attributes.of(group),
                    ModifyTargetGroupAttributesRequest.builder().targetGroupArn(context.id()));
        }
        if (context.changed("Targets")) {
            List<TargetDescription> after = targets(context.properties(), group);
            List<TargetDescription> removed = targets(context.previous(), group).stream()
                    .filter(Predicate.not(Set.copyOf(after)::contains))
                    .toList();
            if (!after.isEmpty()) {
                context.call(RegisterTargetsRequest.builder()
                        .targetGroupArn(context.id())
                        .targets(after));
            }
            removed.forEach(each -> context.callIgnoring(
                    DeregisterTargetsRequest.builder()
                            .targetGroupArn(context.id())
                            .targets(each),
                    "InvalidTarget",
                    "ValidationError"));
        }
        ElbSteps.tags(context);
    }

    private static List<TargetDescription> targets(Properties properties, TargetGroup group) {
        return properties.objects("Targets").stream()
                .map(each -> each.into(TargetDescription.builder().port(group.port()))
                        .build())
                .toList();
    }

    /** The properties with the defaults of the health check, since ModifyTargetGroup keeps what is absent. */
    private static Properties healthCheck(Properties properties, TargetGroup group) {
        boolean application = Attributes.isHttp(group.protocol());
        String protocol = properties.text("HealthCheckProtocol", application ? "HTTP" : "TCP");
        int networkTimeoutSeconds = protocol.equals("HTTP") ? 6 : 10;
        Properties check = properties.withDefaults(Map.of(
                "HealthCheckProtocol",
                protocol,
                "HealthCheckPort",
                "traffic-port",
                "HealthCheckIntervalSeconds",
                30,
                "HealthCheckTimeoutSeconds",
                application ? 5 : networkTimeoutSeconds,
                "HealthyThresholdCount",
                5,
                "UnhealthyThresholdCount",
                2));
        if (protocol.equals("TCP")) {
            return check;
        }
        return check.withDefaults(
                "GRPC".equals(group.protocolVersion())
                        ? Map.of("HealthCheckPath", "/AWS.ALB/healthcheck", "Matcher", Map.of("GrpcCode", "12"))
                        : Map.of(
                                "HealthCheckPath",
                                "/",
                                "Matcher",
                                Map.of("HttpCode", application ? "200" : "200-399")));
    }
}
