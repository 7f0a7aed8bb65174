package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.CreateApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateApiDestinationResponse;
import software.amazon.awssdk.services.eventbridge.model.CreateConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.CreateEventBusResponse;
import software.amazon.awssdk.services.eventbridge.model.DeleteApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteEventBusRequest;
import software.amazon.awssdk.services.eventbridge.model.DeleteRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.DescribeConnectionResponse;
import software.amazon.awssdk.services.eventbridge.model.DescribeRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.ListTargetsByRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.ListTargetsByRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.PutRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.PutTargetsRequest;
import software.amazon.awssdk.services.eventbridge.model.RemoveTargetsRequest;
import software.amazon.awssdk.services.eventbridge.model.TagResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.eventbridge.model.UntagResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateApiDestinationRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.UpdateEventBusRequest;

/** The resource types of EventBridge. */
final class EventBridgeTypes {
    private static final String NOT_FOUND = "ResourceNotFoundException";
    private static final int MAX_NAME_LENGTH = 64;
    private static final int DEFAULT_INVOCATIONS_PER_SECOND = 300;

    private EventBridgeTypes() {}

    static List<ResourceHandler> all() {
        return List.of(bus(), rule(), connection(), destination());
    }

    private static ResourceHandler bus() {
        return ResourceHandler.of("AWS::Events::EventBus")
                .name("Name", 256)
                .tags("Tags")
                .properties("Description")
                .withoutEffect("DeadLetterConfig", "LogConfig")
                .unsupported("KmsKeyIdentifier")
                .attributes("Arn", "Name")
                .create(context -> {
                    context.setAttribute(
                            "Arn",
                            context.call(context.request(CreateEventBusRequest.builder()), CreateEventBusResponse.class)
                                    .eventBusArn());
                    return context.identifiedBy("Name", context.properties().required("Name"));
                })
                .configure(context -> {
                    if (context.isUpdate() && context.changed("Description")) {
                        context.call(context.request(UpdateEventBusRequest.builder()));
                    }
                    updateTags(context);
                })
                .delete(context -> context.call(DeleteEventBusRequest.builder().name(context.id())), NOT_FOUND)
                .build();
    }

    private static void updateTags(ResourceContext context) {
        String arn = context.attribute("Arn");
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceARN(arn),
                keys -> UntagResourceRequest.builder().resourceARN(arn).tagKeys(keys));
    }

    private static ResourceHandler rule() {
        return ResourceHandler.of("AWS::Events::Rule")
                .model(PutRuleRequest::builder)
                .model(PutTargetsRequest::builder)
                .name("Name", MAX_NAME_LENGTH)
                .tags("Tags")
                .normalize(rule -> rule.change("Targets", EventBridgeTypes::normalizeTarget))
                .create(context -> {
                    String bus =
                            context.properties().text("EventBusName", "default").replaceFirst("^arn:.*:event-bus/", "");
                    String id = (bus.equals("default") ? "" : bus + '|')
                            + context.properties().required("Name");
                    context.setAttribute("Arn", context.arn("events", "rule/" + id.replace('|', '/')));
                    return Upserts.requireNew(
                            id, context.callIgnoring(context.request(DescribeRuleRequest.builder()), NOT_FOUND));
                })
                .configure(EventBridgeTypes::configureRule)
                .delete(EventBridgeTypes::deleteRule, NOT_FOUND)
                .build();
    }

    private static Properties normalizeTarget(Properties target) {
        return target.change(
                "EcsParameters",
                ecs -> ecs.renamed("TagList", "Tags").renamed("PlacementStrategies", "PlacementStrategy"));
    }

    private static void deleteRule(ResourceContext context) {
        removeTargets(context, listTargetIds(context));
        context.call(context.request(DeleteRuleRequest.builder()));
    }

    private static List<String> listTargetIds(ResourceContext context) {
        return context
                .call(ofRule(context).into(ListTargetsByRuleRequest.builder()), ListTargetsByRuleResponse.class)
                .targets()
                .stream()
                .map(Target::id)
                .toList();
    }

    private static Properties ofRule(ResourceContext context) {
        return context.properties().renamed("Name", "Rule");
    }

    private static void configureRule(ResourceContext context) {
        context.setAttribute("RuleName", context.properties().required("Name"));
        context.call(context.request(PutRuleRequest.builder()));
        if (context.changed("Targets")) {
            List<String> wanted = targetIds(context.properties());
            removeTargets(
                    context,
                    targetIds(context.previous()).stream()
                            .filter(id -> !wanted.contains(id))
                            .toList());
            if (!wanted.isEmpty()) {
                context.call(ofRule(context).into(PutTargetsRequest.builder()));
            }
        }
        updateTags(context);
    }

    private static List<String> targetIds(Properties rule) {
        return rule.objects("Targets").stream()
                .flatMap(each -> Stream.ofNullable(each.text("Id")))
                .toList();
    }

    private static void removeTargets(ResourceContext context, List<String> ids) {
        if (!ids.isEmpty()) {
            context.call(ofRule(context).into(RemoveTargetsRequest.builder()).ids(ids));
        }
    }

    /** Declares a type whose update sends all of its properties again. */
    private static ResourceHandler.Builder named(
            String type, Supplier<SdkPojo> update, Map<String, ?> defaults, Supplier<SdkPojo> delete) {
        return ResourceHandler.of(type)
                .name("Name", MAX_NAME_LENGTH)
                .configure(context -> {
                    if (context.isUpdate()) {
                        context.call(context.properties().withDefaults(defaults).into(update.get()));
                    }
                })
                .delete(
                        context ->
                                context.call(context.properties().only("Name").into(delete.get())),
                        NOT_FOUND);
    }

    private static String created(ResourceContext context, String arn) {
        context.setAttribute("Arn", arn);
        context.setAttribute("ArnForPolicy", arn.substring(0, arn.lastIndexOf('/')));
        return context.properties().required("Name");
    }

    private static ResourceHandler connection() {
        return named(
                        "AWS::Events::Connection",
                        UpdateConnectionRequest::builder,
                        Map.of("Description", ""),
                        DeleteConnectionRequest::builder)
                .model(CreateConnectionRequest::builder)
                .required("AuthorizationType", "AuthParameters")
                .unsupported("InvocationConnectivityParameters", "KmsKeyIdentifier")
                .create(context -> {
                    context.call(context.request(CreateConnectionRequest.builder()));
                    var connection = context.call(
                            context.request(DescribeConnectionRequest.builder()), DescribeConnectionResponse.class);
                    context.setAttribute("SecretArn", connection.secretArn());
                    return created(context, connection.connectionArn());
                })
                .build();
    }

    private static ResourceHandler destination() {
        return named(
                        "AWS::Events::ApiDestination",
                        UpdateApiDestinationRequest::builder,
                        Map.of("Description", "", "InvocationRateLimitPerSecond", DEFAULT_INVOCATIONS_PER_SECOND),
                        DeleteApiDestinationRequest::builder)
                .model(CreateApiDestinationRequest::builder)
                .create(context -> created(
                        context,
                        context.call(
                                        context.request(CreateApiDestinationRequest.builder()),
                                        CreateApiDestinationResponse.class)
                                .apiDestinationArn()))
                .build();
    }
}
