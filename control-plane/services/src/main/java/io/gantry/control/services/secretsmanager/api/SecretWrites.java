package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.api.Secrets.invalid;
import static io.gantry.control.services.secretsmanager.core.SecretsState.SECRETS;
import static io.gantry.control.services.secretsmanager.core.StoredSecret.CURRENT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import io.gantry.control.services.secretsmanager.core.StoredSecret.Version;
import java.security.MessageDigest;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.PutSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.PutSecretValueResponse;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretVersionStageRequest;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretVersionStageResponse;

/** Serves the operations that create secrets and change their versions. */
public final class SecretWrites {
    private static final int MAX_VALUE_BYTES = 65_536;
    private static final int MAX_STAGES = 20;

    /** Secrets that AWS manages have a {@code !} in their name, and task definitions name them. */
    private static final Pattern NAME = Pattern.compile("[\\w/+=.@!-]+");

    /** The value in a request, with the id of its version. */
    private record NewValue(Version version, SdkBytes bytes) {}

    private SecretWrites() {}

    public static void serve(Operations operations) {
        operations
                .writesUnhashed(CreateSecretRequest.class, SecretWrites::create)
                .writesUnhashed(PutSecretValueRequest.class, SecretWrites::put)
                .writesUnhashed(UpdateSecretRequest.class, SecretWrites::update)
                .writes(UpdateSecretVersionStageRequest.class, SecretWrites::moveStage);
    }

    private static CreateSecretResponse create(
            RequestContext context, CreateSecretRequest request) {
        if (!NAME.matcher(request.name()).matches()) {
            throw AwsErrors.of(
                    "ValidationException",
                    "Invalid name. It may contain letters, digits and the symbols -/_+=.@!");
        }
        if (!request.addReplicaRegions().isEmpty()) {
            throw invalid("AddReplicaRegions is not supported. Create the secret in each region.");
        }
        rejectType(request.type());
        NewValue value =
                value(
                        context,
                        request.clientRequestToken(),
                        request.secretString(),
                        request.secretBinary());
        var row = store(context, () -> created(context, request, value), value);
        return CreateSecretResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .versionId(versionId(row, value))
                .build();
    }

    private static void rejectType(@Nullable String type) {
        if (type != null && !type.isEmpty()) {
            throw invalid("Type is not supported: there are no managed external secrets.");
        }
    }

    private static Resource<StoredSecret> created(
            RequestContext context, CreateSecretRequest request, @Nullable NewValue value) {
        String name = request.name();
        Secrets secrets = Secrets.of(context);
        Resource<StoredSecret> old = secrets.find(name, false);
        if (old == null) {
            String suffix =
                    RandomPasswords.alphanumeric(context.node().random(), Secrets.SUFFIX_LENGTH);
            var secret =
                    StoredSecret.of(context.arn("secretsmanager", "secret:" + name + '-' + suffix))
                            .changed(now(context), request.description(), request.kmsKeyId());
            var row = Resource.of(name, secret).withTags(SecretLifecycle.toMap(request.tags()));
            return withValue(secrets, row, value, List.of(CURRENT));
        }
        if (old.model().deletion() != null) {
            throw AwsErrors.of(
                    "InvalidRequestException",
                    // Terraform recognizes this wording.
                    "You can't create this secret because a secret with this name is already"
                            + " scheduled for deletion.");
        }
        if (value == null || old.model().version(value.version().id()) == null) {
            throw AwsErrors.of(
                    "ResourceExistsException", "The secret " + name + " already exists.");
        }
        return withValue(secrets, old, value, List.of(CURRENT));
    }

    private static PutSecretValueResponse put(
            RequestContext context, PutSecretValueRequest request) {
        NewValue value =
                value(
                        context,
                        request.clientRequestToken(),
                        request.secretString(),
                        request.secretBinary());
        if (value == null) {
            throw AwsErrors.of(
                    "InvalidRequestException", "Provide either SecretString or SecretBinary.");
        }
        List<String> stages =
                request.versionStages().isEmpty() ? List.of(CURRENT) : request.versionStages();
        var row = change(context, request.secretId(), null, null, value, stages);
        String id = Check.present(versionId(row, value), row.id());
        return PutSecretValueResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .versionId(id)
                .versionStages(row.model().stagesOf(id))
                .build();
    }

    private static UpdateSecretResponse update(
            RequestContext context, UpdateSecretRequest request) {
        rejectType(request.type());
        NewValue value =
                value(
                        context,
                        request.clientRequestToken(),
                        request.secretString(),
                        request.secretBinary());
        var row =
                change(
                        context,
                        request.secretId(),
                        request.description(),
                        request.kmsKeyId(),
                        value,
                        List.of(CURRENT));
        return UpdateSecretResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .versionId(versionId(row, value))
                .build();
    }

