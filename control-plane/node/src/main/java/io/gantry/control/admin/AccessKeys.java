package io.gantry.control.admin;

import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import java.util.Base64;
import java.util.random.RandomGenerator;

/** Makes key pairs that look like those of AWS. */
public final class AccessKeys {
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int ID_LETTERS = 16;
    private static final int SECRET_BYTES = 30;

    private AccessKeys() {}

    /**
     * A new key pair.
     *
     * @param random that nobody can predict
     */
    public static AccessKey generate(RandomGenerator random) {
        var id = new StringBuilder("AKIA");
        for (int i = 0; i < ID_LETTERS; i++) {
            id.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
        }
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        return new AccessKey(id.toString(), Base64.getEncoder().withoutPadding().encodeToString(secret));
    }
}
