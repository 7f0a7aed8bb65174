package io.gantry.worker.calls;

import io.gantry.common.stream.FunctionCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.apache.commons.io.FileUtils;
import org.apache.commons.io.IOUtils;
import org.jspecify.annotations.Nullable;

/** Keeps the unpacked code of the functions that run, and of a few that ran last. */
final class CodeCache {
    private static final int MAX_UNUSED = 8;
    private static final int MAX_LINK_BYTES = 4_096;
    private static final Set<PosixFilePermission> READABLE = PosixFilePermissions.fromString("rwxr-xr-x");

    private final Path directory;

    /** By id, least recently used first. */
    private final Map<String, Path> unpacked = new LinkedHashMap<>(MAX_UNUSED, 1, true);

    /** The index of a zip file is on the heap, so one is unpacked at a time. */
    private final Object unpacking = new Object();

    CodeCache(Path directory) {
        this.directory = directory;
    }

    synchronized @Nullable Path find(String id) {
        return unpacked.get(id);
    }

    Path add(String id, InputStream zip) throws IOException {
        synchronized (unpacking) {
            Path known = find(id);
            if (known != null) {
                return known;
            }
            Path root = Files.setPosixFilePermissions(Files.createTempDirectory(directory, "code"), READABLE);
            Path file = directory.resolve("code.zip");
            try {
                Files.copy(zip, file, StandardCopyOption.REPLACE_EXISTING);
                unpack(file, root);
            } catch (IOException | RuntimeException failure) {
                FileUtils.deleteQuietly(root.toFile());
                throw new IOException("The function's code cannot be unpacked: " + failure.getMessage(), failure);
            } finally {
                Files.deleteIfExists(file);
            }
            synchronized (this) {
                unpacked.put(id, root);
            }
            return root;
        }
    }

    private static void unpack(Path file, Path root) throws IOException {
        try (var zip =
                ZipFile.builder().setPath(file).setIgnoreLocalFileHeader(true).get()) {
            int directories = 0;
            long room = FunctionCalls.MAX_UNZIPPED_BYTES;
            for (ZipArchiveEntry entry : Collections.list(zip.getEntries())) {
                Path target =
                        root.resolve(entry.getName().replaceFirst("^/+", "")).normalize();
                if (!target.startsWith(root) || (target.equals(root) && !entry.isDirectory())) {
                    throw new IOException("an entry is outside the archive");
                }
                directories += createDirectories(
                        root, entry.isDirectory() ? target : Objects.requireNonNull(target.getParent()));
                if (!entry.isDirectory()) {
                    try (InputStream in = zip.getInputStream(entry)) {
                        room -= extract(entry, in, target, room);
                    }
                }
                if (room < 0 || directories > FunctionCalls.MAX_FILES) {
                    throw new IOException("it is larger than 250 MiB, or has too many directories");
                }
            }
        }
    }

    /** Follows no link of an earlier entry. Returns how many are new. */
    private static int createDirectories(Path root, Path target) throws IOException {
        Path path = root;
        int created = 0;
        for (Path name : root.relativize(target)) {
            path = path.resolve(name);
            if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                Files.setPosixFilePermissions(Files.createDirectory(path), READABLE);
                created++;
            }
        }
        return created;
    }

    private static long extract(ZipArchiveEntry entry, InputStream in, Path target, long room) throws IOException {
        Files.deleteIfExists(target);
        if (entry.isUnixSymlink()) {
            Files.createSymbolicLink(
                    target, Path.of(new String(in.readNBytes(MAX_LINK_BYTES), StandardCharsets.UTF_8)));
            return 0;
        }
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
            Files.setPosixFilePermissions(target, READABLE);
            return IOUtils.copyLarge(in, out, 0, room + 1);
        }
    }

    void trim(Predicate<String> inUse) {
        List<Path> evicted;
        synchronized (this) {
            evicted = unpacked.keySet().stream().filter(inUse.negate()).toList().reversed().stream()
                    .skip(MAX_UNUSED)
                    .map(unpacked::remove)
                    .toList();
        }
        evicted.forEach(each -> FileUtils.deleteQuietly(each.toFile()));
    }
}
