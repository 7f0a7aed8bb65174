package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.core.SecretsState.SECRETS;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.EncryptedResources;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Declares secrets. A {@code SecretId} is a name, an ARN, or an ARN without its suffix. */
final class Secrets {
    static final int SUFFIX_LENGTH = 6;
    private static final String PREFIX = "secret:";

    static final ErrorType INVALID = new ErrorType("InvalidParameterException");
    static final ErrorType INVALID_REQUEST = new ErrorType("InvalidRequestException");
    static final ErrorType NOT_FOUND = new ErrorType("ResourceNotFoundException");
    static final TagRules TAGS = new TagRules("secretsmanager:TagResource", INVALID);

    /** The ARN of a secret that does not exist has a placeholder for the random suffix. */
    static final ApiResource<StoredSecret> SECRET = ApiResource.of(SECRETS, "secretsmanager:secret", PREFIX)
            .namedBy("SecretId")
            .resolvedBy(Secrets::find, row -> row.model().arn())
            .normalizedBy(name -> name + '-' + "X".repeat(SUFFIX_LENGTH))
            .policy(
                    secret -> ResourcePolicies.read("the secret's policy", secret.policy()),
                    "secretsmanager:GetResourcePolicy",
                    "secretsmanager:PutResourcePolicy",
                    "secretsmanager:DeleteResourcePolicy")
            .tags(TAGS);

    private Secrets() {}

    /** Declares that an operation is on the secret in its {@code SecretId}. */
    static <Q extends SdkPojo> Operation<Q> onSecret(Operation<Q> operation) {
        for (String member : List.of("SecretId", "VersionStage")) {
            operation.condition("secretsmanager:" + member, request -> RequestMembers.valueOf(request, member));
        }
        return operation.on(SECRET);
    }

    static EncryptedResources<StoredSecret> values(RequestContext context) {
        return new EncryptedResources<>(context, SECRETS, "EncryptionFailure", "DecryptionFailure");
    }

    /** Throws if the secret is in its recovery window. */
    static Resource<StoredSecret> active(Resource<StoredSecret> row) {
        INVALID_REQUEST.unless(
                row.model().deletion() == null,
                // Terraform recognizes this wording.
                "You can't perform this operation on the secret because it was marked for deletion.");
        return row;
    }

    /** Throws if a service manages the secret. */
    static Resource<StoredSecret> unowned(Resource<StoredSecret> row) {
        String owner = row.tags().get(StoredSecret.OWNER_TAG);
        INVALID_REQUEST.unless(owner == null, "The secret is managed by " + owner + ", and can be changed only there.");
        return row;
    }

    /** Only reads resolve the ARN of a foreign account. */
    static @Nullable Resource<StoredSecret> findWritable(Scope scope, String secretId) {
        Arn arn = Arn.parse(secretId);
        return arn == null || arn.account().equals(scope.region().account()) ? SECRET.find(scope, secretId) : null;
    }

    static Resource<StoredSecret> writable(Scope scope, String secretId) {
        Resource<StoredSecret> row = findWritable(scope, secretId);
        if (row == null) {
            throw AwsErrors.of(SECRETS.notFound(secretId));
        }
        return row;
    }

    static Resource<StoredSecret> update(
            RequestContext context, String secretId, UnaryOperator<Resource<StoredSecret>> change) {
        return context.resources(SECRETS).put(() -> change.apply(writable(context.scope(), secretId)));
    }

    private static @Nullable Resource<StoredSecret> find(Scope scope, String secretId) {
        Arn arn = Arn.parse(secretId);
        if (arn == null) {
            return SECRETS.find(scope.state(), secretId);
        }
        boolean foreign = ForeignAccounts.isForeign(scope.root(), scope.region().account(), arn.account());
        if (!SECRET.isArn(secretId)
                || !arn.region().equals(scope.region().region())
                || !(foreign || arn.account().equals(scope.region().account()))) {
            return null;
        }
        String name = arn.resource().substring(PREFIX.length());
        int dash = name.length() - SUFFIX_LENGTH - 1;
        Resource<StoredSecret> suffixed =
                dash > 0 && name.charAt(dash) == '-' ? SECRETS.find(scope.state(), name.substring(0, dash)) : null;
        if (suffixed != null && suffixed.model().arn().equals(secretId)) {
            return suffixed;
        }
        Resource<StoredSecret> named = SECRETS.find(scope.state(), name);
        return named == null && foreign ? suffixed : named;
    }
}
