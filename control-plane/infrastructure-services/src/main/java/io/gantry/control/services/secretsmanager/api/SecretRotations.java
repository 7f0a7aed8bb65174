package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.api.Secrets.INVALID;
import static io.gantry.control.services.secretsmanager.api.Secrets.INVALID_REQUEST;

import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.FunctionArns;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.secretsmanager.core.Rotation;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.secretsmanager.model.CancelRotateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.CancelRotateSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.RotateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.RotateSecretResponse;
import software.amazon.awssdk.services.secretsmanager.model.SecretListEntry;

/** Serves the operations that start and cancel rotations. */
public final class SecretRotations {

    private SecretRotations() {}

    public static void declare(ServiceApi service) {
        Secrets.onSecret(service.write(RotateSecretRequest.class, SecretRotations::rotate))
                .idempotentBy("ClientRequestToken")
                .condition("secretsmanager:RotationLambdaARN", RotateSecretRequest::rotationLambdaARN)
                .alsoNeeds((scope, request) -> FunctionArns.ofHook(scope.region(), request.rotationLambdaARN()))
                .rejects("ExternalSecretRotationMetadata", "ExternalSecretRotationRoleArn");
        Secrets.onSecret(service.write(CancelRotateSecretRequest.class, SecretRotations::cancel));
    }

    private static SdkPojo rotate(RequestContext context, RotateSecretRequest request) {
        Resource<StoredSecret> secret =
                Secrets.unowned(Secrets.active(Secrets.writable(context.scope(), request.secretId())));
        String arn = secret.model().arn();
        long now = context.node().clock().nowMillis();
        var stored = context.resources(Rotation.TYPE).put(() -> {
            var row = Objects.requireNonNullElse(
                    Rotation.TYPE.find(context.state(), arn),
                    Resource.of(arn, new Rotation(secret.id(), "", null, false, 0, null, 0)));
            Rotation old = row.model();
            var next = new Rotation(
                    secret.id(),
                    Objects.requireNonNullElse(request.rotationLambdaARN(), old.functionArn()),
                    request.rotationRules() == null ? old.rules() : request.rotationRules(),
                    true,
                    0,
                    null,
                    old.rotatedAtMillis());
            INVALID_REQUEST.unless(
                    FunctionArns.name(next.functionArn()) != null,
                    "No Lambda rotation function ARN is associated with this secret.");
            long scheduled = INVALID.parsing("RotationRules: ", () -> next.next(now));
            requireInvocable(context, arn, next.functionArn());
            // An unfinished rotation goes on with its version, which the
            // database may have already.
            String version = old.pendingVersion() != null || Boolean.FALSE.equals(request.rotateImmediately())
                    ? old.pendingVersion()
                    : Objects.requireNonNullElseGet(
                            request.clientRequestToken(),
                            () -> context.node().ids().uuid().toString());
            return row.withModel(next.due(version == null ? scheduled : now, version));
        });
        return RotateSecretResponse.builder()
                .arn(arn)
                .name(secret.id())
                .versionId(stored.model().pendingVersion())
                .build();
    }

    private static void requireInvocable(RequestContext context, String arn, String function) {
        new ErrorType("AccessDeniedException")
                .unless(
                        dryRunStatus(context, arn, function) == 200,
                        "Secrets Manager cannot invoke the specified Lambda function. Ensure that the function policy grants access to the principal secretsmanager.amazonaws.com.");
    }

    private static int dryRunStatus(RequestContext context, String arn, String function) {
        return context.node()
                .calls()
                .statusAs(
                        Rotation.principal(context.region(), arn),
                        context.region().region(),
                        Destinations.dryRun(function),
                        "check");
    }

    private static SdkPojo cancel(RequestContext context, CancelRotateSecretRequest request) {
        Resource<StoredSecret> secret = Secrets.writable(context.scope(), request.secretId());
        String arn = secret.model().arn();
        if (Rotation.TYPE.find(context.state(), arn) != null) {
            context.resources(Rotation.TYPE).update(arn, row -> {
                Rotation old = row.model();
                return row.withModel(new Rotation(
                        old.secret(), old.functionArn(), old.rules(), false, 0, null, old.rotatedAtMillis()));
            });
        }
        return CancelRotateSecretResponse.builder().arn(arn).name(secret.id()).build();
    }

    /** Adds a secret's rotation. Its function expects the pending version to be listed before that has a value. */
    static SecretListEntry describe(View view, SecretListEntry entry) {
        Resource<Rotation> row = Rotation.TYPE.find(view, entry.arn());
        if (row == null) {
            return entry;
        }
        Rotation rotation = row.model();
        var stages = new TreeMap<>(entry.secretVersionsToStages());
        if (rotation.pendingVersion() != null) {
            stages.putIfAbsent(rotation.pendingVersion(), List.of(StoredSecret.PENDING));
        }
        return entry.copy(it -> it.rotationEnabled(rotation.enabled())
                .rotationLambdaARN(rotation.functionArn())
                .rotationRules(rotation.rules())
                .secretVersionsToStages(stages)
                .lastRotatedDate(time(rotation.rotatedAtMillis()))
                .nextRotationDate(time(rotation.dueAtMillis())));
    }

    private static @Nullable Instant time(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis);
    }
}
