package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.core.SecretsState.SECRETS;

import io.gantry.common.check.Check;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.secretsmanager.core.SecretsState;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.services.secretsmanager.model.DeleteSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.DeleteSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.RestoreSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.RestoreSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.Tag;
import software.amazon.awssdk.services.secretsmanager.model.TagResourceRequest;
import software.amazon.awssdk.services.secretsmanager.model.TagResourceResponse;
import software.amazon.awssdk.services.secretsmanager.model.UntagResourceRequest;
import software.amazon.awssdk.services.secretsmanager.model.UntagResourceResponse;

/** Serves the operations that tag, delete and restore secrets. */
public final class SecretLifecycle {
    private static final long MIN_WINDOW_DAYS = 7;
    private static final long MAX_WINDOW_DAYS = 30;

    private SecretLifecycle() {}

    public static void serve(Operations operations) {
        operations
                .writes(DeleteSecretRequest.class, SecretLifecycle::delete)
                .writes(RestoreSecretRequest.class, SecretLifecycle::restore)
                .writes(TagResourceRequest.class, SecretLifecycle::tag)
                .writes(UntagResourceRequest.class, SecretLifecycle::untag);
    }

    private static DeleteSecretResponse delete(
            RequestContext context, DeleteSecretRequest request) {
        Long window = request.recoveryWindowInDays();
        if (Boolean.TRUE.equals(request.forceDeleteWithoutRecovery())) {
            if (window != null) {
                throw Secrets.invalid("ForceDeleteWithoutRecovery excludes RecoveryWindowInDays.");
            }
            return deleteNow(context, request.secretId());
        }
        long days = window == null ? MAX_WINDOW_DAYS : window;
        if (days < MIN_WINDOW_DAYS || days > MAX_WINDOW_DAYS) {
            throw Secrets.invalid("RecoveryWindowInDays must be between 7 and 30.");
        }
        String name = Secrets.of(context).get(request.secretId()).id();
        Reply reply =
                context.commit(
                        new SecretsState.ScheduleDeletion(name, Duration.ofDays(days).toMillis()));
        var secret = (StoredSecret) ((ResourceCommands.Stored) reply).resource().model();
        return DeleteSecretResponse.builder()
                .arn(secret.arn())
                .name(name)
                .deletionDate(
                        Instant.ofEpochMilli(Check.present(secret.deletion(), name).dueAtMillis()))
                .build();
    }

    /** As in AWS, forcing the deletion of a secret that does not exist succeeds. */
    private static DeleteSecretResponse deleteNow(RequestContext context, String secretId) {
        var response = DeleteSecretResponse.builder().deletionDate(context.node().clock().now());
        Resource<StoredSecret> row = Secrets.of(context).find(secretId, false);
        if (row == null) {
            return response.name(secretId).build();
        }
        Secrets.values(context).delete(row.id());
        return response.arn(row.model().arn()).name(row.id()).build();
    }

    private static RestoreSecretResponse restore(
            RequestContext context, RestoreSecretRequest request) {
        var row =
                update(
                        context,
                        request.secretId(),
                        old -> old.withModel(old.model().withDeletion(null)));
        return RestoreSecretResponse.builder().arn(row.model().arn()).name(row.id()).build();
    }

    private static TagResourceResponse tag(RequestContext context, TagResourceRequest request) {
        update(
                context,
                request.secretId(),
                row -> Secrets.active(row).plusTags(toMap(request.tags())));
        return TagResourceResponse.builder().build();
    }

    private static UntagResourceResponse untag(
            RequestContext context, UntagResourceRequest request) {
        update(
                context,
                request.secretId(),
                row -> Secrets.active(row).minusTags(request.tagKeys()));
        return UntagResourceResponse.builder().build();
    }

    private static Resource<StoredSecret> update(
            RequestContext context, String secretId, UnaryOperator<Resource<StoredSecret>> change) {
        return context.resources(SECRETS)
                .put(() -> change.apply(Secrets.of(context).get(secretId)));
    }

    static Map<String, String> toMap(List<Tag> tags) {
        var map = new TreeMap<String, String>();
        for (Tag tag : tags) {
            if (tag.key() == null) {
                throw Secrets.invalid("A tag needs a Key.");
            }
            map.put(tag.key(), Objects.requireNonNullElse(tag.value(), ""));
        }
        return map;
    }
}
