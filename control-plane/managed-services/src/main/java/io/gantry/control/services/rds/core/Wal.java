package io.gantry.control.services.rds.core;

/** Converts the positions and file names of PostgreSQL's write-ahead log. A position counts bytes. */
public final class Wal {

    public static final int SEGMENT_BYTES = 16 << 20;

    private Wal() {}

    public static long segmentStart(long position) {
        return position - position % SEGMENT_BYTES;
    }

    /** Reads the form {@code 1/2A000028}. */
    public static long parse(String lsn) {
        String[] halves = lsn.split("/", 2);
        return (Long.parseLong(halves[0], 16) << 32) | Long.parseLong(halves[1], 16);
    }

    public static String format(long position) {
        return "%X/%X".formatted(position >>> 32, position & 0xFFFF_FFFFL);
    }

    public static String fileName(int timeline, long position) {
        return "%08X%08X%08X".formatted(timeline, position >>> 32, (position & 0xFFFF_FFFFL) / SEGMENT_BYTES);
    }

    /** The timeline of a segment or a history file. */
    public static int timelineOf(String fileName) {
        return Integer.parseInt(fileName, 0, 8, 16);
    }

    public static long startOf(String fileName) {
        return (Long.parseLong(fileName, 8, 16, 16) << 32) + Long.parseLong(fileName, 16, 24, 16) * SEGMENT_BYTES;
    }
}
