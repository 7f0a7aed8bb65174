package io.gantry.control.services.kms.api;

import static io.gantry.control.services.kms.api.Keys.KEY;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Lets another service encrypt its values under a customer's key, with the rights of its caller.
 *
 * @param service its name in {@code kms:ViaService}
 * @param encryptionError its error for a key that cannot be used; a denial keeps its own
 */
public record CustomerKeys(
        Authorizer authorizer, String service, ErrorType encryptionError, ErrorType decryptionError) {
    /**
     * The id of the customer's key of a name. Any other name gives null, for the default encryption.
     *
     * @param expected whether it was one before, so that its deletion must not remove protection
     */
    public @Nullable String resolve(Scope scope, @Nullable String name, boolean expected) {
        if (name == null) {
            return null;
        }
        String id = find(scope, name);
        encryptionError.unless(id != null || !expected, "The KMS key " + name + " no longer exists.");
        encryptionError.unless(
                id != null || !isElsewhere(scope, name), "The KMS key must be in the same account and region.");
        return id;
    }

    /** Whether a name is the ARN of a key in the account and region that it names. */
    static boolean isElsewhere(Scope scope, String name) {
        Arn arn = Arn.parse(name.strip());
        if (arn == null) {
            return false;
        }
        var region = new AccountRegion(arn.region(), arn.account());
        return find(new Scope(scope.root(), scope.root().in(region), region, "", ""), name) != null;
    }

    static @Nullable String find(Scope scope, String name) {
        var key = KEY.find(scope, Keys.resolveAlias(scope, name.strip()));
        return key == null || ManagedKeys.isManaged(key) ? null : key.id();
    }

    /** Throws unless the caller may use the key for an action. */
    public void require(RequestContext context, String action, String keyId, Map<String, String> encryptionContext) {
        var _ = use(context, encryptionError, cipher -> cipher.usableKey(action, keyId, encryptionContext));
    }

    public byte[] encrypt(
            RequestContext context,
            String action,
            String keyId,
            byte[] plaintext,
            Map<String, String> encryptionContext) {
        return use(context, encryptionError, cipher -> cipher.encrypt(action, keyId, plaintext, encryptionContext));
    }

    public byte[] decrypt(RequestContext context, byte[] ciphertext, Map<String, String> encryptionContext) {
        return use(
                context, decryptionError, cipher -> cipher.decrypt("kms:Decrypt", null, ciphertext, encryptionContext));
    }

    private <T> T use(RequestContext context, ErrorType error, Function<KeyCipher, T> operation) {
        String via = service + '.' + context.region().region() + ".amazonaws.com";
        var conditions = Map.of("kms:ViaService", List.of(via));
        try {
            return operation.apply(new KeyCipher(authorizer, context, context.scope(), conditions));
        } catch (AwsServiceException failure) {
            throw NodeCalls.isRetryable(failure)
                    ? failure
                    : error.apply("KMS: " + failure.awsErrorDetails().errorMessage());
        }
    }
}
