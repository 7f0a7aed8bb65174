package io.gantry.control.kernel.state;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides a capacity between accounts. Half of it is reserved for them in equal parts, and an account may take all that
 * is free except the unused reserves of the others. A single account has no reserve.
 *
 * @param accounts those whose reserves are withheld from the others
 * @param minReserve the smallest amount that is of use
 */
public record FairShare(long capacity, Set<String> accounts, long minReserve) {
    /** Holds what belongs to no account, such as an anonymous request. It has no reserve. */
    public static final String NO_ACCOUNT = "";

    /** A row of an installation-wide table that counts against an account's share. */
    public interface Owned {
        @Nullable String account();
    }

    public FairShare(long capacity, Set<String> accounts) {
        this(capacity, accounts, 1);
    }

    /** How much more an account may take, given what each holds; negative if it holds too much. */
    public long room(String account, Map<String, Long> held) {
        long free = capacity;
        for (long amount : held.values()) {
            free -= amount;
        }
        long reserved = 0;
        for (String other : accounts) {
            reserved += other.equals(account) ? 0 : unusedReserve(other, held);
        }
        long unreserved = free - Math.min(reserved, capacity / 2);
        long own = unusedReserve(account, held);
        return own == 0 ? unreserved : Math.max(unreserved, Math.min(free, own));
    }

    /** Whether one of several accounts holds less than its reserve. */
    public boolean isBelowReserve(String account, Map<String, Long> held) {
        return unusedReserve(account, held) > 0;
    }

    /** False if all together may hold this much however it is divided, so nothing need be counted. */
    public boolean isContended(long total) {
        return total > capacity / 2;
    }

    private long unusedReserve(String account, Map<String, Long> held) {
        if (account.equals(NO_ACCOUNT) || accounts.size() < 2) {
            return 0;
        }
        long reserve = Math.max(minReserve, capacity / 2 / accounts.size());
        return Math.max(0, reserve - held.getOrDefault(account, 0L));
    }

    /** The account of a row of an installation-wide table. */
    public static String ownerOf(@Nullable Object row) {
        return row instanceof Owned owned ? Objects.requireNonNullElse(owned.account(), NO_ACCOUNT) : NO_ACCOUNT;
    }

    /** How many of some rows each account has. */
    public static Map<String, Long> countByOwner(Stream<?> rows) {
        return rows.collect(Collectors.groupingBy(FairShare::ownerOf, Collectors.counting()));
    }

    /** The error message for an account that has no room, although some of a resource is free. */
    public static String exceeded(String account, String resource) {
        return account.equals(NO_ACCOUNT)
                ? "Anonymous requests have used their share of %s.".formatted(resource)
                : "Account %s has used its share of %s; the rest is reserved for other accounts."
                        .formatted(account, resource);
    }
}
