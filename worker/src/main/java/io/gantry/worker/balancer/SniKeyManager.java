package io.gantry.worker.balancer;

import io.gantry.common.traffic.BalancerConfig.Certificate;
import java.io.ByteArrayInputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/** Chooses the certificate for the name that a client asks for: exact, wildcard, or the default. */
final class SniKeyManager extends X509ExtendedKeyManager {
    private static final int DNS_NAME = 2;
    private static final Pattern COMMON_NAME = Pattern.compile("(?:^|,)CN=([^,]+)");

    private record Entry(List<X509Certificate> chain, PrivateKey key) {}

    private final List<Entry> entries = new ArrayList<>();
    private final Map<String, List<Integer>> byName = new HashMap<>();

    SniKeyManager(List<Certificate> certificates) throws GeneralSecurityException {

        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("the listener has no certificate");
        }
        for (Certificate certificate : certificates) {
            List<X509Certificate> chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(
                            new ByteArrayInputStream(certificate.chain().getBytes(StandardCharsets.US_ASCII)))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
            byte[] key = Base64.getMimeDecoder().decode(certificate.privateKey().replaceAll("-----[A-Z ]+-----", ""));
            for (String name : names(chain.getFirst())) {
                byName.computeIfAbsent(name.toLowerCase(Locale.ROOT), _ -> new ArrayList<>())
                        .add(entries.size());
            }
            entries.add(new Entry(
                    chain,
                    KeyFactory.getInstance(chain.getFirst().getPublicKey().getAlgorithm())
                            .generatePrivate(new PKCS8EncodedKeySpec(key))));
        }
    }

    private static List<String> names(X509Certificate leaf) throws GeneralSecurityException {
        Collection<List<?>> alternatives = leaf.getSubjectAlternativeNames();
        if (alternatives != null) {
            return alternatives.stream()
                    .filter(name -> name.get(0).equals(DNS_NAME))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        }
        Matcher common = COMMON_NAME.matcher(leaf.getSubjectX500Principal().getName());
        return common.find() ? List.of(common.group(1)) : List.of();
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
        List<Integer> candidates = List.of(0);
        if (engine.getHandshakeSession() instanceof ExtendedSSLSession session) {
            for (SNIServerName requested : session.getRequestedServerNames()) {
                if (requested instanceof SNIHostName host) {
                    String name = host.getAsciiName().toLowerCase(Locale.ROOT);
                    candidates = byName.getOrDefault(
                            name, byName.getOrDefault(name.replaceFirst("^[^.]+", "*"), candidates));
                }
            }
        }
        return candidates.stream()
                .filter(index -> entries.get(index).key().getAlgorithm().equals(keyType))
                .findFirst()
                .map(String::valueOf)
                .orElse(null);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return entries.get(Integer.parseInt(alias)).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return entries.get(Integer.parseInt(alias)).key();
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, Socket socket) {
        return null;
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return null;
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
        return null;
    }
}
