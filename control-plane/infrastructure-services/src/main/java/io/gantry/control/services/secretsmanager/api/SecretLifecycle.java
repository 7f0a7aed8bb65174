package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.api.Secrets.INVALID;
import static io.gantry.control.services.secretsmanager.api.Secrets.SECRET;
import static io.gantry.control.services.secretsmanager.api.Secrets.onSecret;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.secretsmanager.core.SecretsState;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.time.Duration;
import java.time.Instant;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.secretsmanager.model.DeleteSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.DeleteSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.RestoreSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.RestoreSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.TagResourceRequest;
import software.amazon.awssdk.services.secretsmanager.model.UntagResourceRequest;

/** Serves the operations that tag, delete and restore secrets. */
public final class SecretLifecycle {
    private static final long MIN_WINDOW_DAYS = 7;
    private static final long MAX_WINDOW_DAYS = 30;

    private SecretLifecycle() {}

    public static void declare(ServiceApi service) {
        onSecret(service.write(DeleteSecretRequest.class, SecretLifecycle::delete));
        onSecret(service.write(RestoreSecretRequest.class, SecretLifecycle::restore));
        onSecret(service.writeVoid(TagResourceRequest.class, SecretLifecycle::tag));
        onSecret(service.writeVoid(UntagResourceRequest.class, SecretLifecycle::untag));
        service.taggedWith(TagResourceRequest.class, UntagResourceRequest.class, SECRET);
    }

    private static SdkPojo delete(RequestContext context, DeleteSecretRequest request) {
        Long window = request.recoveryWindowInDays();
        if (Boolean.TRUE.equals(request.forceDeleteWithoutRecovery())) {
            if (window != null) {
                throw INVALID.apply("ForceDeleteWithoutRecovery excludes RecoveryWindowInDays.");
            }
            return deleteNow(context, request.secretId());
        }
        long days = window == null ? MAX_WINDOW_DAYS : window;
        if (days < MIN_WINDOW_DAYS || days > MAX_WINDOW_DAYS) {
            throw INVALID.apply("RecoveryWindowInDays must be between 7 and 30.");
        }
        String name = Secrets.unowned(Secrets.writable(context.scope(), request.secretId()))
                .id();
        Reply reply = context.commit(
                new SecretsState.ScheduleDeletion(name, Duration.ofDays(days).toMillis()));
        var secret = (StoredSecret) ((ResourceCommands.Stored) reply).resource().model();
        return DeleteSecretResponse.builder()
                .arn(secret.arn())
                .name(name)
                .deletionDate(Instant.ofEpochMilli(
                        Check.present(secret.deletion(), name).dueAtMillis()))
                .build();
    }

    /** As in AWS, forcing the deletion of a secret that does not exist succeeds. */
    private static SdkPojo deleteNow(RequestContext context, String secretId) {
        var response = DeleteSecretResponse.builder()
                .deletionDate(context.node().clock().now());
        if (context.earlierReply() instanceof ResourceCommands.Stored(Resource<?> deleted)) {
            return response.arn(((StoredSecret) deleted.model()).arn())
                    .name(deleted.id())
                    .build();
        }
        Resource<StoredSecret> row = Secrets.findWritable(context.scope(), secretId);
        if (row == null) {
            return response.name(secretId).build();
        }
        Secrets.values(context).delete(Secrets.unowned(row).id());
        return response.arn(row.model().arn()).name(row.id()).build();
    }

    private static SdkPojo restore(RequestContext context, RestoreSecretRequest request) {
        var row = Secrets.update(
                context, request.secretId(), old -> old.withModel(old.model().withDeletion(null)));
        return RestoreSecretResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .build();
    }

    private static void tag(RequestContext context, TagResourceRequest request) {
        Secrets.update(
                context,
                request.secretId(),
                row -> Secrets.active(row).plusTags(Secrets.TAGS.validate(request, "Tags")));
    }

    private static void untag(RequestContext context, UntagResourceRequest request) {
        Secrets.update(
                context,
                request.secretId(),
                row -> Secrets.active(row)
                        .minusTags(request.tagKeys().stream()
                                .filter(key -> !key.equals(StoredSecret.OWNER_TAG))
                                .toList()));
    }
}
