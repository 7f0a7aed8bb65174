package io.gantry.worker;

import io.gantry.common.config.CredentialsProfile;
import io.gantry.worker.session.AccessKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An access key in a file of AWS' own form; a new file counts from the next request on. While the file is away, the key
 * that was read last remains.
 */
final class CredentialsFile implements Supplier<AccessKey> {
    private final Path file;
    private long readAtMillis = -1;
    private @Nullable AccessKey key;

    CredentialsFile(Path file) {
        this.file = file;
    }

    @Override
    public synchronized AccessKey get() {
        try {
            long changed = Files.getLastModifiedTime(file).toMillis();
            AccessKey current = key;
            if (current == null || changed != readAtMillis) {
                current = read();
                key = current;
                readAtMillis = changed;
            }
            return current;
        } catch (IOException failure) {
            AccessKey known = key;
            if (known != null) {
                return known;
            }
            throw new UncheckedIOException(
                    "cannot read credentials from " + file + ": " + failure.getMessage(), failure);
        }
    }

    private AccessKey read() throws IOException {
        var profile = CredentialsProfile.read(file);
        return new AccessKey(profile.accessKeyId(), profile.secretAccessKey(), profile.sessionToken());
    }
}
