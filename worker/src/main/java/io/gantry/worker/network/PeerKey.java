package io.gantry.worker.network;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/**
 * A worker's public WireGuard key. Its addresses inside WireGuard derive from the key, so no worker can claim those of
 * another.
 */
record PeerKey(String hex) {
    PeerKey {
        if (!hex.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("not a WireGuard key");
        }
    }

    String base64() {
        return Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
    }

    /** In fd00::/8. */
    String address() {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256").digest(HexFormat.of().parseHex(hex));
            digest[0] = (byte) 0xfd;
            return InetAddress.getByAddress(Arrays.copyOf(digest, 16)).getHostAddress();
        } catch (NoSuchAlgorithmException | UnknownHostException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** The MAC address of the worker's encrypted VXLAN devices. */
    String mac() {
        return NetworkNames.mac(hex);
    }
}
