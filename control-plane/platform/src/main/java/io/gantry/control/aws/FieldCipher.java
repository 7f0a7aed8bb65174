package io.gantry.control.aws;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Hash;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.core.EncryptedValues.Value;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts fields of the rows of one account and region, for one request or step. A missing key is an error with status
 * 503.
 *
 * <p>Fields are encrypted with a data key, which is one of the region's {@link EncryptedValues}. A rotation therefore
 * re-encrypts only the data keys, and the first request after it creates a new one. A ciphertext is
 * {@code GENERATION:BASE64}, where the generation names its data key.
 */
public final class FieldCipher {
    private static final int KEY_BYTES = 32;
    private static final String OWNER = "fields/";

    private final Keyring keyring;
    private final Supplier<State> state;
    private final @Nullable Writer writer;
    private final Map<String, EncryptionKey> dataKeys = new HashMap<>();
    private final Map<String, Boolean> readable = new HashMap<>();

    /** Stores a new data key. */
    private record Writer(NodeContext node, Function<Command, Reply> commit) {}

    /** May block, to create a data key or to ask other nodes for the secrets key. */
    public FieldCipher(RequestContext request) {
        this.keyring = request.node().keyring();
        this.state = request::state;
        this.writer = new Writer(request.node(), command -> request.log().commitUnconditionally(command));
    }

    /** The same outside a request, on a thread that may block. */
    public FieldCipher(NodeContext node, AccountRegion region) {
        this.keyring = node.keyring();
        this.state = () -> node.replica().state().in(region);
        this.writer = new Writer(node, command -> {
            var committed = node.waiting()
                    .join((node.replica().state().isHome(region)
                                    ? node.commands()
                                    : node.commands().within(region))
                            .submit(command));
            node.waiting().join(node.replica().await(committed.index()));
            return committed.reply();
        });
    }

    /** For a controller: it waits for no other node, and encrypts only what it has decrypted. */
    public FieldCipher(Keyring keyring, State region) {
        this.keyring = keyring;
        this.state = () -> region;
        this.writer = null;
    }

    public static boolean isDataKey(Value value) {
        return value.id().startsWith(OWNER);
    }

    /** The ciphertext is valid only with the same {@code binding}. */
    public String encrypt(String plaintext, String binding) {
        String generation = generation();
        return generation + ':' + available(() -> dataKey(generation)).encrypt(plaintext.getBytes(UTF_8), binding);
    }

    /** Reverses {@link #encrypt}, for a field whose binding names its row. */
    public String decrypt(String ciphertext, String binding) {
        return decrypt(ciphertext, binding, binding);
    }

    /** Reverses {@link #encrypt}. An error has the name, so that users can find the row. */
    public String decrypt(String ciphertext, String binding, String name) {
        String[] parts = ciphertext.split(":", 2);
        try {
            return new String(dataKey(parts[0]).decrypt(parts[1], binding), UTF_8);
        } catch (KeyUnavailableException missing) {
            throw AwsErrors.unavailable(name + " cannot be decrypted. " + missing.getMessage());
        }
    }

    /** Whether this node has the key of a field, if that is encrypted; cheap for many fields. */
    public boolean canDecrypt(@Nullable String ciphertext) {
        if (ciphertext == null) {
            return true;
        }
        return readable.computeIfAbsent(ciphertext.substring(0, ciphertext.indexOf(':')), generation -> {
            try {
                dataKey(generation);
                return true;
            } catch (KeyUnavailableException missing) {
                return false;
            }
        });
    }

    /** A keyed hash, with which apply can compare fields. It changes with each rotation. */
    public String digest(String plaintext) {
        EncryptionKey key = available(() -> dataKey(generation()));
        return HexFormat.of().formatHex(Hash.hmac(key.encoded().getBytes(UTF_8), plaintext));
    }

    private String generation() {
        String current = Objects.requireNonNullElse(EncryptedValues.activeKey(state.get()), "0");
        if (state.get().get(EncryptedValues.TABLE, id(current)) == null) {
            if (writer == null) {
                return Collections.min(dataKeys.keySet());
            }
            create(writer, current);
        }
        return current;
    }

    private void create(Writer to, String generation) {
        byte[] bytes = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(bytes);
        String inUse = EncryptedValues.fingerprintInUse(to.node().replica().state());
        EncryptionKey key = available(() -> keyring.forEncryption(inUse));
        var value = new Value(id(generation), key.fingerprint(), key.encrypt(bytes, binding(generation)));
        Reply reply = to.commit().apply(new EncryptedValues.CreateValue(OWNER + generation, value));
        if (reply instanceof Reply.Rejected rejected && rejected.code().equals(EncryptedValues.KEY_ROTATED)) {
            throw AwsErrors.unavailable(rejected.message());
        }
        RequestContext.accepted(reply);
    }

    private EncryptionKey dataKey(String generation) {
        return dataKeys.computeIfAbsent(generation, this::read);
    }

    private EncryptionKey read(String generation) {
        Value value = Check.present(state.get().get(EncryptedValues.TABLE, id(generation)), generation);
        EncryptionKey key =
                writer == null ? keyring.requireLocal(value.fingerprint()) : keyring.require(value.fingerprint());
        byte[] bytes = key.decrypt(value.ciphertext(), binding(generation));
        return Check.present(EncryptionKey.parse(Base64.getEncoder().encodeToString(bytes)), generation);
    }

    private String binding(String generation) {
        return EncryptedValues.binding(
                Check.present(state.get().realm(), "realm").home(), id(generation));
    }

    private static String id(String generation) {
        return EncryptedValues.id(OWNER + generation, "1");
    }

    private static <T> T available(Supplier<T> use) {
        try {
            return use.get();
        } catch (KeyUnavailableException missing) {
            throw AwsErrors.unavailable(String.valueOf(missing.getMessage()));
        }
    }
}
