package io.gantry.control.services.kms.api;

import static io.gantry.control.services.kms.core.KmsState.ALIASES;
import static io.gantry.control.services.kms.core.KmsState.KEYS;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.EncryptedResources;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.kms.core.KmsState;
import io.gantry.control.services.kms.core.KmsState.StoredAlias;
import io.gantry.control.services.kms.core.StoredKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Declares keys and aliases, and resolves their names. */
final class Keys {
    static final String SYMMETRIC = "SYMMETRIC_DEFAULT";
    static final ErrorType LIMIT = new ErrorType("LimitExceededException");
    static final ErrorType UNSUPPORTED = new ErrorType("UnsupportedOperationException");
    static final Paging PAGING = new Paging(100, 1_000, new ErrorType("InvalidMarkerException"), null);
    private static final ErrorType DISABLED = new ErrorType("DisabledException");

    static final ApiResource<StoredKey> KEY = ApiResource.of(KEYS, "kms:key", "key/")
            .namedBy("KeyId", "TargetKeyId")
            .foundBy(Keys::find, Resource::id)
            .conditions(Keys::conditions)
            .requiredPolicy(key -> KeyPolicies.parse(key.policy()), "kms:GetKeyPolicy", "kms:PutKeyPolicy")
            .tags(new TagRules("kms:TagResource", new ErrorType("TagException"))
                    .tooMany(LIMIT)
                    .paged(PAGING));

    static final ApiResource<StoredAlias> ALIAS = ApiResource.of(ALIASES, "kms:alias", "alias/")
            .namedBy("AliasName")
            .normalizedBy(name -> name.replaceFirst("^alias/", ""))
            .resolvedBy(Keys::findAlias, row -> row.id().substring("alias/".length()));

    private Keys() {}

    /** Declares that an operation is on a key that it names by id or ARN. */
    static <Q extends SdkPojo> Operation<Q> onKey(Operation<Q> operation) {
        return operation.on(KEY).restrictsRoot();
    }

    private static @Nullable Resource<StoredKey> find(Scope scope, String id) {
        Resource<StoredKey> stored = KEYS.find(scope.state(), id);
        return stored == null ? ManagedKeys.find(scope.region(), id) : stored;
    }

    private static @Nullable Resource<StoredAlias> findAlias(Scope scope, String nameOrArn) {
        Arn arn = Arn.parse(nameOrArn);
        String name = arn != null && ALIAS.isArn(nameOrArn) && ALIAS.nameIn(scope, nameOrArn) != null
                ? arn.resource()
                : nameOrArn;
        return name.startsWith(ManagedKeys.ALIAS_PREFIX)
                ? ManagedKeys.findAlias(scope.region(), name)
                : ALIASES.find(scope.state(), name);
    }

    /** The id of an alias's key; any other name is returned as it is. */
    static String resolveAlias(Scope scope, String name) {
        Resource<StoredAlias> alias = ALIAS.find(scope, name);
        return alias == null ? name : alias.model().keyId();
    }

    static Map<String, List<String>> conditions(Scope scope, Resource<StoredKey> key) {
        var keys = new HashMap<>(commonConditions(scope));
        keys.put("kms:ResourceAliases", KmsState.aliasesOf(scope.state(), key.id()));
        return keys;
    }

    static Map<String, List<String>> commonConditions(Scope scope) {
        return Map.of(
                "kms:CallerAccount",
                List.of(scope.region().account()),
                "kms:KeySpec",
                List.of(SYMMETRIC),
                "kms:KeyUsage",
                List.of("ENCRYPT_DECRYPT"),
                "kms:KeyOrigin",
                List.of("AWS_KMS"),
                "kms:MultiRegion",
                List.of("false"));
    }

    /** The scope's action on a key that may be named by an alias. */
    static Permission permission(Scope scope, String name) {
        Resource<StoredAlias> alias = ALIAS.find(scope, name);
        return KEY.permission(scope, resolveAlias(scope, name))
                .with("kms:RequestAlias", alias == null ? null : alias.id());
    }

    /** The same for a cryptographic operation. */
    static Permission permission(Scope scope, String name, Map<String, String> encryptionContext) {
        // Condition keys ignore letter case, so one entry must not hide another from a Deny.
        var keys = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
        encryptionContext.forEach(
                (key, value) -> keys.computeIfAbsent("kms:EncryptionContext:" + key, _ -> new ArrayList<>())
                        .add(Objects.toString(value, "")));
        keys.put("kms:EncryptionContextKeys", List.copyOf(encryptionContext.keySet()));
        return permission(scope, name).with(keys).with("kms:EncryptionAlgorithm", SYMMETRIC);
    }

    /** Throws if the key is pending deletion. */
    static StoredKey active(Resource<StoredKey> key) {
        if (key.model().pendingDeletion()) {
            throw AwsErrors.of(KmsState.pendingDeletion(key.id()));
        }
        return key.model();
    }

    /** Throws unless the key is enabled. */
    static StoredKey enabled(Resource<StoredKey> key) {
        DISABLED.unless(active(key).enabled(), "Key " + key.id() + " is disabled.");
        return key.model();
    }

    static Resource<StoredKey> update(
            RequestContext context, SdkPojo request, Function<Resource<StoredKey>, StoredKey> change) {
        return KEY.update(context, request, row -> row.withModel(change.apply(row)));
    }

    static EncryptedResources<StoredKey> materials(RequestContext context) {
        return new EncryptedResources<>(context, KEYS, "KeyUnavailableException", "KeyUnavailableException");
    }

    /** Declares and validates members that have one supported value. */
    static void only(Operation<?> operation, String value, ErrorType error, String... members) {
        for (String member : members) {
            operation
                    .restricts(member, '`' + value + '`')
                    .validates(request -> error.unless(
                            RequestMembers.texts(request, member).stream().allMatch(value::equals),
                            "Gantry supports only the %s %s.".formatted(member, value)));
        }
    }
}
