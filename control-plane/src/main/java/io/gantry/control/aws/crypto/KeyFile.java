package io.gantry.control.aws.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores keys in a file that only its owner can read, one base64 line each. It is read on every
 * use, so a restored file takes effect without a restart.
 */
public record KeyFile(Path path) implements Keyring.Store {
    private static final int MAX_BYTES = 64 * 1024;

    @Override
    public List<EncryptionKey> read() {
        var keys = new ArrayList<EncryptionKey>();
        List<String> lines = text().replace("\uFEFF", "").lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            EncryptionKey key = EncryptionKey.parse(lines.get(i));
            if (key != null) {
                keys.add(key);
            } else if (!lines.get(i).isEmpty()) {
                throw failure(
                        "has no key in line %d: expected 32 bytes in base64, saved as UTF-8"
                                .formatted(i + 1));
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
            Path directory = target.resolveSibling(".");
            // Temporary files are created with mode 600.
            Path fresh = Files.createTempFile(directory, "secrets-key", ".new");
            try {
                Files.write(fresh, keys.stream().map(EncryptionKey::encoded).toList());
                fsync(fresh);
                Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(fresh);
            }
            fsync(directory);
        } catch (IOException unwritable) {
            throw failure("cannot be written: " + unwritable);
        }
    }

    private static void fsync(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private KeyUnavailableException failure(String cause) {
        return new KeyUnavailableException("The key file %s %s.".formatted(path, cause), false);
    }
}
