package io.gantry.common.wire;

import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;

/** Each signature of an aws-chunked body covers the one before, beginning with the request's. */
final class ChunkSignatures implements ChunkVerifier {
    private static final String EMPTY_HASH = Hash.sha256(new byte[0]);

    private final Claim claim;
    private final Mac key;
    private String previous;

    ChunkSignatures(Claim claim, Mac key) {
        this.claim = claim;
        this.key = key;
        this.previous = claim.signature();
    }

    @Override
    public void verify(boolean trailer, byte[] sha256, String signature) {
        String hash = HexFormat.of().formatHex(sha256);
        String text = String.join(
                "\n",
                Canonical.ALGORITHM + (trailer ? "-TRAILER" : "-PAYLOAD"),
                claim.time(),
                claim.scope().toString(),
                previous,
                trailer ? hash : EMPTY_HASH + '\n' + hash);
        if (!Claim.isSignature(signature)
                || !MessageDigest.isEqual(Hash.hmac(key, text), HexFormat.of().parseHex(signature))) {
            throw new WireException(
                    WireException.Kind.INVALID_SIGNATURE, "The signature of a chunk of the body does not match.");
        }
        previous = signature;
    }
}
