package io.gantry.control.services.kms.api;

import static io.gantry.control.services.kms.api.Keys.KEY;
import static io.gantry.control.services.kms.api.Keys.PAGING;
import static io.gantry.control.services.kms.api.Keys.onKey;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.kms.core.KmsState;
import io.gantry.control.services.kms.core.StoredKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.kms.model.CancelKeyDeletionRequest;
import software.amazon.awssdk.services.kms.model.CancelKeyDeletionResponse;
import software.amazon.awssdk.services.kms.model.CreateKeyRequest;
import software.amazon.awssdk.services.kms.model.CreateKeyResponse;
import software.amazon.awssdk.services.kms.model.DescribeKeyRequest;
import software.amazon.awssdk.services.kms.model.DescribeKeyResponse;
import software.amazon.awssdk.services.kms.model.DisableKeyRequest;
import software.amazon.awssdk.services.kms.model.EnableKeyRequest;
import software.amazon.awssdk.services.kms.model.KeyListEntry;
import software.amazon.awssdk.services.kms.model.KeyMetadata;
import software.amazon.awssdk.services.kms.model.KeyState;
import software.amazon.awssdk.services.kms.model.ListKeysRequest;
import software.amazon.awssdk.services.kms.model.ListKeysResponse;
import software.amazon.awssdk.services.kms.model.ListResourceTagsRequest;
import software.amazon.awssdk.services.kms.model.ScheduleKeyDeletionRequest;
import software.amazon.awssdk.services.kms.model.ScheduleKeyDeletionResponse;
import software.amazon.awssdk.services.kms.model.TagResourceRequest;
import software.amazon.awssdk.services.kms.model.UntagResourceRequest;
import software.amazon.awssdk.services.kms.model.UpdateKeyDescriptionRequest;

/** Serves the operations that create, describe, disable and delete keys. */
public record KeyApi(KeyPolicies policies) {
    public static final int MIN_WINDOW_DAYS = 7;
    public static final int MAX_WINDOW_DAYS = 30;
    private static final ErrorType INVALID_STATE = new ErrorType("KMSInvalidStateException");

    public void declare(ServiceApi service) {
        service.rejectsWith(Keys.UNSUPPORTED);
        var create = service.write(CreateKeyRequest.class, this::create)
                .createsChild(KEY, _ -> "*")
                .permissions((scope, _) -> List.of(scope.on("*").with(Keys.commonConditions(scope))))
                .condition("kms:" + KeyPolicies.BYPASS, KeyPolicies::bypassesCheck)
                .rejects("CustomKeyStoreId", "MultiRegion", "XksKeyId");
        Keys.only(create, Keys.SYMMETRIC, Keys.UNSUPPORTED, "KeySpec", "CustomerMasterKeySpec");
        Keys.only(create, "ENCRYPT_DECRYPT", Keys.UNSUPPORTED, "KeyUsage");
        Keys.only(create, "AWS_KMS", Keys.UNSUPPORTED, "Origin");
        service.read(DescribeKeyRequest.class, KeyApi::describe)
                .permissions((scope, request) -> List.of(Keys.permission(scope, RequestMembers.text(request, "KeyId"))))
                .restrictsRoot()
                .withoutEffect("GrantTokens");
        service.read(ListKeysRequest.class, KeyApi::list).rejects("ResourceOwners");
        onKey(service.writeVoid(UpdateKeyDescriptionRequest.class, KeyApi::setDescription));
        onKey(service.writeVoid(EnableKeyRequest.class, settingEnabled(true)::accept));
        onKey(service.writeVoid(DisableKeyRequest.class, settingEnabled(false)::accept));
        onKey(service.write(ScheduleKeyDeletionRequest.class, KeyApi::scheduleDeletion))
                .condition("kms:ScheduleKeyDeletionPendingWindowInDays", KeyApi::windowDays);
        onKey(service.write(CancelKeyDeletionRequest.class, KeyApi::cancelDeletion));
        service.tagOperations(TagResourceRequest.class, UntagResourceRequest.class, ListResourceTagsRequest.class, KEY)
                .forEach(Operation::restrictsRoot);
    }

