package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.lambda.core.FunctionName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.services.lambda.model.AddPermissionRequest;
import software.amazon.awssdk.services.lambda.model.CreateAliasRequest;
import software.amazon.awssdk.services.lambda.model.CreateAliasResponse;
import software.amazon.awssdk.services.lambda.model.CreateEventSourceMappingRequest;
import software.amazon.awssdk.services.lambda.model.CreateEventSourceMappingResponse;
import software.amazon.awssdk.services.lambda.model.DeleteAliasRequest;
import software.amazon.awssdk.services.lambda.model.DeleteEventSourceMappingRequest;
import software.amazon.awssdk.services.lambda.model.DeleteFunctionEventInvokeConfigRequest;
import software.amazon.awssdk.services.lambda.model.DeleteFunctionRequest;
import software.amazon.awssdk.services.lambda.model.PublishVersionRequest;
import software.amazon.awssdk.services.lambda.model.PublishVersionResponse;
import software.amazon.awssdk.services.lambda.model.PutFunctionEventInvokeConfigRequest;
import software.amazon.awssdk.services.lambda.model.RemovePermissionRequest;
import software.amazon.awssdk.services.lambda.model.TagResourceRequest;
import software.amazon.awssdk.services.lambda.model.UntagResourceRequest;
import software.amazon.awssdk.services.lambda.model.UpdateAliasRequest;
import software.amazon.awssdk.services.lambda.model.UpdateEventSourceMappingRequest;

/** The resource types that belong to a function. */
final class LambdaTypes {
    static final String GONE = "ResourceNotFoundException";

    private LambdaTypes() {}

    static List<ResourceHandler> all() {
        return List.of(version(), alias(), permission(), mapping(), invokeConfig());
    }

    static void updateTags(ResourceContext context, String arnAttribute) {
        String arn = context.attribute(arnAttribute);
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resource(arn),
                keys -> UntagResourceRequest.builder().resource(arn).tagKeys(keys));
    }

    private static ResourceHandler version() {
        return ResourceHandler.of("AWS::Lambda::Version")
                .model(PublishVersionRequest::builder)
                .withoutEffect("ProvisionedConcurrencyConfig", "RuntimePolicy")
                .create(context -> {
                    var version = context.call(
                            context.request(PublishVersionRequest.builder()), PublishVersionResponse.class);
                    context.setAttribute("Version", version.version());
                    return context.identifiedBy("FunctionArn", version.functionArn());
                })
                .delete(context -> context.call(DeleteFunctionRequest.builder().functionName(context.id())), GONE)
                .build();
    }

    private static ResourceHandler alias() {
        return ResourceHandler.of("AWS::Lambda::Alias")
                .properties("FunctionName", "FunctionVersion", "Name", "Description", "RoutingConfig")
                .withoutEffect("ProvisionedConcurrencyConfig")
                .create(context -> context.identifiedBy(
                        "AliasArn",
                        context.call(ofAlias(context).into(CreateAliasRequest.builder()), CreateAliasResponse.class)
                                .aliasArn()))
                .configure(context -> {
                    if (context.isUpdate()) {
                        context.call(ofAlias(context).into(UpdateAliasRequest.builder()));
                    }
                })
                .delete(context -> context.call(context.request(DeleteAliasRequest.builder())), GONE)
                .build();
    }

    private static Properties ofAlias(ResourceContext context) {
        var weights = new TreeMap<String, String>();
        context.properties()
                .object("RoutingConfig")
                .objects("AdditionalVersionWeights")
                .forEach(each -> weights.put(each.required("FunctionVersion"), each.required("FunctionWeight")));
        return context.properties()
                .withDefaults(Map.of("Description", ""))
                .with("RoutingConfig", Map.of("AdditionalVersionWeights", weights));
    }

    /** A webhook has no policy. */
    private static ResourceHandler permission() {
        return ResourceHandler.of("AWS::Lambda::Permission")
                .model(AddPermissionRequest::builder)
                .create(context -> {
                    String id = context.generatedName(100);
                    if (!context.providers()
                            .hasWebhook(FunctionName.parse(context.properties().required("FunctionName"))
                                    .name())) {
                        context.call(
                                context.request(AddPermissionRequest.builder()).statementId(id));
                    }
                    return context.identifiedBy("Id", id);
                })
                .delete(
                        context -> context.call(context.request(RemovePermissionRequest.builder())
                                .statementId(context.id())),
                        GONE)
                .build();
    }

    private static ResourceHandler mapping() {
        Map<String, Object> defaults = Map.of(
                "Enabled",
                true,
                "BatchSize",
                10,
                "MaximumBatchingWindowInSeconds",
                0,
                "FilterCriteria",
                Map.of(),
                "ScalingConfig",
                Map.of(),
                "FunctionResponseTypes",
                List.of());
        return ResourceHandler.of("AWS::Lambda::EventSourceMapping")
                .model(CreateEventSourceMappingRequest::builder)
                .tags("Tags")
                .create(context -> {
                    var mapping = context.call(
                            context.request(CreateEventSourceMappingRequest.builder()),
                            CreateEventSourceMappingResponse.class);
                    context.setAttribute("EventSourceMappingArn", mapping.eventSourceMappingArn());
                    return context.identifiedBy("Id", mapping.uuid());
                })
                .configure(context -> {
                    if (context.isUpdate()) {
                        context.call(context.changes(defaults)
                                .into(UpdateEventSourceMappingRequest.builder())
                                .uuid(context.id()));
                        updateTags(context, "EventSourceMappingArn");
                    }
                })
                .delete(
                        context -> context.call(
                                DeleteEventSourceMappingRequest.builder().uuid(context.id())),
                        GONE)
                .build();
    }

    private static ResourceHandler invokeConfig() {
        return ResourceHandler.of("AWS::Lambda::EventInvokeConfig")
                .model(PutFunctionEventInvokeConfigRequest::builder)
                .create(context -> context.properties().required("FunctionName")
                        + '|'
                        + context.properties().required("Qualifier"))
                .configure(context -> context.call(context.request(PutFunctionEventInvokeConfigRequest.builder())))
                .delete(
                        context -> context.call(context.request(DeleteFunctionEventInvokeConfigRequest.builder())),
                        GONE)
                .build();
    }
}