    private static Resource<StoredSecret> change(
            RequestContext context,
            String secretId,
            @Nullable String description,
            @Nullable String kmsKeyId,
            @Nullable NewValue value,
            List<String> stages) {
        return store(
                context,
                () -> {
                    Secrets secrets = Secrets.of(context);
                    var row = Secrets.active(secrets.get(secretId));
                    StoredSecret changed = row.model().changed(now(context), description, kmsKeyId);
                    return withValue(secrets, row.withModel(changed), value, stages);
                },
                value);
    }

    private static Resource<StoredSecret> store(
            RequestContext context,
            Supplier<Resource<StoredSecret>> next,
            @Nullable NewValue value) {
        return Secrets.values(context)
                .put(next, value == null ? null : value.bytes().asByteArray());
    }

    /** Adds a version. A request that repeats an existing version changes nothing. */
    private static Resource<StoredSecret> withValue(
            Secrets secrets,
            Resource<StoredSecret> row,
            @Nullable NewValue value,
            List<String> stages) {
        if (value == null) {
            return row;
        }
        String id = value.version().id();
        if (row.model().version(id) != null) {
            byte[] stored = Secrets.values(secrets.context()).decrypt(secrets.state(), row, id);
            if (!MessageDigest.isEqual(stored, value.bytes().asByteArray())) {
                throw AwsErrors.of(
                        "ResourceExistsException",
                        "The version " + id + " exists with another value and cannot be modified.");
            }
            return row;
        }
        StoredSecret secret = row.model().plus(value.version());
        if (stages.contains(CURRENT) || row.model().versions().isEmpty()) {
            secret = secret.staged(CURRENT, id);
        }
        for (String stage : stages) {
            secret = secret.staged(stage, id);
        }
        return row.withModel(withinStageLimit(secret));
    }

    private static StoredSecret withinStageLimit(StoredSecret secret) {
        if (secret.stages().size() > MAX_STAGES) {
            throw AwsErrors.of(
                    "LimitExceededException", "A secret can have at most 20 staging labels.");
        }
        return secret;
    }

    private static @Nullable NewValue value(
            RequestContext context,
            @Nullable String token,
            @Nullable String text,
            @Nullable SdkBytes binary) {
        if (text != null && binary != null) {
            throw invalid("Provide either SecretString or SecretBinary, not both.");
        }
        SdkBytes bytes = text == null ? binary : SdkBytes.fromString(text, UTF_8);
        if (bytes == null) {
            return null;
        }
        // Not left to the model's constraints, whose messages quote the value.
        int length = bytes.asByteArrayUnsafe().length;
        if (length == 0 || length > MAX_VALUE_BYTES) {
            throw AwsErrors.of("ValidationException", "A secret value must have 1 to 65536 bytes.");
        }
        var random = context.node().random();
        String id =
                token != null ? token : new UUID(random.nextLong(), random.nextLong()).toString();
        return new NewValue(new Version(id, text == null, now(context)), bytes);
    }

    /** A retry without a token has drawn another id than its first attempt. */
    private static @Nullable String versionId(
            Resource<StoredSecret> row, @Nullable NewValue value) {
        if (value == null) {
            return null;
        }
        List<String> ids = row.model().versionIds();
        return ids.isEmpty() || ids.contains(value.version().id())
                ? value.version().id()
                : ids.getLast();
    }

    private static UpdateSecretVersionStageResponse moveStage(
            RequestContext context, UpdateSecretVersionStageRequest request) {
        var stored =
                context.resources(SECRETS)
                        .put(
                                () -> {
                                    var row =
                                            Secrets.active(
                                                    Secrets.of(context).get(request.secretId()));
                                    return row.withModel(
                                            moved(row.model(), request)
                                                    .changed(now(context), null, null));
                                });
        return UpdateSecretVersionStageResponse.builder()
                .arn(stored.model().arn())
                .name(stored.id())
                .build();
    }

    private static StoredSecret moved(
            StoredSecret secret, UpdateSecretVersionStageRequest request) {
        String stage = request.versionStage();
        String holder = secret.stages().get(stage);
        String from = request.removeFromVersionId();
        String to = request.moveToVersionId();
        if (from == null && to == null) {
            throw invalid("Provide MoveToVersionId or RemoveFromVersionId.");
        }
        if (to != null && secret.version(to) == null) {
            throw AwsErrors.of(
                    "ResourceNotFoundException", "The secret has no version " + to + '.');
        }
        if (from != null && !from.equals(holder)) {
            throw invalid(
                    "The staging label %s is not attached to version %s.".formatted(stage, from));
        }
        if (from == null && holder != null && !holder.equals(to)) {
            throw invalid(
                    "The staging label %s is attached to version %s. Name it in RemoveFromVersionId."
                            .formatted(stage, holder));
        }
        if (to == null && stage.equals(CURRENT)) {
            throw invalid("AWSCURRENT can be moved to another version, but not removed.");
        }
        return withinStageLimit(secret.staged(stage, to));
    }

    private static long now(RequestContext context) {
        return context.node().clock().nowMillis();
    }
}
