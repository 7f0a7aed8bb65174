package io.gantry.control.kernel.raft.disk;

import io.gantry.common.disk.DiskException;
import io.gantry.common.disk.WholeFile;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * What a node has promised, in the file where Ratis keeps it: that it takes part in no earlier term, and votes for
 * nobody else in this one.
 *
 * @param votedFor a node's id, empty if it has not voted
 */
public record VoteFile(long term, String votedFor) {
    private static final String NAME = "raft-meta";
    private static final String NAME_WHILE_WRITTEN = NAME + ".tmp";

    /** Long against writing two lines, which is not yet forcing them to the disk. */
    private static final long WRITING_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Whether it is of an earlier term than another promise, or a second vote in the same. */
    boolean isVoidBeside(VoteFile other) {
        boolean bothVoted = !votedFor.isEmpty() && !other.votedFor.isEmpty();
        return term < other.term || (term == other.term && bothVoted && !votedFor.equals(other.votedFor));
    }

    public static Path in(Path current) {
        return current.resolve(NAME);
    }

    /** Whether the file is of an earlier term, and none is being written that will replace it. */
    static boolean lacks(Path current, long term) throws IOException {
        // In this order: what has been written between the two looks is found by the second.
        boolean underWay = Files.isRegularFile(current.resolve(NAME_WHILE_WRITTEN));
        return !underWay && read(current).term < term;
    }

    /**
     * Reads it from the disk. Of two votes that are written at once, as {@link DurabilityGate} tells, the second one
     * may still be on its way into the file.
     *
     * @throws DiskException if there is no sense in it
     */
    public static VoteFile read(Path current) throws IOException {
        try {
            return readOnce(in(current));
        } catch (DiskException unfinished) {
            LockSupport.parkNanos(WRITING_NANOS);
            return readOnce(in(current));
        }
    }

    private static VoteFile readOnce(Path file) throws IOException {
        var properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        } catch (IllegalArgumentException | CharacterCodingException garbled) {
            throw LogCheck.damaged(file, "it cannot be read");
        }
        Long term = number(properties.getProperty("term"));
        String votedFor = properties.getProperty("votedFor");
        if (term == null || term < 0 || votedFor == null) {
            throw LogCheck.damaged(file, "it does not say for whom this node has voted");
        }
        return new VoteFile(term, votedFor);
    }

    /**
     * Writes a file anew in which there is no sense, or that lags behind, on a node that has stopped. A term in which
     * it has not taken part is safe to begin with.
     *
     * @param lastTerm in which the node has taken part
     */
    public static void mend(Path current, long lastTerm) throws IOException {
        if (!isSound(current, lastTerm)) {
            new VoteFile(lastTerm + 1, "").write(current);
        }
    }

    void write(Path current) throws IOException {
        WholeFile.write(
                in(current), "term=%d\nvotedFor=%s\n".formatted(term, votedFor).getBytes(StandardCharsets.ISO_8859_1));
    }

    private static boolean isSound(Path current, long lastTerm) throws IOException {
        try {
            return read(current).term >= lastTerm;
        } catch (DiskException damaged) {
            return false;
        }
    }

    private static @Nullable Long number(@Nullable String text) {
        try {
            return text == null ? null : Long.valueOf(text);
        } catch (NumberFormatException garbled) {
            return null;
        }
    }
}
