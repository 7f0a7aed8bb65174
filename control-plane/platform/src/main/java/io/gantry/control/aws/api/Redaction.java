package io.gantry.control.aws.api;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape;
import io.gantry.control.operator.SensitiveCall;
import java.io.ByteArrayOutputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudformation.model.CreateChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.CreateStackRequest;
import software.amazon.awssdk.services.cloudformation.model.GetTemplateResponse;
import software.amazon.awssdk.services.cloudformation.model.GetTemplateSummaryRequest;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.UpdateStackRequest;
import software.amazon.awssdk.services.cloudformation.model.ValidateTemplateRequest;
import software.amazon.awssdk.services.ecr.model.AuthorizationData;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerOverride;
import software.amazon.awssdk.services.ecs.model.DockerVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.FirelensConfiguration;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.eventbridge.model.HttpParameters;
import software.amazon.awssdk.services.eventbridge.model.InputTransformer;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.sns.model.ConfirmSubscriptionRequest;
import software.amazon.awssdk.services.sns.model.PublishRequest;
import software.amazon.awssdk.services.sns.model.SubscribeRequest;
import software.amazon.awssdk.services.ssm.model.ResumeSessionResponse;
import software.amazon.awssdk.services.ssm.model.StartSessionResponse;
import software.amazon.awssdk.services.sts.model.Credentials;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Replaces secrets in the JSON of model objects. */
public final class Redaction {
    public static final String HIDDEN = SensitiveCall.HIDDEN;
    private static final JsonFactory FACTORY = new JsonFactory();

    /** Members that carry secrets whatever the model says. Names of variables and options stay. */
    private static final Map<Class<?>, String> BY_TYPE =
            Map.ofEntries(
                    Map.entry(ConfirmSubscriptionRequest.class, "Token"),
                    Map.entry(CreateStackRequest.class, "TemplateBody"),
                    Map.entry(UpdateStackRequest.class, "TemplateBody"),
                    Map.entry(CreateChangeSetRequest.class, "TemplateBody"),
                    Map.entry(ValidateTemplateRequest.class, "TemplateBody"),
                    Map.entry(GetTemplateSummaryRequest.class, "TemplateBody"),
                    Map.entry(GetTemplateResponse.class, "TemplateBody"),
                    Map.entry(Parameter.class, "ParameterValue"),
                    Map.entry(AuthorizationData.class, "authorizationToken"),
                    Map.entry(SubscribeRequest.class, "Endpoint"),
                    Map.entry(PublishRequest.class, "Message"),
                    Map.entry(PutEventsRequestEntry.class, "Detail"),
                    Map.entry(Target.class, "Input"),
                    Map.entry(
                            software.amazon.awssdk.services.scheduler.model.Target.class, "Input"),
                    Map.entry(InputTransformer.class, "InputTemplate"),
                    Map.entry(HttpParameters.class, "HeaderParameters"),
                    Map.entry(Credentials.class, "SessionToken"),
                    Map.entry(StartSessionResponse.class, "TokenValue"),
                    Map.entry(ResumeSessionResponse.class, "TokenValue"),
                    Map.entry(ContainerDefinition.class, "environment"),
                    Map.entry(ContainerOverride.class, "environment"),
                    Map.entry(LogConfiguration.class, "options"),
                    Map.entry(FirelensConfiguration.class, "options"),
                    Map.entry(DockerVolumeConfiguration.class, "driverOpts"));

    /** Members that carry secrets whatever the model says. Names of variables and options stay. */
    private final Set<Map.Entry<Class<?>, String>> declared = new HashSet<>();

    void add(Class<?> structure, String member) {
        declared.add(Map.entry(structure, member));
    }

    void addAll(Redaction other) {
        declared.addAll(other.declared);
    }

    /** A model as JSON, without its secrets. */
    public JsonNode of(SdkPojo value) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(Json.ISO_TIMES, bytes)) {
            Json.write(out, value);
        }
        JsonNode json = JsonMapper.shared().readTree(bytes.toByteArray());
        apply(Shape.Structure.of(value.getClass()), json);
        return json;
    }

    /** Changes {@code json}, which has the given shape, in place. */
    private void apply(Shape shape, JsonNode json) {
        switch (shape) {
            case Shape.Scalar _ -> {}
            case Shape.ListOf list -> json.forEach(each -> apply(list.element(), each));
            case Shape.MapOf map -> json.forEach(each -> apply(map.value(), each));
            case Shape.Structure structure -> {
                if (json instanceof ObjectNode object) {
                    structure.members().values().stream()
                            .filter(member -> object.has(member.name()))
                            .forEach(member -> apply(member, object));
                }
            }
        }
    }

    private void apply(Shape.Member member, ObjectNode owner) {
        JsonNode value = owner.path(member.name());
        boolean byType =
                declared.contains(Map.entry(member.owner().type(), member.name()))
                        || member.name().equals(BY_TYPE.get(member.owner().type()));
        if (!byType && !member.isSensitive()) {
            apply(member.shape(), value);
        } else if (byType && value instanceof ObjectNode options) {
            List.copyOf(options.propertyNames()).forEach(name -> options.put(name, HIDDEN));
        } else if (byType && value.isArray()) {
            value.forEach(variable -> hide(variable, "value"));
        } else {
            owner.put(member.name(), HIDDEN);
        }
    }

    /** Returns whether the object has that member. */
    public static boolean hide(JsonNode json, String member) {
        if (json instanceof ObjectNode object && object.has(member)) {
            object.put(member, HIDDEN);
            return true;
        }
        return false;
    }
}
