package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.api.Secrets.INVALID;
import static io.gantry.control.services.secretsmanager.api.Secrets.SECRET;
import static io.gantry.control.services.secretsmanager.api.Secrets.onSecret;
import static io.gantry.control.services.secretsmanager.core.StoredSecret.CURRENT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.kms.api.KeyMembers;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import io.gantry.control.services.secretsmanager.core.StoredSecret.Version;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.PutSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.PutSecretValueResponse;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretVersionStageRequest;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretVersionStageResponse;

/** Serves the operations that create secrets and change their versions. */
public record SecretWrites(SecretValues values) {
    private static final int MAX_VALUE_BYTES = 65_536;
    private static final int MAX_STAGES = 20;

    /** Secrets that AWS manages have a {@code !} in their name, and task definitions name them. */
    private static final Pattern NAME = Pattern.compile("[\\w/+=.@!-]+");

    /** The value in a request, with the id of its version. */
    private record NewValue(Version version, SdkBytes bytes) {}

    public void declare(ServiceApi service) {
        service.echoes("AddReplicaRegions", request -> Map.of("ReplicationStatus", request.path("AddReplicaRegions")));
        service.rejectsWith(INVALID);
        KeyMembers.onlyExisting(service.write(CreateSecretRequest.class, this::create), "KmsKeyId")
                .creates(SECRET, request -> RequestMembers.text(request, "Name"))
                .condition("secretsmanager:Name", CreateSecretRequest::name)
                .sensitive()
                .rejects("AddReplicaRegions", "Type", "CrossAccountPrimaryARN")
                .withoutEffect("ForceOverwriteReplicaSecret");
        onSecret(service.write(PutSecretValueRequest.class, this::put))
                .sensitive()
                .withoutEffect("RotationToken");
        onSecret(KeyMembers.onlyExisting(service.write(UpdateSecretRequest.class, this::update), "KmsKeyId"))
                .sensitive()
                .rejects("Type");
        onSecret(service.write(UpdateSecretVersionStageRequest.class, SecretWrites::moveStage));
    }

    private SdkPojo create(RequestContext context, CreateSecretRequest request) {
        if (!NAME.matcher(request.name()).matches()) {
            throw ErrorType.VALIDATION.apply("Invalid name. It may contain letters, digits and the symbols -/_+=.@!");
        }

        NewValue value = value(context, request);
        var row = store(context, () -> created(context, request, value), value);
        return CreateSecretResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .versionId(versionId(row, value))
                .build();
    }

    private Resource<StoredSecret> created(
            RequestContext context, CreateSecretRequest request, @Nullable NewValue value) {
        String name = request.name();
        Scope scope = context.scope();
        Resource<StoredSecret> old = SECRET.find(scope, name);
        if (old == null) {
            String suffix = RandomPasswords.alphanumeric(context.node().random(), Secrets.SUFFIX_LENGTH);
            var secret = StoredSecret.of(SECRET.arn(context.region(), name + '-' + suffix))
                    .changed(now(context), request.description(), request.kmsKeyId());
            var row = Resource.of(name, secret).withTags(RequestMembers.tags(request));
            return withValue(context, scope, row, value, List.of(CURRENT));
        }
        if (old.model().deletion() != null) {
            throw Secrets.INVALID_REQUEST.apply(
                    // Terraform recognizes this wording.
                    "You can't create this secret because a secret with this name is already"
                            + " scheduled for deletion.");
        }
        if (value == null || old.model().version(value.version().id()) == null) {
            throw AwsErrors.of("ResourceExistsException", "The secret " + name + " already exists.");
        }
        return withValue(context, scope, old, value, List.of(CURRENT));
    }

    private SdkPojo put(RequestContext context, PutSecretValueRequest request) {
        NewValue value = value(context, request);
        if (value == null) {
            throw Secrets.INVALID_REQUEST.apply("Provide either SecretString or SecretBinary.");
        }
        List<String> stages = request.versionStages().isEmpty() ? List.of(CURRENT) : request.versionStages();
        var row = change(context, request.secretId(), null, null, value, stages);
        String id = Check.present(versionId(row, value), row.id());
        return PutSecretValueResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .versionId(id)
                .versionStages(row.model().stagesOf(id))
                .build();
    }

    private SdkPojo update(RequestContext context, UpdateSecretRequest request) {
        NewValue value = value(context, request);
        var row =
                change(context, request.secretId(), request.description(), request.kmsKeyId(), value, List.of(CURRENT));
        return UpdateSecretResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .versionId(versionId(row, value))
                .build();
    }

