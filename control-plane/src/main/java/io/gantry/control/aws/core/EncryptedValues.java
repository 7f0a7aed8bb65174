package io.gantry.control.aws.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Stores ciphertexts apart from the resources that own them, so that a change of a resource does
 * not put all its versions into the log again.
 */
public final class EncryptedValues {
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
    public record UpdateValues(String owner, List<Value> added, List<String> kept)
            implements Command {}

    /** The size of all ciphertexts of an account and region; at most one row. */
    record Usage(long bytes) {}

    public static final Table<String, Value> TABLE =
            Table.of("encrypted.values", Value.class, Value::id);

    private static final Table<String, Usage> USAGE =
            Table.of("encrypted.usage", Usage.class, _ -> "");

    private EncryptedValues() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(TABLE, USAGE)
                .command("encrypted.update", 2, UpdateValues.class, EncryptedValues::update);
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

    /** The key of some value in the installation; null if there is no value. */
    public static @Nullable String fingerprintInUse(State root) {
        return root.everywhere()
                .flatMap(region -> region.get(TABLE).streamFrom("").limit(1))
                .map(entry -> entry.getValue().fingerprint())
                .findFirst()
                .orElse(null);
    }

    private static Reply update(Tx tx, UpdateValues update) {
        String prefix = id(update.owner(), "");
        Set<String> kept =
                update.kept().stream().map(version -> prefix + version).collect(Collectors.toSet());
        List<Value> removed =
                tx.get(TABLE)
                        .streamFrom(prefix)
                        .map(Map.Entry::getValue)
                        .takeWhile(value -> value.id().startsWith(prefix))
                        .filter(value -> !kept.contains(value.id()))
                        .toList();
        Usage usage = tx.get(USAGE, "");
        long bytes = (usage == null ? 0 : usage.bytes()) + size(update.added()) - size(removed);
        if (bytes > MAX_REGION_BYTES) {
            return new Reply.Rejected(
                    "LimitExceededException",
                    "Secrets and parameters may take %d MiB in an account and region."
                            .formatted(MAX_REGION_BYTES >> 20));
        }
        removed.forEach(value -> tx.remove(TABLE, value.id()));
        update.added().forEach(value -> tx.put(TABLE, value));
        if (bytes == 0) {
            tx.remove(USAGE, "");
        } else {
            tx.put(USAGE, new Usage(bytes));
        }
        return Reply.DONE;
    }

    private static long size(List<Value> values) {
        return values.stream().mapToLong(value -> value.ciphertext().length()).sum();
    }
}
