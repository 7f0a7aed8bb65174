package io.gantry.control.aws.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.disk.WholeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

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
            String text =
                    keys.stream().map(key -> key.encoded() + '\n').collect(Collectors.joining());
            WholeFile.writePrivate(target, text.getBytes(UTF_8));
        } catch (IOException unwritable) {
            throw failure("cannot be written: " + unwritable);
        }
    }

    private KeyUnavailableException failure(String cause) {
        return new KeyUnavailableException("The key file %s %s.".formatted(path, cause), false);
    }
}
