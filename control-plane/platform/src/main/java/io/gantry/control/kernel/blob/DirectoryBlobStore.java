package io.gantry.control.kernel.blob;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Keeps each blob in a file, which appears only when it is complete and fsynced. */
public final class DirectoryBlobStore implements LocalBlobStore {
    private static final Pattern ID = Pattern.compile("[a-z0-9-]{1,128}");
    private static final String TEMPORARY_PREFIX = ".";

    private final Path directory;
    private final long minFreeBytes;

    /**
     * Opens a directory and removes the files of interrupted writes.
     *
     * @param minFreeBytes writes fail below this, so that the Raft log on the same disk has room
     */
    public DirectoryBlobStore(Path directory, long minFreeBytes) throws IOException {
        this(minFreeBytes, Files.createDirectories(directory));
        fsync(directory.resolve(".."));
        for (String name : names(TEMPORARY_PREFIX)) {
            Files.delete(directory.resolve(name));
        }
    }

    private DirectoryBlobStore(long minFreeBytes, Path directory) {
        this.directory = directory;
        this.minFreeBytes = minFreeBytes;
    }

    /** Opens a directory that a running node may be writing to. Puts fail. */
    public static DirectoryBlobStore forReading(Path directory) {
        return new DirectoryBlobStore(Long.MAX_VALUE, directory);
    }

    @Override
    public void put(String id, byte[] content) throws IOException {
        Path target = file(id);
        if (directory.toFile().getUsableSpace() - content.length < minFreeBytes) {
            throw new DiskFullException();
        }
        Path temporary = Files.createTempFile(directory, TEMPORARY_PREFIX, "");
        try {
            Files.write(temporary, content);
            fsync(temporary);
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            fsync(directory);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static void fsync(Path path) throws IOException {
        try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public byte[] read(String id, int position, int length) throws IOException {
        try (var channel = FileChannel.open(file(id), StandardOpenOption.READ)) {
            var buffer = ByteBuffer.allocate(length);
            while (buffer.hasRemaining()) {
                if (channel.read(buffer, (long) position + buffer.position()) < 0) {
                    throw new EOFException("blob " + id + " is truncated");
                }
            }
            return buffer.array();
        }
    }

    /** The whole content of a blob. */
    public byte[] read(String id) throws IOException {
        return Files.readAllBytes(file(id));
    }

    @Override
    public boolean contains(String id) throws IOException {
        return Files.exists(file(id));
    }

    /** Runs on a platform thread: on a virtual one, a large directory would hold up the node's requests. */
    @Override
    public List<String> list(String prefix) throws IOException {
        var listing = new FutureTask<List<String>>(
                () -> names(prefix).stream().filter(ID.asMatchPredicate()).toList());
        Thread.ofPlatform().daemon().name("blob-list").start(listing);
        try {
            return listing.get();
        } catch (ExecutionException failed) {
            throw new IOException("cannot list " + directory, failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while listing " + directory);
        }
    }

    private List<String> names(String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .toList();
        }
    }

    @Override
    public Map<String, Long> sizes() throws IOException {
        var sizes = new HashMap<String, Long>();
        for (String id : list("")) {
            // The length of a file that has been deleted meanwhile is 0.
            sizes.put(id, file(id).toFile().length());
        }
        return sizes;
    }

    @Override
    public void delete(String id) throws IOException {
        Files.deleteIfExists(file(id));
    }

    private Path file(String id) throws NoSuchFileException {
        if (!ID.matcher(id).matches()) {
            throw new NoSuchFileException("not a blob id");
        }
        return directory.resolve(id);
    }
}
