package io.gantry.worker.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** This worker's WireGuard keys. The private one stays in its file and in the kernel. */
public final class WireGuardIdentity {
    private final String privateKey;
    private final PeerKey publicKey;

    private WireGuardIdentity(String privateKey) throws IOException {
        this.privateKey = privateKey;
        String derived = Shell.HOST.run(privateKey, "wg", "pubkey").strip();
        publicKey = new PeerKey(HexFormat.of().formatHex(Base64.getDecoder().decode(derived)));
    }

    /** Why this machine cannot encrypt the traffic between workers; null if it can. */
    public static @Nullable String unsupportedReason() {
        if (Stream.of("wg", "bash").anyMatch(tool -> Shell.find(tool) == null)) {
            return "wg or bash is not installed (packages wireguard-tools, bash)";
        }
        try {
            return Shell.HOST.succeeds(
                            "link add wg0 type wireguard\naddr add fd00::1/8 dev wg0\n",
                            "unshare",
                            "--net",
                            Shell.require("ip"),
                            "-batch",
                            "-")
                    ? null
                    : "it needs root, and a kernel with the module wireguard and with IPv6";
        } catch (IOException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    /** Reads the private key. A missing or torn one is replaced, and peers learn the new key. */
    static WireGuardIdentity load(Path file) throws IOException {
        String stored = Files.exists(file)
                ? Files.readString(file, StandardCharsets.ISO_8859_1).strip()
                : "";
        if (stored.matches("[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=")) {
            return new WireGuardIdentity(stored);
        }
        String created = Shell.HOST.run("", "wg", "genkey").strip();
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, created + '\n');
        return new WireGuardIdentity(created);
    }

    String privateKey() {
        return privateKey;
    }

    PeerKey publicKey() {
        return publicKey;
    }
}