    private SdkPojo create(RequestContext context, CreateKeyRequest request) {
        String policy = Objects.requireNonNullElse(request.policy(), KeyPolicies.defaultPolicy(context.region()));
        var key = StoredKey.of(RequestMembers.text(request, "Description"), policy);
        var row = Resource.of(context.node().ids().uuid().toString(), key).withTags(RequestMembers.tags(request));
        if (request.policy() != null) {
            policies.validate(context, request, row);
        }
        var stored = Keys.materials(context).put(() -> row, KeyCipher.newMaterial());
        return CreateKeyResponse.builder()
                .keyMetadata(metadata(context.scope(), stored))
                .build();
    }

    private static SdkPojo describe(RequestContext context, DescribeKeyRequest request) {
        Scope scope = context.scope();
        var key = KEY.get(scope, Keys.resolveAlias(scope, request.keyId()));
        return DescribeKeyResponse.builder().keyMetadata(metadata(scope, key)).build();
    }

    @SuppressWarnings("deprecation") // Terraform reads CustomerMasterKeySpec.
    private static KeyMetadata metadata(Scope scope, Resource<StoredKey> row) {
        StoredKey key = row.model();
        KeyState state = key.enabled() ? KeyState.ENABLED : KeyState.DISABLED;
        return KeyMetadata.builder()
                .awsAccountId(scope.region().account())
                .keyId(row.id())
                .arn(KEY.arn(scope, row))
                .creationDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .description(key.description())
                .enabled(key.enabled())
                .keyState(key.pendingDeletion() ? KeyState.PENDING_DELETION : state)
                .deletionDate(key.pendingDeletion() ? Instant.ofEpochMilli(key.deletionAtMillis()) : null)
                .keyManager(ManagedKeys.isManaged(row) ? "AWS" : "CUSTOMER")
                .keyUsage("ENCRYPT_DECRYPT")
                .origin("AWS_KMS")
                .keySpec(Keys.SYMMETRIC)
                .customerMasterKeySpec(Keys.SYMMETRIC)
                .encryptionAlgorithmsWithStrings(Keys.SYMMETRIC)
                .multiRegion(false)
                .build();
    }

    private static SdkPojo list(RequestContext context, SdkPojo request) {
        Scope scope = context.scope();
        var page = PAGING.page(request, KEY.list(scope));
        List<KeyListEntry> keys = page.map(row -> KeyListEntry.builder()
                .keyId(row.id())
                .keyArn(KEY.arn(scope, row))
                .build());
        return ListKeysResponse.builder()
                .keys(keys)
                .nextMarker(page.nextToken())
                .truncated(page.nextToken() != null)
                .build();
    }

    private static void setDescription(RequestContext context, UpdateKeyDescriptionRequest request) {
        Keys.update(context, request, row -> Keys.active(row).withDescription(request.description()));
    }

    private static BiConsumer<RequestContext, SdkPojo> settingEnabled(boolean enabled) {
        return (context, request) ->
                Keys.update(context, request, row -> Keys.active(row).withEnabled(enabled));
    }

    private static int windowDays(ScheduleKeyDeletionRequest request) {
        return Objects.requireNonNullElse(request.pendingWindowInDays(), MAX_WINDOW_DAYS);
    }

    private static SdkPojo scheduleDeletion(RequestContext context, ScheduleKeyDeletionRequest request) {
        int days = windowDays(request);
        ErrorType.VALIDATION.unless(
                days >= MIN_WINDOW_DAYS && days <= MAX_WINDOW_DAYS, "PendingWindowInDays must be between 7 and 30.");
        String id = KEY.get(context, request).id();
        Reply reply = context.commit(
                new KmsState.ScheduleDeletion(id, Duration.ofDays(days).toMillis()));
        var key = (StoredKey) ((ResourceCommands.Stored) reply).resource().model();
        return ScheduleKeyDeletionResponse.builder()
                .keyId(KEY.arn(context.region(), id))
                .keyState(KeyState.PENDING_DELETION)
                .pendingWindowInDays(days)
                .deletionDate(Instant.ofEpochMilli(key.deletionAtMillis()))
                .build();
    }

    private static SdkPojo cancelDeletion(RequestContext context, SdkPojo request) {
        var key = Keys.update(context, request, KeyApi::restored);
        return CancelKeyDeletionResponse.builder()
                .keyId(KEY.arn(context.scope(), key))
                .build();
    }

    private static StoredKey restored(Resource<StoredKey> key) {
        INVALID_STATE.unless(key.model().pendingDeletion(), "Key " + key.id() + " is not pending deletion.");
        return key.model().withDeletionAt(0);
    }
}
