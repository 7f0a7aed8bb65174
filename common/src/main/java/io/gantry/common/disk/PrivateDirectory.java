package io.gantry.common.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Stream;

/** Directories that only their owner may enter, as they hold secrets. */
public final class PrivateDirectory {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");
    private static final int STICKY = 1 << 9;

    private PrivateDirectory() {}

    /**
     * Creates the directory with mode 0700, or removes the permissions of group and others from an existing one.
     *
     * @return false if other users keep their access: the directory is shared with them, as {@code /tmp} and
     *     {@code /var/lib} are, or its mode cannot be changed
     */
    public static boolean ensure(Path directory) throws IOException {
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(directory);
        if (!mode.retainAll(OWNER_ONLY)) {
            return true;
        }
        try {
            if (isShared(directory)) {
                return false;
            }
            Files.setPosixFilePermissions(directory, mode);
            return true;
        } catch (IOException notPermitted) {
            return false;
        }
    }

    private static boolean isShared(Path directory) throws IOException {
        if (((Integer) Files.getAttribute(directory, "unix:mode") & STICKY) != 0) {
            return true;
        }
        var owner = Files.getOwner(directory);
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (!entry.endsWith("lost+found")
                        && !Files.getOwner(entry, LinkOption.NOFOLLOW_LINKS).equals(owner)) {
                    return true;
                }
            }
        }
        return false;
    }
}
