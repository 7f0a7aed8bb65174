package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;
import static java.util.Objects.requireNonNullElse;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.services.elb.core.Attribute;
import io.gantry.control.services.elb.core.Attributes;
import io.gantry.control.services.elb.core.ForwardActions;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ActionTypeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.FixedResponseActionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ForwardActionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ProtocolEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RedirectActionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RedirectActionStatusCodeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupStickinessConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupTuple;

/** Validates the actions of a listener or rule, and returns them in the form that AWS describes. */
final class ActionValidator {
    private static final int MAX_STICKINESS_SECONDS = 604_800;
    private static final Set<String> CONTENT_TYPES =
            Set.of("text/plain", "text/css", "text/html", "application/javascript", "application/json");
    private static final Pattern HOST = Pattern.compile("(#\\{host}|[A-Za-z0-9._-])++");
    private static final Pattern PRINTABLE = Pattern.compile("[ -~]*");

    private ActionValidator() {}

    static List<Action> normalize(List<Action> actions, Listener listener) {
        for (Action action : actions) {
            if (!Set.of("forward", "redirect", "fixed-response").contains(action.typeAsString())) {
                throw invalidAction("Gantry does not support actions of type '%s'".formatted(action.typeAsString()));
            }
            ElbRequests.rejectMembers(
                    action, "AuthenticateOidcConfig", "AuthenticateCognitoConfig", "JwtValidationConfig");
        }
        if (actions.size() != 1) {
            throw invalidAction(
                    "Exactly one action of type 'forward', 'redirect' or 'fixed-response' must be specified");
        }
        Action action = actions.getFirst();
        boolean http = Attributes.isHttp(listener.protocol());
        if (!http && action.type() != ActionTypeEnum.FORWARD) {
            throw invalidAction(
                    "The action type '%s' is not valid with network load balancers".formatted(action.type()));
        }
        Action.Builder result = Action.builder().type(action.type()).order(action.order());
        switch (action.type()) {
            case REDIRECT -> result.redirectConfig(redirect(action, listener));
            case FIXED_RESPONSE -> result.fixedResponseConfig(fixedResponse(action));
            default -> {
                ForwardActionConfig forward = forward(action, http);
                List<TargetGroupTuple> groups = forward.targetGroups();
                result.forwardConfig(forward)
                        .targetGroupArn(groups.size() == 1 ? groups.getFirst().targetGroupArn() : null);
            }
        }
        return List.of(result.build());
    }

    private static RuntimeException invalidAction(String message) {
        return AwsErrors.of("InvalidLoadBalancerAction", message);
    }

    private static ForwardActionConfig forward(Action action, boolean http) {
        ForwardActionConfig config = requireNonNullElse(
                action.forwardConfig(), ForwardActionConfig.builder().build());
        List<TargetGroupTuple> groups = config.targetGroups();
        String single = action.targetGroupArn();
        if (single != null && groups.isEmpty()) {
            groups = List.of(TargetGroupTuple.builder().targetGroupArn(single).build());
        }
        INVALID.unless(!groups.isEmpty(), "A target group ARN must be specified");
        INVALID.unless(
                single == null
                        || (groups.size() == 1
                                && single.equals(groups.getFirst().targetGroupArn())),
                "You cannot specify different target groups in TargetGroupArn and ForwardConfig");
        INVALID.unless(
                groups.size() <= ForwardActions.MAX_GROUPS,
                "An action can forward to %d target groups".formatted(ForwardActions.MAX_GROUPS));
        INVALID.unless(
                groups.stream().map(TargetGroupTuple::targetGroupArn).distinct().count() == groups.size(),
                "A target group can appear only once in an action");
        TargetGroupStickinessConfig sticky = config.targetGroupStickinessConfig();
        boolean enabled = sticky != null && Boolean.TRUE.equals(sticky.enabled());
        Integer seconds = sticky == null ? null : sticky.durationSeconds();
        if (enabled && !http) {
            throw ElbRequests.unsupported("target group stickiness on network load balancers");
        }
        INVALID.unless(
                !enabled || (seconds != null && seconds >= 1 && seconds <= MAX_STICKINESS_SECONDS),
                "Target group stickiness duration must be between 1 and %d seconds".formatted(MAX_STICKINESS_SECONDS));
        return ForwardActionConfig.builder()
                .targetGroups(groups.stream().map(ActionValidator::weighted).toList())
                .targetGroupStickinessConfig(each -> each.enabled(enabled).durationSeconds(seconds))
                .build();
    }

    private static TargetGroupTuple weighted(TargetGroupTuple group) {
        ElbRequests.validArn(ElbResources.GROUP, String.valueOf(group.targetGroupArn()));
        int weight = requireNonNullElse(group.weight(), 1);
        INVALID.unless(
                weight >= 0 && weight <= ForwardActions.MAX_WEIGHT,
                "A target group weight must be between 0 and " + ForwardActions.MAX_WEIGHT);
        return group.toBuilder().weight(weight).build();
    }

    private static RedirectActionConfig redirect(Action action, Listener listener) {
        RedirectActionConfig config = action.redirectConfig();
        INVALID.unless(config != null, "A redirect configuration must be specified");
        INVALID.unless(
                config.statusCode() != RedirectActionStatusCodeEnum.UNKNOWN_TO_SDK_VERSION,
                "The status code of a redirect must be HTTP_301 or HTTP_302");
        String protocol = requireNonNullElse(config.protocol(), "#{protocol}");
        String host = requireNonNullElse(config.host(), "#{host}");
        String port = requireNonNullElse(config.port(), "#{port}");
        String path = requireNonNullElse(config.path(), "/#{path}");
        String query = requireNonNullElse(config.query(), "#{query}");
        INVALID.unless(HOST.matcher(host).matches(), "The host of a redirect must be a host name");
        INVALID.unless(
                port.equals("#{port}") || Attribute.inRange(port, 1, 65_535),
                "The port of a redirect must be between 1 and 65535, or #{port}");
        INVALID.unless(path.startsWith("/"), "The path of a redirect must begin with '/'");
        INVALID.unless(
                PRINTABLE.matcher(path + query).matches(),
                "The path and query of a redirect must contain only printable ASCII characters");
        if (listener.protocol() == ProtocolEnum.HTTPS && protocol.equals("HTTP")) {
            throw invalidAction("You cannot redirect from HTTPS to HTTP");
        }
        if (Set.of("#{protocol}", listener.protocolAsString()).contains(protocol)
                && Set.of("#{port}", listener.port().toString()).contains(port)
                && host.equals("#{host}")
                && path.equals("/#{path}")) {
            throw invalidAction("The redirect configuration is not valid because it creates a loop");
        }
        return config.toBuilder()
                .protocol(protocol)
                .host(host)
                .port(port)
                .path(path)
                .query(query)
                .build();
    }

    private static FixedResponseActionConfig fixedResponse(Action action) {
        FixedResponseActionConfig config = action.fixedResponseConfig();
        INVALID.unless(config != null, "A fixed response configuration must be specified");
        INVALID.unless(
                config.contentType() == null || CONTENT_TYPES.contains(config.contentType()),
                "The content type must be text/plain, text/css, text/html, application/javascript or application/json");
        return config;
    }
}
