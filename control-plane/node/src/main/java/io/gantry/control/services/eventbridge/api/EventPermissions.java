package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.services.eventbridge.core.EventBridgeState.BUSES;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.RULES;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.invoke.TargetKind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.CreateApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.DisableRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.EnableRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.ListApiDestinationsRequest;
import software.amazon.awssdk.services.eventbridge.model.ListConnectionsRequest;
import software.amazon.awssdk.services.eventbridge.model.ListEventBusesRequest;
import software.amazon.awssdk.services.eventbridge.model.ListRuleNamesByTargetRequest;
import software.amazon.awssdk.services.eventbridge.model.ListRulesRequest;
import software.amazon.awssdk.services.eventbridge.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.ListTargetsByRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequest;
import software.amazon.awssdk.services.eventbridge.model.PutRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.PutTargetsRequest;
import software.amazon.awssdk.services.eventbridge.model.RemoveTargetsRequest;
import software.amazon.awssdk.services.eventbridge.model.TagResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.TestEventPatternRequest;
import software.amazon.awssdk.services.eventbridge.model.UntagResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateEventBusRequest;

/** Declares the permissions of EventBridge's operations. */
public final class EventPermissions {
    private EventPermissions() {}

    public static Permissions declare() {
        Permissions all =
                new Permissions()
                        .withoutResource(
                                ListEventBusesRequest.class,
                                ListRulesRequest.class,
                                ListRuleNamesByTargetRequest.class,
                                TestEventPatternRequest.class,
                                ListConnectionsRequest.class,
                                ListApiDestinationsRequest.class);
        for (var type :
                List.<Class<? extends SdkPojo>>of(
                        PutRuleRequest.class,
                        DeleteRuleRequest.class,
                        DescribeRuleRequest.class,
                        EnableRuleRequest.class,
                        DisableRuleRequest.class,
                        PutTargetsRequest.class,
                        RemoveTargetsRequest.class,
                        ListTargetsByRuleRequest.class)) {
            all.all(type, EventPermissions::onRule);
        }
        for (var type :
                List.<Class<? extends SdkPojo>>of(
                        CreateEventBusRequest.class,
                        UpdateEventBusRequest.class,
                        DeleteEventBusRequest.class,
                        DescribeEventBusRequest.class)) {
            all.all(
                    type,
                    (scope, request) ->
                            RequestMembers.creating(
                                    request,
                                    onBus(scope, RequestMembers.text(request, "Name")),
                                    "events:TagResource"));
        }
        for (var type :
                List.<Class<? extends SdkPojo>>of(
                        CreateConnectionRequest.class,
                        UpdateConnectionRequest.class,
                        DeleteConnectionRequest.class,
                        DescribeConnectionRequest.class)) {
            all.one(
                    type,
                    (scope, request) ->
                            on(scope, "connection/" + RequestMembers.text(request, "Name")));
        }
        for (var type :
                List.<Class<? extends SdkPojo>>of(
                        CreateApiDestinationRequest.class,
                        UpdateApiDestinationRequest.class,
                        DeleteApiDestinationRequest.class,
                        DescribeApiDestinationRequest.class)) {
            all.all(
                    type,
                    (scope, request) ->
                            Stream.concat(
                                            Stream.of(
                                                    on(
                                                            scope,
                                                            "api-destination/"
                                                                    + RequestMembers.text(
                                                                            request, "Name"))),
                                            RequestMembers.texts(request, "ConnectionArn").stream()
                                                    .map(scope::on))
                                    .toList());
        }
        for (var type :
                List.<Class<? extends SdkPojo>>of(
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class)) {
            all.one(
                    type,
                    (scope, request) ->
                            RequestMembers.withTagsOf(
                                    request,
                                    onArn(scope, RequestMembers.text(request, "ResourceARN"))));
        }
        return all.all(
                PutEventsRequest.class,
                (scope, request) ->
                        request.entries().stream()
                                .filter(Objects::nonNull)
                                .map(
                                        entry ->
                                                onBus(scope, entry.eventBusName())
                                                        .with("events:source", entry.source())
                                                        .with(
                                                                "events:detail-type",
                                                                entry.detailType()))
                                .toList());
    }

    /** {@code iam:PassRole} for each role that a request names. */
    public static Stream<Permission> passedRoles(SdkPojo request, String service) {
        return RequestMembers.roles(request).stream()
                .map(
                        role ->
                                Permission.of("iam:PassRole", role)
                                        .with("iam:PassedToService", service));
    }

    private static List<Permission> onRule(Scope scope, SdkPojo request) {
        Permission own =
                on(
                        scope,
                        EventRequests.rulePath(
                                EventRequests.busName(RequestMembers.text(request, "EventBusName")),
                                RequestMembers.text(request, "Name", "Rule")));
        List<String> targets =
                RequestMembers.structures(request, "Targets").stream()
                        .map(target -> RequestMembers.text(target, "Arn"))
                        .toList();
        return Stream.concat(
                        RequestMembers.creating(
                                request,
                                targets.isEmpty()
                                        ? own
                                        : own.with(Map.of("events:TargetArn", targets)),
                                "events:TagResource")
                                .stream(),
                        Stream.concat(
                                passedRoles(request, "events.amazonaws.com"),
                                invokedFunctions(request)))
                .toList();
    }

    /**
     * A function has no resource policy, so without a role the caller must be allowed to invoke it.
     */
    private static Stream<Permission> invokedFunctions(SdkPojo request) {
        return RequestMembers.structures(request, "Targets").stream()
                .filter(target -> RequestMembers.text(target, "RoleArn").isEmpty())
                .map(target -> RequestMembers.text(target, "Arn"))
                .filter(arn -> TargetKind.of(arn) == TargetKind.FUNCTION)
                .map(arn -> Permission.of("lambda:InvokeFunction", arn));
    }

    private static Permission onBus(Scope scope, @Nullable String bus) {
        return on(scope, "event-bus/" + EventRequests.busName(bus));
    }

    private static Permission on(Scope scope, String resource) {
        return onArn(scope, scope.arn("events", resource));
    }

    private static Permission onArn(Scope scope, String arn) {
        Resource<?> row =
                arn.contains(":rule/")
                        ? RULES.find(scope.state(), EventBridgeState.ruleId(arn))
                        : arn.contains(":event-bus/")
                                ? BUSES.find(scope.state(), ResourceType.idOf(arn))
                                : null;
        return scope.on(arn).withResourceTags(row == null ? Map.of() : row.tags());
    }
}
