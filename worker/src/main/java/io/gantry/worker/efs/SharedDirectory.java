package io.gantry.worker.efs;

import io.gantry.common.model.FileSystemKey;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The directory of the setting {@code efs-dir}. A file system is {@code ACCOUNT/REGION/ID} in it; tasks can write only
 * below that. All methods block while the shared file system hangs.
 *
 * @param root null if the worker has none
 */
public record SharedDirectory(@Nullable Path root) {
    public static final SharedDirectory NONE = new SharedDirectory(null);

    private static final Set<String> LOCAL_TYPES =
            Set.of("btrfs", "ext2", "ext3", "ext4", "f2fs", "overlay", "tmpfs", "xfs", "zfs");

    public boolean isMounted() {
        return root != null && Files.exists(root.resolve(FileSystemKey.MARKER));
    }

    /** The attributes that it gives a worker, in the order in which they are to be set. */
    SequencedMap<String, Boolean> capabilities() {
        boolean mounted = isMounted();
        var all = new LinkedHashMap<String, Boolean>();
        all.put(
                FileSystemKey.ENCRYPTED,
                root != null && mounted && Files.exists(root.resolve(FileSystemKey.ENCRYPTED_MARKER)));
        all.put(FileSystemKey.REMOTE, mounted && !isLocal());
        all.put(FileSystemKey.CAPABILITY, mounted);
        return all;
    }

    private boolean isLocal() {
        try {
            return root != null && LOCAL_TYPES.contains(Files.getFileStore(root).type());
        } catch (IOException unknown) {
            return false;
        }
    }

    boolean isNfs() throws IOException {
        return root != null && Files.getFileStore(root).type().startsWith("nfs");
    }

    /**
     * The root directory of a file system; it does not exist before its first use.
     *
     * @throws IOException if the shared file system is not mounted
     */
    public Path directoryOf(FileSystemKey key) throws IOException {
        if (root == null) {
            throw new IOException("the worker has no efs-dir");
        }
        if (!isMounted()) {
            throw new IOException("the shared file system is not mounted: %s does not exist"
                    .formatted(root.resolve(FileSystemKey.MARKER)));
        }
        return root.resolve(key.directory());
    }

    /** As {@link #directoryOf}, and creates the directory if this is its first use. */
    public Path create(FileSystemKey key) throws IOException {
        Path directory = directoryOf(key);
        if (!Files.isDirectory(directory)) {
            // Keeps the machine's users from the files, setuid programs among them.
            Files.createDirectories(
                    directory.getParent(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Files.createDirectories(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        return directory;
    }

    /** The file systems that have a directory. Other entries, such as {@code lost+found}, are not entered. */
    List<FileSystemKey> list() throws IOException {
        var keys = new ArrayList<FileSystemKey>();
        for (Path account : root != null && isMounted() ? directories(root, "[0-9]*") : List.<Path>of()) {
            for (Path region : directories(account, "[a-z]*")) {
                for (Path id : directories(region, "fs-*")) {
                    keys.add(new FileSystemKey(
                            account.getFileName().toString(),
                            region.getFileName().toString(),
                            id.getFileName().toString()));
                }
            }
        }
        return keys;
    }

    private static List<Path> directories(Path parent, String glob) throws IOException {
        var found = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(parent, glob)) {
            entries.forEach(found::add);
        } catch (DirectoryIteratorException failed) {
            throw new IOException("cannot list " + parent, failed);
        }
        return found.stream().filter(Files::isDirectory).toList();
    }

    /** Deletes a file system's data. Other workers may be doing the same. */
    void delete(FileSystemKey key) throws IOException, InterruptedException {
        Path directory = directoryOf(key);
        if (Files.notExists(directory)) {
            return;
        }
        // Unlike a walk by paths, rm is safe from links that a running task swaps in.
        int status = new ProcessBuilder("rm", "-rf", "--", directory.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
        if (status != 0) {
            throw new IOException("rm -rf %s failed with status %d".formatted(directory, status));
        }
    }
}
