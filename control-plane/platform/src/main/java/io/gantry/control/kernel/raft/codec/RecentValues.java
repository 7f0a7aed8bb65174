package io.gantry.control.kernel.raft.codec;

/**
 * Values that were read lately. Thousands of tasks name the same cluster, service, image and machine, each in a row of
 * its own; shared, such a value takes memory once and is near at hand when it is compared.
 */
final class RecentValues {
    private static final int SLOTS = 1 << 12;

    /** Beyond any name, ARN or digest; what is longer is not kept in memory for this. */
    private static final int LONGEST_TEXT = 256;

    private final Object[] slots = new Object[SLOTS];

    /**
     * An equal value from before if it is still known, otherwise this one. Any thread may ask: the worst that comes of
     * a race is a value that is not shared.
     *
     * @param value immutable
     */
    Object shared(Object value) {
        if (value instanceof String text && text.length() > LONGEST_TEXT) {
            return value;
        }
        int hash = value.hashCode();
        int slot = (hash ^ hash >>> 16) & SLOTS - 1;
        Object known = slots[slot];
        if (value.equals(known)) {
            return known;
        }
        slots[slot] = value;
        return value;
    }
}
