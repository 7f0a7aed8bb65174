package io.gantry.control.services.engines.controller;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.plan.DesiredState;
import java.security.cert.CertificateEncodingException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Decrypts the passwords of a server and issues its certificate, as variables of a desired state. */
public record ServerSecrets(NodeContext node, NodeTls tls) implements Function<ServerView, Map<String, String>> {
    @Override
    public Map<String, String> apply(ServerView view) {
        var cipher = new FieldCipher(node.keyring(), view.state());
        Passwords passwords = view.spec().access().passwords();
        Instant now = node.clock().now();
        // Without an authority of the installation, clients can encrypt but not verify.
        CertificateAuthority authority =
                Objects.requireNonNullElseGet(tls.authority(), () -> CertificateAuthority.generate(now));
        var issued = authority.issue(
                CertificateAuthority.Use.SERVER,
                view.spec().id(),
                view.hosts(),
                now,
                DesiredState.CERTIFICATE_LIFETIME);
        try {
            return Map.of(
                    "password",
                    cipher.decrypt(passwords.master(), Passwords.BINDING),
                    "admin_password",
                    cipher.decrypt(passwords.admin(), Passwords.BINDING),
                    "certificate",
                    CertificateAuthority.pem("CERTIFICATE", issued.certificate().getEncoded()),
                    "authority",
                    authority.toPem(),
                    "private_key",
                    CertificateAuthority.pem("PRIVATE KEY", issued.key().getEncoded()));
        } catch (CertificateEncodingException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