    private Resource<StoredSecret> change(
            RequestContext context,
            String secretId,
            @Nullable String description,
            @Nullable String kmsKeyId,
            @Nullable NewValue value,
            List<String> stages) {
        return store(
                context,
                () -> {
                    Scope scope = context.scope();
                    var row = Secrets.active(Secrets.unowned(Secrets.writable(scope, secretId)));
                    StoredSecret old = row.model();
                    boolean repeated =
                            value != null && old.version(value.version().id()) != null;
                    long millis = repeated ? old.changedAtMillis() : now(context);
                    StoredSecret changed = old.changed(millis, description, kmsKeyId);
                    return withValue(context, scope, row.withModel(changed), value, stages);
                },
                value);
    }

    private Resource<StoredSecret> store(
            RequestContext context, Supplier<Resource<StoredSecret>> next, @Nullable NewValue value) {
        Map<String, byte[]> given = value == null
                ? Map.of()
                : Map.of(value.version().id(), value.bytes().asByteArray());
        return Secrets.values(context).put(() -> values.encrypt(context, next.get(), given));
    }

    /** Adds a version. A request that repeats an existing version changes nothing. */
    private Resource<StoredSecret> withValue(
            RequestContext context,
            Scope scope,
            Resource<StoredSecret> row,
            @Nullable NewValue value,
            List<String> stages) {
        if (value == null) {
            return row;
        }
        String id = value.version().id();
        Version existing = row.model().version(id);
        if (existing != null) {
            byte[] stored = values.read(context, scope.state(), row, existing);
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
            throw AwsErrors.of("LimitExceededException", "A secret can have at most 20 staging labels.");
        }
        return secret;
    }

    private static @Nullable NewValue value(RequestContext context, SdkPojo request) {
        var token = (String) RequestMembers.valueOf(request, "ClientRequestToken");
        var text = (String) RequestMembers.valueOf(request, "SecretString");
        var binary = (SdkBytes) RequestMembers.valueOf(request, "SecretBinary");
        if (text != null && binary != null) {
            throw INVALID.apply("Provide either SecretString or SecretBinary, not both.");
        }
        SdkBytes bytes = text == null ? binary : SdkBytes.fromString(text, UTF_8);
        if (bytes == null) {
            return null;
        }
        // Not left to the model's constraints, whose messages quote the value.
        int length = bytes.asByteArrayUnsafe().length;
        if (length == 0 || length > MAX_VALUE_BYTES) {
            throw ErrorType.VALIDATION.apply("A secret value must have 1 to 65536 bytes.");
        }
        var random = context.node().random();
        String id = token != null ? token : new UUID(random.nextLong(), random.nextLong()).toString();
        return new NewValue(new Version(id, text == null, now(context), null), bytes);
    }

    /** A retry without a token has drawn another id than its first attempt. */
    private static @Nullable String versionId(Resource<StoredSecret> row, @Nullable NewValue value) {
        if (value == null) {
            return null;
        }
        List<String> ids = row.model().versions().stream().map(Version::id).toList();
        return ids.isEmpty() || ids.contains(value.version().id())
                ? value.version().id()
                : ids.getLast();
    }

    private static SdkPojo moveStage(RequestContext context, UpdateSecretVersionStageRequest request) {
        var stored = Secrets.update(context, request.secretId(), row -> {
            StoredSecret moved = moved(Secrets.active(Secrets.unowned(row)).model(), request);
            return row.withModel(moved.changed(now(context), null, null));
        });
        return UpdateSecretVersionStageResponse.builder()
                .arn(stored.model().arn())
                .name(stored.id())
                .build();
    }

    private static StoredSecret moved(StoredSecret secret, UpdateSecretVersionStageRequest request) {
        String stage = request.versionStage();
        String holder = secret.stages().get(stage);
        String from = request.removeFromVersionId();
        String to = request.moveToVersionId();
        if (from == null && to == null) {
            throw INVALID.apply("Provide MoveToVersionId or RemoveFromVersionId.");
        }
        if (to != null && secret.version(to) == null) {
            throw Secrets.NOT_FOUND.apply("The secret has no version " + to + '.');
        }
        if (from != null && !from.equals(holder)) {
            throw INVALID.apply("The staging label %s is not attached to version %s.".formatted(stage, from));
        }
        if (from == null && holder != null && !holder.equals(to)) {
            throw INVALID.apply("The staging label %s is attached to version %s. Name it in RemoveFromVersionId."
                    .formatted(stage, holder));
        }
        if (to == null && stage.equals(CURRENT)) {
            throw INVALID.apply("AWSCURRENT can be moved to another version, but not removed.");
        }
        return withinStageLimit(secret.staged(stage, to));
    }

    private static long now(RequestContext context) {
        return context.node().clock().nowMillis();
    }
}
