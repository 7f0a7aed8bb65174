package io.gantry.control.aws.core;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores ciphertexts apart from the resources that own them, so that a change of a resource does not put all its
 * versions into the log again.
 */
public final class EncryptedValues {
    /** The code of a rejection whose values must be encrypted again, with the active key. */
    public static final String KEY_ROTATED = "KeyRotated";

    private static final long MAX_REGION_BYTES = 64L << 20;

    /** A model that owns values. */
    public interface Owner {
        /** The versions whose values must be kept. */
        List<String> versionIds();
    }

    /**
     * One encrypted value.
     *
     * @param id see {@link #id}
     * @param fingerprint identifies the key
     */
    public record Value(String id, String fingerprint, String ciphertext) {}

    /** Adds values, and removes those of the owner's versions that are not in {@code kept}. */
    public record UpdateValues(String owner, List<Value> added, List<String> kept) implements Command {}

    /** Adds values and removes those of the given ids, without naming the ones that stay. */
    public record ReplaceValues(List<Value> added, List<String> removed) implements Command {
        /** The equivalent of an update for as long as the owner is as in {@code state}. */
        public static ReplaceValues of(UpdateValues update, View state) {
            return new ReplaceValues(
                    update.added(),
                    obsolete(state, update).stream().map(Value::id).toList());
        }
    }

    /** Stores the only value of an owner, unless it exists. */
    public record CreateValue(String owner, Value value) implements Command {}

    /** Makes a key the only one that new values may be encrypted with. */
    public record ActivateKey(String fingerprint) implements Command {}

    /** Replaces those of the values that still exist and have another key than the active one. */
    public record Reencrypt(List<Value> values) implements Command {}

    /** The key of the last rotation; at most one row. */
    record ActiveKey(String fingerprint) {}

    /** The size of all ciphertexts of an account and region; at most one row. */
    record Usage(long bytes) {}

    public static final Table<String, Value> TABLE = Table.of("encrypted.values", Value.class, Value::id);

    private static final Table<String, Usage> USAGE = Table.of("encrypted.usage", Usage.class, _ -> "");

    private static final Table<String, ActiveKey> ACTIVE_KEY =
            Table.of("encrypted.activeKey", ActiveKey.class, _ -> "", Table.Scope.INSTALLATION);

    private EncryptedValues() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(TABLE, USAGE, ACTIVE_KEY)
                .command("encrypted.activateKey", FeatureLevel.V2, ActivateKey.class, EncryptedValues::activate)
                .command("encrypted.append", FeatureLevel.V3, VersionHistory.Append.class, VersionHistory.Append::apply)
                .command("encrypted.create", FeatureLevel.V3, CreateValue.class, EncryptedValues::create)
                .command("encrypted.reencrypt", FeatureLevel.V2, Reencrypt.class, EncryptedValues::reencrypt)
                .command("encrypted.replace", FeatureLevel.V3, ReplaceValues.class, EncryptedValues::replaceById)
                .command("encrypted.update", FeatureLevel.V2, UpdateValues.class, EncryptedValues::update);
    }

    /**
     * The id of a value.
     *
     * @param owner the reference of a resource; it has no space
     */
    public static String id(String owner, String version) {
        return owner + ' ' + version;
    }

    /** The command that removes all values of an owner. */
    public static Command deletion(String owner) {
        return new UpdateValues(owner, List.of(), List.of());
    }

    /** The text that is authenticated with a value, so that it is valid in one place only. */
    public static String binding(AccountRegion region, String valueId) {
        return region + "/" + valueId;
    }

    /** The fingerprint of the last rotation's key; null if there was no rotation. */
    public static @Nullable String activeKey(View state) {
        ActiveKey active = state.get(ACTIVE_KEY, "");
        return active == null ? null : active.fingerprint();
    }

    /** The active key, else that of some value in the installation, else null. */
    public static @Nullable String fingerprintInUse(State root) {
        String active = activeKey(root);
        if (active != null) {
            return active;
        }
        var home = root.get(TABLE).from("");
        if (home.hasNext()) {
            return home.next().getValue().fingerprint();
        }
        return root.everywhere()
                .flatMap(region -> region.get(TABLE).streamFrom("").limit(1))
                .map(entry -> entry.getValue().fingerprint())
                .findFirst()
                .orElse(null);
    }

    private static Reply create(Tx tx, CreateValue create) {
        return tx.get(TABLE, create.value().id()) != null
                ? Reply.DONE
                : update(tx, new UpdateValues(create.owner(), List.of(create.value()), List.of()));
    }

    private static Reply activate(Tx tx, ActivateKey activate) {
        tx.put(ACTIVE_KEY, new ActiveKey(activate.fingerprint()));
        return Reply.DONE;
    }

    /** A value that was deleted and stored again has the active key, so it is not overwritten. */
    private static Reply reencrypt(Tx tx, Reencrypt reencrypt) {
        String active = activeKey(tx);
        for (Value value : reencrypt.values()) {
            Value stored = tx.get(TABLE, value.id());
            if (stored != null
                    && value.fingerprint().equals(active)
                    && !stored.fingerprint().equals(active)) {
                tx.put(TABLE, value);
            }
        }
        return Reply.DONE;
    }

    private static Reply update(Tx tx, UpdateValues update) {
        return replace(tx, obsolete(tx, update), update.added());
    }

    private static Reply replaceById(Tx tx, ReplaceValues replace) {
        List<Value> removed = replace.removed().stream()
                .flatMap(id -> Stream.ofNullable(tx.get(TABLE, id)))
                .toList();
        return replace(tx, removed, replace.added());
    }

    private static List<Value> obsolete(View state, UpdateValues update) {
        String prefix = id(update.owner(), "");
        Set<String> kept =
                update.kept().stream().map(version -> prefix + version).collect(Collectors.toSet());
        return state.get(TABLE)
                .streamFrom(prefix)
                .map(Map.Entry::getValue)
                .takeWhile(value -> value.id().startsWith(prefix))
                .filter(value -> !kept.contains(value.id()))
                .toList();
    }

    static Reply replace(Tx tx, List<Value> removed, List<Value> added) {
        String active = activeKey(tx);
        if (active != null
                && added.stream().anyMatch(value -> !value.fingerprint().equals(active))) {
            return new Reply.Rejected(KEY_ROTATED, "The encryption key has been rotated.");
        }
        Usage usage = tx.get(USAGE, "");
        long bytes = (usage == null ? 0 : usage.bytes()) + size(added) - size(removed);
        if (bytes > MAX_REGION_BYTES) {
            return new Reply.Rejected(
                    "LimitExceededException",
                    "Secrets and parameters may take %d MiB in an account and region."
                            .formatted(MAX_REGION_BYTES >> 20));
        }
        removed.forEach(value -> tx.remove(TABLE, value.id()));
        added.forEach(value -> tx.put(TABLE, value));
        if (bytes == 0) {
            tx.remove(USAGE, "");
        } else {
            tx.put(USAGE, new Usage(bytes));
        }
        return Reply.DONE;
    }

    private static long size(List<Value> values) {
        long bytes = 0;
        for (Value value : values) {
            bytes += value.ciphertext().length();
        }
        return bytes;
    }
}
