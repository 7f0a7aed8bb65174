package io.gantry.control.admin;

import io.gantry.control.kernel.tls.TlsMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node reports about its use of TLS.
 *
 * @param ca the certificate of its authority in PEM; null if it has none
 * @param deliveryKey while it has no authority, the public JWK to which one is to be encrypted
 * @param plainAgents addresses of agents on other machines that are connected to it without TLS
 */
public record TlsReport(
        String node,
        TlsMode mode,
        @Nullable String ca,
        @Nullable String deliveryKey,
        List<String> plainAgents,
        List<String> warnings) {}
