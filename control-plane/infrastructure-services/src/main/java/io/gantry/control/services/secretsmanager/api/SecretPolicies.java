package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.api.Secrets.onSecret;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.PublicAccess;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.MalformedPolicyException;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.secretsmanager.model.DeleteResourcePolicyRequest;
import software.amazon.awssdk.services.secretsmanager.model.DeleteResourcePolicyResponse;
import software.amazon.awssdk.services.secretsmanager.model.PutResourcePolicyRequest;
import software.amazon.awssdk.services.secretsmanager.model.PutResourcePolicyResponse;

/** Serves the operations that change the resource policy of a secret. */
public final class SecretPolicies {
    private SecretPolicies() {}

    public static void declare(ServiceApi service) {
        onSecret(service.write(PutResourcePolicyRequest.class, SecretPolicies::put))
                .rejects("PolicyName");
        onSecret(service.write(DeleteResourcePolicyRequest.class, SecretPolicies::delete))
                .rejects("PolicyName");
    }

    private static SdkPojo put(RequestContext context, PutResourcePolicyRequest request) {
        String text = request.resourcePolicy();
        try {
            var _ = ResourcePolicies.validate(context.scope(), text);
        } catch (MalformedPolicyException malformed) {
            throw AwsErrors.of("MalformedPolicyDocumentException", String.valueOf(malformed.getMessage()));
        }
        if (Boolean.TRUE.equals(request.blockPublicPolicy()) && PublicAccess.isGrantedBy(text)) {
            throw AwsErrors.of(
                    "PublicPolicyException",
                    "The policy allows anyone to access the secret, and BlockPublicPolicy is set.");
        }
        var row = store(context, request.secretId(), text);
        return PutResourcePolicyResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .build();
    }

    private static SdkPojo delete(RequestContext context, DeleteResourcePolicyRequest request) {
        var row = store(context, request.secretId(), null);
        return DeleteResourcePolicyResponse.builder()
                .arn(row.model().arn())
                .name(row.id())
                .build();
    }

    private static Resource<StoredSecret> store(RequestContext context, String secretId, @Nullable String policy) {
        return Secrets.update(
                context,
                secretId,
                row -> Secrets.active(row).withModel(row.model().withPolicy(policy)));
    }
}
