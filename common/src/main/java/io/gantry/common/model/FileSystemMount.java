package io.gantry.common.model;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A directory of an EFS file system that a task may mount.
 *
 * @param path the names that lead to it from the file system's root
 * @param creation for the directories of the path that do not exist; null if they must
 * @param user who performs every operation; null for the calling process
 * @param squashesRoot whether root acts as {@link PosixUser#NOBODY}
 */
public record FileSystemMount(
        FileSystemKey fileSystem,
        List<String> path,
        @Nullable Creation creation,
        boolean readOnly,
        @Nullable PosixUser user,
        boolean squashesRoot) {
    private static final int MAX_PATH_LENGTH = 4_096;

    /** The owner and mode of a new directory. */
    public record Creation(long uid, long gid, int mode) {}

    /** The identity that an access point enforces. */
    public record PosixUser(long uid, long gid, List<Long> secondaryGids) {
        public static final PosixUser NOBODY = new PosixUser(65_534, 65_534, List.of());

        public PosixUser {
            secondaryGids = List.copyOf(secondaryGids);
        }
    }

    public FileSystemMount {
        path = List.copyOf(path);
        if (!path.equals(parsePath(String.join("/", path)))) {
            throw new IllegalArgumentException("invalid path: " + path);
        }
    }

    /**
     * Splits a path, absolute or not, into its names.
     *
     * @throws IllegalArgumentException with the cause, if it could leave the file system
     */
    public static List<String> parsePath(String text) {
        if (text.length() > MAX_PATH_LENGTH) {
            throw new IllegalArgumentException("must have at most " + MAX_PATH_LENGTH + " characters");
        }
        List<String> names = Arrays.stream(text.split("/", -1))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .toList();
        if (names.contains("..") || text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("must not contain '..' or NUL");
        }
        return names;
    }
}
