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
 * Reads an access key from an AWS credentials file; a replaced file applies from the next request. While the file is
 * missing, the last key stays in use.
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
