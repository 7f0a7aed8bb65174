package io.gantry.control.services.acm;

import io.gantry.common.check.Check;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.StoredCertificate;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Gives load balancers their certificates, with the private keys decrypted. */
public record CertificateKeys(Keyring keyring) {
    /**
     * A certificate of the view's account and region, or null. Asks no other node, so event loops may call it.
     *
     * @throws io.gantry.control.aws.crypto.KeyUnavailableException if this node has not copied the encryption key yet
     */
    public BalancerConfig.@Nullable Certificate find(View view, String arn) {
        Resource<StoredCertificate> row = AcmState.CERTIFICATES.find(view, arn);
        if (row == null || row.model().isPending()) {
            return null;
        }
        String id = EncryptedValues.id(
                AcmState.CERTIFICATES.reference(arn), row.model().keyVersion());
        EncryptedValues.Value value = Check.present(view.get(EncryptedValues.TABLE, id), arn);
        String binding =
                EncryptedValues.binding(Check.present(view.realm(), "realm").home(), id);
        byte[] key = keyring.requireLocal(value.fingerprint()).decrypt(value.ciphertext(), binding);
        return new BalancerConfig.Certificate(
                arn, row.model().certificate() + row.model().chain(), new String(key, StandardCharsets.US_ASCII));
    }
}
