package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.core.SecretsState.SECRETS;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.EncryptedResources;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Resolves a {@code SecretId} in one state: a name, an ARN, or an ARN without its suffix. */
record Secrets(RequestContext context, State state) {
    static final int SUFFIX_LENGTH = 6;

    private static final String RESOURCE = "secret:";

    static Secrets of(RequestContext context) {
        return new Secrets(context, context.state());
    }

    static EncryptedResources<StoredSecret> values(RequestContext context) {
        return new EncryptedResources<>(context, SECRETS, "EncryptionFailure", "DecryptionFailure");
    }

    static AwsServiceException invalid(String message) {
        return AwsErrors.of("InvalidParameterException", message);
    }

    /** Throws if the secret is in its recovery window. */
    static Resource<StoredSecret> active(Resource<StoredSecret> row) {
        if (row.model().deletion() != null) {
            throw AwsErrors.of(
                    "InvalidRequestException",
                    // Terraform recognizes this wording.
                    "You can't perform this operation on the secret because it was marked for deletion.");
        }
        return row;
    }

    /** A secret of the caller's account. */
    Resource<StoredSecret> get(String secretId) {
        return required(find(secretId, false), secretId);
    }

    /** The same for reads, where an ARN of a foreign account resolves by name. */
    Resource<StoredSecret> resolve(String secretId) {
        return required(find(secretId, true), secretId);
    }

    private static Resource<StoredSecret> required(
            @Nullable Resource<StoredSecret> row, String secretId) {
        if (row == null) {
            throw AwsErrors.of(SECRETS.notFound(secretId));
        }
        return row;
    }

    @Nullable Resource<StoredSecret> find(String secretId, boolean resolveForeign) {
        return find(
                state,
                context.region(),
                secretId,
                account -> resolveForeign && ForeignAccounts.isForeign(context, account));
    }

    static @Nullable Resource<StoredSecret> find(
            State state, AccountRegion region, String secretId, Predicate<String> isForeign) {
        Arn arn = Arn.parse(secretId);
        if (arn == null) {
            return SECRETS.find(state, secretId);
        }
        boolean foreign = isForeign.test(arn.account());
        if (!arn.service().equals("secretsmanager")
                || !arn.resource().startsWith(RESOURCE)
                || !arn.region().equals(region.region())
                || !(foreign || arn.account().equals(region.account()))) {
            return null;
        }
        String name = arn.resource().substring(RESOURCE.length());
        int dash = name.length() - SUFFIX_LENGTH - 1;
        Resource<StoredSecret> suffixed =
                dash > 0 && name.charAt(dash) == '-'
                        ? SECRETS.find(state, name.substring(0, dash))
                        : null;
        if (suffixed != null && suffixed.model().arn().equals(secretId)) {
            return suffixed;
        }
        Resource<StoredSecret> named = SECRETS.find(state, name);
        return named == null && foreign ? suffixed : named;
    }
}
