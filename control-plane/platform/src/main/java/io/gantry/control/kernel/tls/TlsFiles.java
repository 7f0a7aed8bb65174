package io.gantry.control.kernel.tls;

import io.gantry.common.disk.WholeFile;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Stores a node's certificate authority and mode, which it needs before it can read the log.
 *
 * @param directory {@code tls} in the node's data directory
 */
public record TlsFiles(Path directory) {
    public static TlsFiles in(Path dataDirectory) {
        return new TlsFiles(dataDirectory.resolve("tls"));
    }

    /** The authority's certificate, which clients need. */
    public Path certificate() {
        return directory.resolve("ca.pem");
    }

    private Path secret() {
        return directory.resolve("ca-key.pem");
    }

    private Path mode() {
        return directory.resolve("mode");
    }

    /** The authority; null if the node has none. */
    public @Nullable CertificateAuthority readAuthority() throws IOException {
        // Its files would seem to be missing, which turns TLS off.
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)
                && !(Files.isDirectory(directory) && Files.isExecutable(directory))) {
            throw new IOException(
                    "%s is not a directory that this user can read; restore it, or give it to the node's user (chown -R)"
                            .formatted(directory));
        }
        try {
            return Files.exists(secret()) ? CertificateAuthority.parse(Files.readString(secret())) : null;
        } catch (IOException unreadable) {
            throw new IOException(
                    "%s cannot be read (%s); copy it from another node".formatted(secret(), unreadable.getMessage()),
                    unreadable);
        }
    }

    public TlsMode readMode() throws IOException {
        if (!Files.exists(mode())) {
            return TlsMode.OFF;
        }
        try {
            return TlsMode.valueOf(
                    Files.readString(mode()).replace("\uFEFF", "").strip().toUpperCase(Locale.ROOT));
        } catch (IllegalArgumentException | CharacterCodingException unknown) {
            throw new IOException(mode() + " must hold OFF, ACCEPT, PREFER or REQUIRE", unknown);
        }
    }

    public void write(CertificateAuthority authority) throws IOException {
        replace(certificate(), authority.toPem());
        replace(secret(), authority.toSecretPem());
    }

    public void write(TlsMode mode) throws IOException {
        replace(mode(), mode.name() + '\n');
    }

    private void replace(Path file, String text) throws IOException {
        Files.createDirectories(directory);
        WholeFile.writePrivate(file, text.getBytes(StandardCharsets.UTF_8));
    }
}
