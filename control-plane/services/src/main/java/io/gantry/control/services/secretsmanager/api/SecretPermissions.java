package io.gantry.control.services.secretsmanager.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.DeleteResourcePolicyRequest;
import software.amazon.awssdk.services.secretsmanager.model.DeleteSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.DescribeSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetRandomPasswordRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetResourcePolicyRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.ListSecretVersionIdsRequest;
import software.amazon.awssdk.services.secretsmanager.model.ListSecretsRequest;
import software.amazon.awssdk.services.secretsmanager.model.PutResourcePolicyRequest;
import software.amazon.awssdk.services.secretsmanager.model.PutSecretValueRequest;
import software.amazon.awssdk.services.secretsmanager.model.RestoreSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.TagResourceRequest;
import software.amazon.awssdk.services.secretsmanager.model.UntagResourceRequest;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretRequest;
import software.amazon.awssdk.services.secretsmanager.model.UpdateSecretVersionStageRequest;

/** Declares the actions and resources of Secrets Manager. */
public final class SecretPermissions {
    private SecretPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(ListSecretsRequest.class, GetRandomPasswordRequest.class)
                        .all(
                                CreateSecretRequest.class,
                                (scope, request) ->
                                        RequestMembers.creating(
                                                request,
                                                scope.on(
                                                                unsuffixed(
                                                                        scope,
                                                                        RequestMembers.text(
                                                                                request, "Name")))
                                                        .with(
                                                                "secretsmanager:Name",
                                                                request.name()),
                                                "secretsmanager:TagResource"));
        List.<Class<? extends SdkPojo>>of(
                        GetSecretValueRequest.class,
                        DescribeSecretRequest.class,
                        ListSecretVersionIdsRequest.class,
                        GetResourcePolicyRequest.class,
                        PutResourcePolicyRequest.class,
                        DeleteResourcePolicyRequest.class,
                        PutSecretValueRequest.class,
                        UpdateSecretRequest.class,
                        UpdateSecretVersionStageRequest.class,
                        DeleteSecretRequest.class,
                        RestoreSecretRequest.class,
                        TagResourceRequest.class,
                        UntagResourceRequest.class)
                .forEach(
                        type ->
                                all.one(type, SecretPermissions::secret)
                                        .withResourcePolicy(type, SecretPermissions::policy));
        return all;
    }

    /** The ARN of a secret that does not exist, with a placeholder for its random suffix. */
    private static String unsuffixed(Scope scope, String name) {
        return scope.arn(
                "secretsmanager", "secret:" + name + '-' + "X".repeat(Secrets.SUFFIX_LENGTH));
    }

    private static @Nullable Resource<StoredSecret> find(Scope scope, String id) {
        return Secrets.find(
                scope.state(),
                scope.region(),
                id,
                account -> !account.equals(scope.region().account()));
    }

    private static @Nullable PolicyDocument policy(Scope scope, SdkPojo request) {
        var row = find(scope, RequestMembers.text(request, "SecretId"));
        String text = row == null ? null : row.model().policy();
        return text == null ? null : SecretPolicies.parse(text);
    }

    private static Permission secret(Scope scope, SdkPojo request) {
        String id = RequestMembers.text(request, "SecretId");
        var row = find(scope, id);
        Permission permission =
                row != null
                        ? scope.on(row.model().arn()).withResourceTags(row.tags())
                        : scope.on(id.startsWith("arn:") ? id : unsuffixed(scope, id));
        return RequestMembers.withTagsOf(request, permission)
                .with("secretsmanager:SecretId", id)
                .with(
                        Map.of(
                                "secretsmanager:VersionStage",
                                RequestMembers.texts(request, "VersionStage")));
    }
}
