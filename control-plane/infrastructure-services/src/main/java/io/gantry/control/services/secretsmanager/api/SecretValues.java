package io.gantry.control.services.secretsmanager.api;

import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.EncryptedResources.Change;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.kms.api.CustomerKeys;
import io.gantry.control.services.secretsmanager.core.SecretsState;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import io.gantry.control.services.secretsmanager.core.StoredSecret.Version;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Keeps the values of secrets under their KMS keys. */
public final class SecretValues {
    private static final String WRITE_ACTION = "kms:GenerateDataKey";
    private static final Set<String> REENCRYPTED_STAGES =
            Set.of(StoredSecret.CURRENT, StoredSecret.PREVIOUS, StoredSecret.PENDING);

    private final CustomerKeys keys;

    public SecretValues(Authorizer authorizer) {
        keys = new CustomerKeys(
                authorizer, "secretsmanager", new ErrorType("EncryptionFailure"), new ErrorType("DecryptionFailure"));
    }

    /** The value of a version, from the state that {@code row} was read from. */
    byte[] read(RequestContext context, View state, Resource<StoredSecret> row, Version version) {
        byte[] stored = Secrets.values(context).decrypt(state, row, version.valueId());
        return version.customerKey() == null
                ? stored
                : keys.decrypt(context, stored, encryptionContext(row, version.id()));
    }

    /**
     * Puts a new version under the secret's key, and the versions in use if that key changes.
     *
     * @param given the request's value by its version id, if it has one
     */
    Change<StoredSecret> encrypt(RequestContext context, Resource<StoredSecret> row, Map<String, byte[]> given) {
        Scope scope = context.scope();
        StoredSecret secret = row.model();
        Resource<StoredSecret> stored = row.version() == 0
                ? row.withModel(StoredSecret.of(secret.arn()))
                : SecretsState.SECRETS.find(scope.state(), row.id());
        if (stored == null || stored.version() != row.version()) {
            // The write will conflict, and be derived again.
            return new Change<>(row, Map.of());
        }
        StoredSecret old = stored.model();
        boolean keyChanged = !Objects.equals(old.kmsKeyId(), secret.kmsKeyId());
        if (!keyChanged && given.isEmpty()) {
            return new Change<>(row, Map.of());
        }
        Version current = old.version(old.stages().get(StoredSecret.CURRENT));
        boolean hadKey = !keyChanged && current != null && current.customerKey() != null;
        String key = keys.resolve(scope, secret.kmsKeyId(), hadKey);
        if (keyChanged && key != null) {
            for (String action : List.of(WRITE_ACTION, "kms:Decrypt")) {
                keys.require(context, action, key, encryptionContext(row, "RequestToValidateKeyAccess"));
            }
        }
        var versions = new ArrayList<Version>();
        var values = new HashMap<String, byte[]>();
        for (Version version : secret.versions()) {
            byte[] value = null;
            if (old.version(version.id()) == null) {
                value = given.get(version.id());
            } else if (keyChanged && !Objects.equals(key, version.customerKey())) {
                value = valueToReencrypt(context, scope.state(), row, version);
            }
            versions.add(value == null ? version : version.under(key));
            if (value != null) {
                var bound = encryptionContext(row, version.id());
                values.put(
                        versions.getLast().valueId(),
                        key == null ? value : keys.encrypt(context, WRITE_ACTION, key, value, bound));
            }
        }
        return new Change<>(row.withModel(secret.withVersions(versions)), values);
    }

    /** Only the current version must be readable, so a secret can leave a key that is lost. */
    private byte @Nullable [] valueToReencrypt(
            RequestContext context, View state, Resource<StoredSecret> row, Version version) {
        List<String> stages = row.model().stagesOf(version.id());
        try {
            return Collections.disjoint(stages, REENCRYPTED_STAGES) ? null : read(context, state, row, version);
        } catch (AwsServiceException | WireException failure) {
            if (stages.contains(StoredSecret.CURRENT)
                    || (failure instanceof AwsServiceException error && NodeCalls.isRetryable(error))) {
                throw failure;
            }
            return null;
        }
    }

    private static Map<String, String> encryptionContext(Resource<StoredSecret> row, String versionId) {
        return Map.of("SecretARN", row.model().arn(), "SecretVersionId", versionId);
    }
}
