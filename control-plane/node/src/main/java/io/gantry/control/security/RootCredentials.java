package io.gantry.control.security;

import io.gantry.common.config.CredentialsProfile;
import io.gantry.common.config.MalformedTextException;
import io.gantry.common.disk.WholeFile;
import io.gantry.control.admin.AccessKeys;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The root key pair as a file in the format of the AWS tools, readable by its owner only. */
public final class RootCredentials {
    private static final Logger log = LoggerFactory.getLogger(RootCredentials.class);
    private static final String ID = "aws_access_key_id";
    private static final String SECRET = "aws_secret_access_key";

    private final Path file;

    public RootCredentials(Path file) {
        this.file = file;
    }

    /** The key pair in the file, or a new one if there is no file. */
    public AccessKey readOrGenerate() {
        CredentialsProfile known = read();
        return known != null ? key(known) : AccessKeys.generate(new SecureRandom());
    }

    private static AccessKey key(CredentialsProfile profile) {
        return new AccessKey(profile.accessKeyId(), profile.secretAccessKey());
    }

    private @Nullable CredentialsProfile read() {
        try {
            return CredentialsProfile.read(file);
        } catch (MalformedTextException malformed) {
            throw new IllegalStateException(malformed.getMessage() + "; correct or remove the file", malformed);
        } catch (NoSuchFileException absent) {
            return null;
        } catch (IOException unreadable) {
            throw new UncheckedIOException("cannot read " + file, unreadable);
        }
    }

    /** Makes the file hold {@code key}, unless it does, or holds several profiles. */
    public void write(AccessKey key) {
        CredentialsProfile known = WholeFile.isUnwritten(file) ? null : read();
        if (known != null && key.equals(key(known))) {
            return;
        }
        if (known != null && !known.onlyProfile()) {
            log.warn(
                    "{} has several profiles and is left as it is; the root key is {}, not {}",
                    file,
                    key.id(),
                    known.accessKeyId());
            return;
        }
        String text = "[default]\n" + ID + " = " + key.id() + "\n" + SECRET + " = " + key.secret() + "\n";
        try {
            WholeFile.writePrivate(file, text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException unwritable) {
            throw new UncheckedIOException("cannot write " + file, unwritable);
        }
    }
}
