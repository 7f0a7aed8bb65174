package io.gantry.control.kernel.state;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Replaces the root key, and keeps the earlier ones with the end of their grace periods. */
public final class RootKeys {
    /**
     * Replaces the root key. No earlier key stays valid for longer than the grace period.
     *
     * @param replacedId the id of the current key, so that concurrent rotations do not both succeed
     */
    public record Rotate(String replacedId, AccessKey key, long graceMillis) implements Command {}

    /** An earlier root key. The times of retirement are distinct. */
    public record Retired(long retiredAtMillis, long validUntilMillis, AccessKey key) implements Rewind.Row<Retired> {
        @Override
        public Retired rewound(Rewind rewind) {
            return new Retired(rewind.shift(retiredAtMillis), rewind.shift(validUntilMillis), key);
        }
    }

    private static final Table<Long, Retired> RETIRED =
            Table.of("rootKeys.retired", Retired.class, Retired::retiredAtMillis, Table.Scope.INSTALLATION);

    private RootKeys() {}

    static void declare(Schema.Builder schema) {
        schema.tables(RETIRED).command("rootKeys.rotate", FeatureLevel.V2, Rotate.class, RootKeys::rotate);
    }

    /** The earlier keys whose grace period has not ended, by the clock or by the log's time. */
    public static List<Retired> inGracePeriod(View state, long nowMillis) {
        long now = Math.max(nowMillis, state.nowMillis());
        return state.get(RETIRED)
                .values()
                .filter(row -> now < row.validUntilMillis())
                .toList();
    }

    /** The root key, then the earlier ones in their grace period; none before founding. */
    public static List<AccessKey> valid(View state, long nowMillis) {
        InstallationIdentity identity = state.realm();
        if (identity == null) {
            return List.of();
        }
        return Stream.concat(
                        Stream.of(identity.rootKey()),
                        inGracePeriod(state, nowMillis).stream().map(Retired::key))
                .toList();
    }

    /** The key of an id among {@link #valid}, or null. */
    public static @Nullable AccessKey find(View state, String id, long nowMillis) {
        InstallationIdentity identity = state.realm();
        if (identity != null && identity.rootKey().id().equals(id)) {
            return identity.rootKey();
        }
        for (Retired row : inGracePeriod(state, nowMillis)) {
            if (row.key().id().equals(id)) {
                return row.key();
            }
        }
        return null;
    }

    /** Whether an id is that of an earlier root key whose grace period has ended. */
    public static boolean hasExpired(View state, String id, long nowMillis) {
        return state.get(RETIRED).values().anyMatch(row -> row.key().id().equals(id))
                && find(state, id, nowMillis) == null;
    }

    /** The key that was the root key at a past time of the log; later rotations do not alter it. */
    public static AccessKey at(View state, long timeMillis) {
        return state.get(RETIRED)
                .streamFrom(timeMillis)
                .map(Map.Entry::getValue)
                .map(Retired::key)
                .findFirst()
                .orElseGet(() -> Check.present(state.realm(), "identity").rootKey());
    }

    private static Reply rotate(Tx tx, Rotate rotate) {
        InstallationIdentity identity = tx.realm();
        if (identity == null || !identity.rootKey().id().equals(rotate.replacedId())) {
            return new Reply.Refused(
                    Reply.Cause.CONFLICT, "%s is no longer the root key.".formatted(rotate.replacedId()));
        }
        long validUntil = tx.nowMillis() + rotate.graceMillis();
        long retiredAt = tx.nowMillis();
        for (Retired row : tx.get(RETIRED).values().toList()) {
            retiredAt = Math.max(retiredAt, row.retiredAtMillis() + 1);
            if (row.validUntilMillis() > validUntil) {
                tx.put(RETIRED, new Retired(row.retiredAtMillis(), validUntil, row.key()));
            }
        }
        tx.put(RETIRED, new Retired(retiredAt, validUntil, identity.rootKey()));
        tx.setIdentity(identity.withRootKey(rotate.key()));
        return Reply.DONE;
    }
}
