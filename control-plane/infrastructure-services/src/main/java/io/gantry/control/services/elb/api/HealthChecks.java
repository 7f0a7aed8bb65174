package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;
import static java.util.Objects.requireNonNullElse;

import io.gantry.control.services.elb.core.Attribute;
import io.gantry.control.services.elb.core.Attributes;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Matcher;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ProtocolEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Validates the health check of a target group, and fills in its defaults. */
final class HealthChecks {
    static final String TRAFFIC_PORT = "traffic-port";

    private static final Pattern PATH = Pattern.compile("/[!-~]*");

    private HealthChecks() {}

    /** A group with the changes of a request; what neither of them sets gets its default. */
    static TargetGroup apply(TargetGroup group, ModifyTargetGroupRequest request) {
        INVALID.unless(
                !Boolean.FALSE.equals(request.healthCheckEnabled()),
                "Health check enabled must be true for target groups with target type '%s'"
                        .formatted(group.targetType()));
        boolean application = Attributes.isHttp(group.protocol());
        ProtocolEnum protocol = choose(
                request.healthCheckProtocol(),
                group.healthCheckProtocol(),
                application ? ProtocolEnum.HTTP : ProtocolEnum.TCP);
        boolean http = Attributes.isHttp(protocol);
        INVALID.unless(
                http || (!application && protocol == ProtocolEnum.TCP),
                "The health check protocol is not supported for target groups with the protocol '%s'"
                        .formatted(group.protocol()));
        INVALID.unless(
                http || (request.healthCheckPath() == null && request.matcher() == null),
                "Health check paths and matchers are not supported for TCP health checks");
        boolean grpc = "GRPC".equals(group.protocolVersion());
        Matcher defaultMatcher = grpc
                ? Matcher.builder().grpcCode("12").build()
                : Matcher.builder().httpCode(application ? "200" : "200-399").build();
        int networkTimeoutSeconds = protocol == ProtocolEnum.HTTP ? 6 : 10;
        TargetGroup changed = group.toBuilder()
                .healthCheckEnabled(true)
                .healthCheckProtocol(protocol)
                .healthCheckPort(choose(request.healthCheckPort(), group.healthCheckPort(), TRAFFIC_PORT))
                .healthCheckPath(
                        http
                                ? choose(
                                        request.healthCheckPath(),
                                        group.healthCheckPath(),
                                        grpc ? "/AWS.ALB/healthcheck" : "/")
                                : null)
                .matcher(http ? choose(request.matcher(), group.matcher(), defaultMatcher) : null)
                .healthCheckIntervalSeconds(
                        choose(request.healthCheckIntervalSeconds(), group.healthCheckIntervalSeconds(), 30))
                .healthCheckTimeoutSeconds(choose(
                        request.healthCheckTimeoutSeconds(),
                        group.healthCheckTimeoutSeconds(),
                        application ? 5 : networkTimeoutSeconds))
                .healthyThresholdCount(choose(request.healthyThresholdCount(), group.healthyThresholdCount(), 5))
                .unhealthyThresholdCount(choose(request.unhealthyThresholdCount(), group.unhealthyThresholdCount(), 2))
                .build();
        validate(changed, application);
        if (http) {
            INVALID.unless(
                    PATH.matcher(changed.healthCheckPath()).matches(),
                    "The health check path must begin with '/' and contain only printable ASCII characters without spaces");
            validateMatcher(changed.matcher(), grpc, application);
        }
        return changed;
    }

    private static <T> T choose(@Nullable T requested, @Nullable T current, T defaultValue) {
        return requested != null ? requested : requireNonNullElse(current, defaultValue);
    }

    private static void validate(TargetGroup group, boolean application) {
        int spareSeconds = group.healthCheckIntervalSeconds() - group.healthCheckTimeoutSeconds();
        INVALID.unless(
                spareSeconds >= (application ? 1 : 0),
                "Health check timeout '%d' must be smaller than the interval '%d'"
                        .formatted(group.healthCheckTimeoutSeconds(), group.healthCheckIntervalSeconds()));
        if (!group.healthCheckPort().equals(TRAFFIC_PORT)) {
            INVALID.unless(
                    Attribute.inRange(group.healthCheckPort(), 1, 65_535),
                    "The health check port must be 'traffic-port' or between 1 and 65535");
            // Any other port of a container instance may belong to the host or the cluster.
            if (group.targetType() == TargetTypeEnum.INSTANCE
                    && !group.healthCheckPort().equals(String.valueOf(group.port()))) {
                throw ElbRequests.unsupported(
                        "a health check port other than 'traffic-port' and the group's own for the target type 'instance'");
            }
        }
    }

    private static void validateMatcher(Matcher matcher, boolean grpc, boolean application) {
        String codes = grpc ? matcher.grpcCode() : matcher.httpCode();
        if (codes == null || (grpc ? matcher.httpCode() : matcher.grpcCode()) != null) {
            throw INVALID.apply("The matcher of this target group must have only " + (grpc ? "GrpcCode" : "HttpCode"));
        }
        int min = grpc ? 0 : 200;
        int max = grpc ? 99 : application ? 499 : 599;
        for (String part : codes.split(",", -1)) {
            String[] ends = part.split("-", 2);
            INVALID.unless(
                    Attribute.inRange(ends[0], min, max)
                            && (ends.length == 1 || Attribute.inRange(ends[1], Integer.parseInt(ends[0]), max)),
                    "Health check matcher code '%s' must be within '%d-%d' inclusive".formatted(part, min, max));
        }
    }
}
