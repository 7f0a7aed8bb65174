package io.gantry.launcher.local;

import io.gantry.common.disk.DirectoryCheck;
import io.gantry.common.http.CaBundle;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.JoinToken;
import io.gantry.control.kernel.tls.TlsFiles;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * The files that {@code gantry init} and {@code gantry join} keep on a machine. A service's configuration is written
 * last, so a service that has one is complete.
 *
 * @param root the directory that holds {@code etc} and {@code var}
 */
public record HostFiles(Path root) {
    public static final String PUBLIC = "rw-r--r--";
    public static final String PRIVATE = "rw-------";

    /** Work on the files. */
    public interface Work {
        void run() throws IOException;
    }

    public Path config(Kind kind) {
        return root.resolve("etc/gantry/" + kind.command() + ".yaml");
    }

    public Path data(Kind kind) {
        return root.resolve("var/lib/gantry/" + kind.command());
    }

    public Path authority() {
        return root.resolve("etc/gantry/ca.pem");
    }

    public Path workerCredentials() {
        return root.resolve("etc/gantry/worker-credentials");
    }

    Path rootCredentials() {
        return data(Kind.CONTROL_PLANE).resolve("root-credentials");
    }

    public TlsFiles tls() {
        return TlsFiles.in(data(Kind.CONTROL_PLANE));
    }

    /** Runs work while no other command does, and explains what the file system rejects. */
    public void locked(Work work) {
        try {
            Path lock = root.resolve("var/lib/gantry/.lock");
            createParents(lock);
            try (var channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                if (channel.tryLock() == null) {
                    throw new Failure("Another \"gantry init\", \"join\" or \"leave\" is running on this machine.");
                }
                work.run();
            }
        } catch (AccessDeniedException denied) {
            throw new Failure("No permission for %s: run this command as root.".formatted(denied.getFile()), denied);
        } catch (IOException failure) {
            throw new Failure("Cannot set this machine up: " + failure.getMessage(), failure);
        }
    }

    /**
     * Whether a service is set up already.
     *
     * @throws Failure if the machine has files of another installation than that of the pinned authority
     */
    public boolean isInstalled(Kind kind, String pin) throws IOException {
        for (Path file : List.of(authority(), tls().certificate())) {
            if (Files.exists(file)
                    && CaBundle.read(file).certificates().stream()
                            .map(JoinToken::pinOf)
                            .noneMatch(pin::equals)) {
                throw existing(file);
            }
        }
        if (Files.exists(config(kind))) {
            if (!Files.exists(authority())) {
                throw existing(config(kind));
            }
            return true;
        }
        if (Files.exists(data(kind))) {
            try (Stream<Path> entries = Files.list(data(kind))) {
                if (entries.anyMatch(entry -> !entry.endsWith("tls") && !isSetAside(entry))) {
                    throw existing(data(kind));
                }
            }
        }
        return false;
    }

    private static boolean isSetAside(Path entry) {
        return String.valueOf(entry.getFileName()).matches("lost\\+found|left-[0-9]+");
    }

    /**
     * Moves the data and then the settings into a new subdirectory of their directories, each of which may be a mount
     * point. Returns the new ones.
     */
    public List<Path> moveAside(Instant now) throws IOException {
        var targets = new ArrayList<Path>();
        for (Path directory : List.of(data(Kind.WORKER), data(Kind.CONTROL_PLANE), root.resolve("etc/gantry"))) {
            if (Files.isDirectory(directory)) {
                List<Path> entries;
                try (Stream<Path> all = Files.list(directory)) {
                    entries = all.filter(entry -> !isSetAside(entry)).toList();
                }
                Path target = Files.createDirectories(directory.resolve("left-" + now.getEpochSecond()));
                for (Path entry : entries) {
                    Files.move(entry, target.resolve(entry.getFileName()));
                }
                targets.add(target);
            }
        }
        return targets;
    }

    public X509Certificate readAuthority() throws IOException {
        return CaBundle.read(authority()).certificates().getFirst();
    }

    public static Failure existing(Path file) {
        return new Failure(
                "%s belongs to an existing installation. Nothing was changed; to start again, run \"gantry leave\", or move it away."
                        .formatted(file));
    }

    public void writeAuthority(X509Certificate certificate) throws IOException {
        if (Files.exists(authority())) {
            return;
        }
        try {
            write(authority(), CertificateAuthority.pem("CERTIFICATE", certificate.getEncoded()), PUBLIC);
        } catch (CertificateEncodingException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    public void writeConfig(Kind kind, Map<String, Object> settings) throws IOException {
        var text = new StringBuilder(
                "# All settings are explained in conf/%s.yaml of the package.\n".formatted(kind.command()));
        // JSON values are YAML, and need no further quoting.
        settings.forEach((name, value) -> text.append(name)
                .append(": ")
                .append(JsonMapper.shared().writeValueAsString(value))
                .append('\n'));
        write(config(kind), text.toString(), "rw-r-----");
    }

    /** Replaces a file atomically; it is never more widely readable than its permissions say. */
    public static void write(Path file, String text, String permissions) throws IOException {
        Path fresh = Files.writeString(Files.createTempFile(createParents(file), "gantry", ".new"), text);
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString(permissions));
        try (var channel = FileChannel.open(fresh, StandardOpenOption.READ)) {
            channel.force(true);
        }
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        DirectoryCheck.syncParent(file);
    }

    /** Returns the parent. The node's user can enter new directories whatever the umask is. */
    public static Path createParents(Path file) throws IOException {
        Path parent = Objects.requireNonNull(file.getParent());
        if (!Files.isDirectory(parent)) {
            createParents(parent);
            Files.setPosixFilePermissions(Files.createDirectory(parent), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        return parent;
    }
}
