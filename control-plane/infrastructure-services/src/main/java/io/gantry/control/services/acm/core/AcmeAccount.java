package io.gantry.control.services.acm.core;

import io.gantry.control.aws.core.EncryptedValues;
import java.util.List;

/**
 * The installation's account at one ACME authority. Its key pair is an encrypted value, by which the authority finds
 * it.
 *
 * @param keyVersion identifies the encrypted value
 */
public record AcmeAccount(String keyVersion) implements EncryptedValues.Owner {
    @Override
    public List<String> versionIds() {
        return List.of(keyVersion);
    }
}
