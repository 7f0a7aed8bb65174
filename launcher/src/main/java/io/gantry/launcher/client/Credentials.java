package io.gantry.launcher.client;

import io.gantry.common.config.CredentialsProfile;
import io.gantry.common.config.MalformedTextException;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A key pair of an installation. */
public record Credentials(String accessKey, String secret) {

    /** Reads a file as the AWS tools have it; null as long as it is not there. */
    public static @Nullable Credentials read(Path file) {
        if (!Files.exists(file)) {
            return null;
        }
        try {
            var profile = CredentialsProfile.read(file);
            return new Credentials(profile.accessKeyId(), profile.secretAccessKey());
        } catch (MalformedTextException malformed) {
            throw new Failure(malformed.getMessage() + ".", malformed);
        } catch (IOException unreadable) {
            throw new Failure("Cannot read %s: %s".formatted(file, unreadable), unreadable);
        }
    }

    /** Secrets do not belong into logs. */
    @Override
    public String toString() {
        return accessKey;
    }
}
