package io.gantry.control.services.cloudformation.types;

import io.gantry.control.aws.SdkTags;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.kms.api.KeyApi;
import io.gantry.control.services.kms.api.KeyPolicies;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.services.kms.model.CreateAliasRequest;
import software.amazon.awssdk.services.kms.model.CreateKeyRequest;
import software.amazon.awssdk.services.kms.model.CreateKeyResponse;
import software.amazon.awssdk.services.kms.model.DeleteAliasRequest;
import software.amazon.awssdk.services.kms.model.DisableKeyRequest;
import software.amazon.awssdk.services.kms.model.DisableKeyRotationRequest;
import software.amazon.awssdk.services.kms.model.EnableKeyRequest;
import software.amazon.awssdk.services.kms.model.EnableKeyRotationRequest;
import software.amazon.awssdk.services.kms.model.PutKeyPolicyRequest;
import software.amazon.awssdk.services.kms.model.ScheduleKeyDeletionRequest;
import software.amazon.awssdk.services.kms.model.Tag;
import software.amazon.awssdk.services.kms.model.TagResourceRequest;
import software.amazon.awssdk.services.kms.model.UntagResourceRequest;
import software.amazon.awssdk.services.kms.model.UpdateAliasRequest;
import software.amazon.awssdk.services.kms.model.UpdateKeyDescriptionRequest;

/** The resource types of KMS. */
final class KmsTypes {
    private static final String GONE = "NotFoundException";
    private static final String BYPASS = "BypassPolicyLockoutSafetyCheck";
    private static final String ROTATION = "EnableKeyRotation";
    private static final String PERIOD = "RotationPeriodInDays";
    private static final String WINDOW = "PendingWindowInDays";
    private static final Map<String, String> FIXED = Map.of(
            "KeySpec", "SYMMETRIC_DEFAULT", "KeyUsage", "ENCRYPT_DECRYPT", "Origin", "AWS_KMS", "MultiRegion", "false");

    private KmsTypes() {}

    static List<ResourceHandler> all() {
        return List.of(key(), alias());
    }

    private static ResourceHandler key() {
        return ResourceHandler.of("AWS::KMS::Key")
                .properties("Description", "Enabled", "KeyPolicy", BYPASS, ROTATION, PERIOD, WINDOW)
                .properties(FIXED.keySet().toArray(String[]::new))
                .tags("Tags")
                .normalize(KmsTypes::validated)
                .create(KmsTypes::create)
                .configure(KmsTypes::configure)
                .delete(
                        context -> context.call(context.request(ScheduleKeyDeletionRequest.builder())
                                .keyId(context.id())),
                        GONE,
                        "KMSInvalidStateException")
                .build();
    }

    /** No call would reject these before an update is ignored, or a deletion fails. */
    private static Properties validated(Properties properties) {
        FIXED.forEach((name, value) -> {
            if (!properties.text(name, value).equalsIgnoreCase(value)) {
                throw new ResourceException("Gantry supports only the %s %s.".formatted(name, value));
            }
        });
        Integer days = properties.integer(WINDOW);
        if (days != null && (days < KeyApi.MIN_WINDOW_DAYS || days > KeyApi.MAX_WINDOW_DAYS)) {
            throw new ResourceException(WINDOW + " must be between 7 and 30.");
        }
        return properties;
    }

    private static String create(ResourceContext context) {
        Properties properties = context.properties();
        var request = properties
                .only("Description", BYPASS)
                .into(CreateKeyRequest.builder())
                .policy(properties.document("KeyPolicy"))
                .tags(tags(properties));
        var key = context.call(request, CreateKeyResponse.class).keyMetadata();
        context.setAttribute("Arn", key.arn());
        return context.identifiedBy("KeyId", key.keyId());
    }

    private static List<Tag> tags(Properties properties) {
        return SdkTags.of(properties.map("Tags"), Tag::builder);
    }

    /** Rotation can be changed only while the key is enabled, and a new policy may take rights. */
    private static void configure(ResourceContext context) {
        String id = context.id();
        Properties properties = context.properties();
        boolean enabled = properties.flag("Enabled", true);
        if (enabled && !context.previous().flag("Enabled", true)) {
            context.call(EnableKeyRequest.builder().keyId(id));
        }
        boolean rotates = properties.flag(ROTATION, false);
        if (rotates && context.changed(ROTATION, PERIOD)) {
            context.call(context.request(EnableKeyRotationRequest.builder()).keyId(id));
        } else if (!rotates && context.previous().flag(ROTATION, false)) {
            context.call(DisableKeyRotationRequest.builder().keyId(id));
        }
        if (!enabled && context.changed("Enabled")) {
            context.call(DisableKeyRequest.builder().keyId(id));
        }
        context.updateTags(
                "Tags",
                added -> TagResourceRequest.builder().keyId(id).tags(tags(added)),
                keys -> UntagResourceRequest.builder().keyId(id).tagKeys(keys));
        if (context.isUpdate() && context.changed("Description")) {
            context.call(
                    UpdateKeyDescriptionRequest.builder().keyId(id).description(properties.text("Description", "")));
        }
        if (context.isUpdate() && context.changed("KeyPolicy")) {
            String policy = Objects.requireNonNullElse(
                    properties.document("KeyPolicy"),
                    KeyPolicies.defaultPolicy(context.stack().region()));
            context.call(
                    context.request(PutKeyPolicyRequest.builder()).keyId(id).policy(policy));
        }
    }

    private static ResourceHandler alias() {
        return ResourceHandler.of("AWS::KMS::Alias")
                .model(CreateAliasRequest::builder)
                .create(context -> {
                    context.call(context.request(CreateAliasRequest.builder()));
                    return context.properties().required("AliasName");
                })
                .configure(context -> {
                    if (context.isUpdate() && context.changed("TargetKeyId")) {
                        context.call(context.request(UpdateAliasRequest.builder()));
                    }
                })
                .delete(context -> context.call(DeleteAliasRequest.builder().aliasName(context.id())), GONE)
                .build();
    }
}
