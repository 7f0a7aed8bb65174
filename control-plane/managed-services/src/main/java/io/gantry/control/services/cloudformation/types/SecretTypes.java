package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.secretsmanager.model.CancelRotateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.DeleteResourcePolicyRequest;
import software.amazon.awssdk.services.secretsmanager.model.DeleteSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetRandomPasswordRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetRandomPasswordResponse;
import software.amazon.awssdk.services.secretsmanager.model.GetResourcePolicyRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetResourcePolicyResponse;
import software.amazon.awssdk.services.secretsmanager.model.PutResourcePolicyRequest;
import software.amazon.awssdk.services.secretsmanager.model.RotateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.TagResourceRequest;
import software.amazon.awssdk.services.secretsmanager.model.UntagResourceRequest;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretRequest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The resource types of Secrets Manager. */
final class SecretTypes {
    private static final String GENERATE = "GenerateSecretString";
    private static final String GONE = "ResourceNotFoundException";

    private SecretTypes() {}

    static List<ResourceHandler> all() {
        return List.of(secret(), resourcePolicy(), rotation());
    }

    private static ResourceHandler resourcePolicy() {
        return ResourceHandler.of("AWS::SecretsManager::ResourcePolicy")
                .model(PutResourcePolicyRequest::builder)
                .create(context -> {
                    var found = context.call(
                            context.request(GetResourcePolicyRequest.builder()), GetResourcePolicyResponse.class);
                    if (found.resourcePolicy() != null) {
                        throw new ResourceException("The secret %s already has a policy.".formatted(found.name()));
                    }
                    return context.identifiedBy("Id", found.arn());
                })
                .configure(context -> context.call(
                        context.request(PutResourcePolicyRequest.builder().blockPublicPolicy(true))))
                .delete(
                        context -> context.call(
                                DeleteResourcePolicyRequest.builder().secretId(context.id())),
                        GONE)
                .build();
    }

    private static ResourceHandler secret() {
        return ResourceHandler.of("AWS::SecretsManager::Secret")
                .properties("Description", "KmsKeyId", "SecretString", GENERATE)

                // The CDK takes the first two parts of the ARN's name for the name.
                .name("Name", 256, name -> name.replaceFirst(".*-(?=[^-]*-)", ""))
                .tags("Tags")
                .create(context -> {
                    var request = context.properties()
                            .without("SecretString")
                            .into(CreateSecretRequest.builder())
                            .secretString(value(context));
                    String arn =
                            context.call(request, CreateSecretResponse.class).arn();
                    context.setAttribute("Id", arn);
                    return arn;
                })
                .configure(SecretTypes::update)
                .delete(
                        context -> context.call(DeleteSecretRequest.builder()
                                .secretId(context.id())
                                .forceDeleteWithoutRecovery(true)),
                        GONE)
                .build();
    }

    private static void update(ResourceContext context) {
        String arn = context.id();
        boolean newValue = context.changed("SecretString", GENERATE);
        if (context.isUpdate() && (newValue || context.changed("Description", "KmsKeyId"))) {
            context.call(UpdateSecretRequest.builder()
                    .secretId(arn)
                    .description(context.properties().text("Description", ""))
                    .kmsKeyId(context.properties().text("KmsKeyId", ""))
                    .secretString(newValue ? value(context) : null));
        }
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).secretId(arn),
                keys -> UntagResourceRequest.builder().secretId(arn).tagKeys(keys));
    }

    /**
     * A repeated step generates another password, but only the first is stored: the token of a call that holds a secret
     * does not depend on the request.
     */
    private static @Nullable String value(ResourceContext context) {
        Properties properties = context.properties();
        if (!properties.has(GENERATE)) {
            return properties.document("SecretString");
        }
        if (properties.has("SecretString")) {
            throw new ResourceException("Specify either SecretString or GenerateSecretString, not both.");
        }
        Properties rules = properties.object(GENERATE);
        String password = context.call(rules.into(GetRandomPasswordRequest.builder()), GetRandomPasswordResponse.class)
                .randomPassword();
        String template = rules.document("SecretStringTemplate");
        String key = rules.text("GenerateStringKey");
        if (template == null && key == null) {
            return password;
        }
        if (template == null || key == null) {
            throw new ResourceException("Specify both SecretStringTemplate and GenerateStringKey, or neither.");
        }
        return parse(template).put(key, password).toString();
    }

    private static ObjectNode parse(String template) {
        var invalid =
                new ResourceException("The property GenerateSecretString.SecretStringTemplate must be a JSON object.");
        try {
            if (JsonMapper.shared().readTree(template) instanceof ObjectNode object) {
                return object;
            }
            throw invalid;
        } catch (JacksonException quotesTheTemplate) {
            throw invalid;
        }
    }

    private static ResourceHandler rotation() {
        return ResourceHandler.of("AWS::SecretsManager::RotationSchedule")
                .model(RotateSecretRequest::builder)
                .properties("RotateImmediatelyOnUpdate")
                .create(context ->
                        context.identifiedBy("Id", context.properties().required("SecretId")))
                .configure(context -> context.call(context.request(RotateSecretRequest.builder())
                        .rotateImmediately(context.properties().flag("RotateImmediatelyOnUpdate", true))))
                .delete(
                        context -> context.call(context.request(CancelRotateSecretRequest.builder())),
                        "ResourceNotFoundException")
                .build();
    }
}
