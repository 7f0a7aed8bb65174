package io.gantry.control.aws.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.disk.WholeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Stores keys in a file that only its owner can read, one base64 line each. It is read again when it changes, so a
 * restored file takes effect without a restart.
 */
public final class KeyFile implements Keyring.Store {
    private static final int MAX_BYTES = 64 * 1024;

    /** A file that changed more recently could change again without a new modification time. */
    private static final long MIN_CACHED_AGE_MILLIS = 2_000;

    private record Stamp(@Nullable Object inode, FileTime modified, long size) {}

    private record Cached(Stamp stamp, List<EncryptionKey> keys) {}

    private final Path path;
    private volatile @Nullable Cached cached;

    public KeyFile(Path path) {
        this.path = path;
    }

    @Override
    public List<EncryptionKey> read() {
        Stamp stamp;
        try {
            var file = Files.readAttributes(path, BasicFileAttributes.class);
            stamp = new Stamp(file.fileKey(), file.lastModifiedTime(), file.size());
        } catch (IOException absentOrUnreadable) {
            return parse();
        }
        Cached last = cached;
        if (last != null && last.stamp().equals(stamp)) {
            return last.keys();
        }
        long age = System.currentTimeMillis() - stamp.modified().toMillis();
        List<EncryptionKey> keys = List.copyOf(parse());
        cached = age < MIN_CACHED_AGE_MILLIS ? null : new Cached(stamp, keys);
        return keys;
    }

    private List<EncryptionKey> parse() {
        var keys = new ArrayList<EncryptionKey>();
        List<String> lines =
                text().replace("\uFEFF", "").lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            EncryptionKey key = EncryptionKey.parse(lines.get(i));
            if (key != null) {
                keys.add(key);
            } else if (!lines.get(i).isEmpty()) {
                throw failure("has no key in line %d: expected 32 bytes in base64, saved as UTF-8".formatted(i + 1));
            }
        }
        return keys;
    }

    private String text() {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw failure("is larger than %d bytes".formatted(MAX_BYTES));
            }
            return new String(bytes, UTF_8);
        } catch (NoSuchFileException absent) {
            return "";
        } catch (IOException unreadable) {
            throw failure("cannot be read: " + unreadable);
        }
    }

    @Override
    public void write(List<EncryptionKey> keys) {
        try {
            Path target = Files.exists(path) ? path.toRealPath() : path.toAbsolutePath();
            String text = keys.stream().map(key -> key.encoded() + '\n').collect(Collectors.joining());
            WholeFile.writePrivate(target, text.getBytes(UTF_8));
        } catch (IOException unwritable) {
            throw failure("cannot be written: " + unwritable);
        }
    }

    private KeyUnavailableException failure(String cause) {
        return new KeyUnavailableException("The key file %s %s.".formatted(path, cause), false);
    }
}
