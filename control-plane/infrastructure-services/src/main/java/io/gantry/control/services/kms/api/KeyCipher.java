package io.gantry.control.services.kms.api;

import static io.gantry.control.services.kms.api.Keys.KEY;

import io.gantry.common.check.Check;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.kms.core.StoredKey;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts and decrypts for a caller. It authorizes in the same state that it takes the key from, because an alias can
 * move.
 *
 * @param conditions further condition keys
 */
record KeyCipher(Authorizer authorizer, RequestContext context, Scope scope, Map<String, List<String>> conditions) {
    private static final int KEY_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final ErrorType INCORRECT_KEY = new ErrorType("IncorrectKeyException");

    static byte[] randomBytes(int count) {
        byte[] bytes = new byte[count];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    static byte[] newMaterial() {
        return randomBytes(KEY_BYTES);
    }

    /** The key of a name; throws unless it is enabled and the caller has the action on it. */
    Resource<StoredKey> usableKey(String action, String name, Map<String, String> encryptionContext) {
        var key = KEY.get(scope, Keys.resolveAlias(scope, name));
        Permission needed = Keys.permission(scope.withAction(action), name, encryptionContext);
        authorizer.requireIn(scope, context.caller(), List.of(needed.with(conditions)));
        Keys.enabled(key);
        return key;
    }

    byte[] encrypt(String action, String name, byte[] plaintext, Map<String, String> encryptionContext) {
        var key = usableKey(action, name, encryptionContext);
        var header = new CiphertextHeader(key.id(), key.model().currentVersion());
        return header.encrypt(material(key, header), plaintext, encryptionContext);
    }

    /** Takes the name of the key that the caller expects, if any. */
    byte[] decrypt(String action, @Nullable String name, byte[] blob, Map<String, String> encryptionContext) {
        CiphertextHeader header = CiphertextHeader.parse(blob);
        if (header == null) {
            throw invalidCiphertext();
        }
        var key = usableKey(action, name == null ? header.keyId() : name, encryptionContext);
        INCORRECT_KEY.unless(key.id().equals(header.keyId()), "The ciphertext was encrypted under another key.");
        byte[] plaintext = header.decrypt(material(key, header), blob, encryptionContext);
        if (plaintext == null) {
            throw invalidCiphertext();
        }
        return plaintext;
    }

    private EncryptionKey material(Resource<StoredKey> key, CiphertextHeader header) {
        if (header.version() < 0 || header.version() > key.model().currentVersion()) {
            throw invalidCiphertext();
        }
        byte[] bytes = Keys.materials(context).decrypt(scope.state(), key, Integer.toString(header.version()));
        return Check.present(EncryptionKey.parse(Base64.getEncoder().encodeToString(bytes)), key.id());
    }

    private static RuntimeException invalidCiphertext() {
        return AwsErrors.of(
                "InvalidCiphertextException", "The ciphertext is damaged, or has another encryption context.");
    }
}
