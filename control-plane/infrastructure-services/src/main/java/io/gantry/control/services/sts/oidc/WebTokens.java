package io.gantry.control.services.sts.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.gantry.common.time.Clock;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.OidcProvider;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Verifies ID tokens against the providers that an account has registered. Thread-safe. */
public final class WebTokens {
    private static final String HTTPS = "https://";
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);
    private static final Set<JWSAlgorithm> ALGORITHMS = Set.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512);

    /**
     * The holder of a valid token.
     *
     * @param claimKeys the claims as condition keys, such as {@code example.com:sub}
     */
    public record WebIdentity(
            OidcProvider provider, String subject, String audience, Map<String, List<String>> claimKeys) {}

    private final ProviderKeys keys;
    private final Clock clock;

    public WebTokens(DocumentFetcher documents, Clock clock) {
        this.keys = new ProviderKeys(documents, clock);
        this.clock = clock;
    }

    /**
     * Verifies a token, or throws the error of STS. May block to fetch the provider's keys.
     *
     * @param iam the IAM state of the role's account
     */
    public WebIdentity verify(View iam, String token) {
        try {
            SignedJWT jwt = SignedJWT.parse(token.strip());
            JWTClaimsSet claims = jwt.getJWTClaimsSet();
            OidcProvider provider = provider(iam, Objects.requireNonNullElse(claims.getIssuer(), ""));
            verifySignature(jwt, provider);
            validateTimes(claims);
            if (claims.getSubject() == null) {
                throw invalid("The token has no sub claim.");
            }
            String audience = audience(claims, provider);
            return new WebIdentity(provider, claims.getSubject(), audience, claimKeys(provider, claims, audience));
        } catch (ParseException malformed) {
            throw invalid("The ID Token provided is not a valid JWT.");
        }
    }

    private static OidcProvider provider(View iam, String issuer) {
        if (issuer.startsWith(HTTPS)) {
            String url = issuer.substring(HTTPS.length());
            for (String id : List.of(url, withoutSlash(url))) {
                Resource<OidcProvider> row = IamState.OIDC_PROVIDERS.find(iam, id);
                if (row != null) {
                    return row.model();
                }
            }
        }
        throw invalid("No OpenIDConnect provider found in your account for " + issuer);
    }

    private static String withoutSlash(String url) {
        return url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
    }

    private void verifySignature(SignedJWT jwt, OidcProvider provider) {
        var published = new ImmutableJWKSet<SecurityContext>(
                keys.of(HTTPS + withoutSlash(provider.url()), jwt.getHeader().getKeyID()));
        var processor = new DefaultJWTProcessor<SecurityContext>();
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, published));
        // The library's own validation of claims would use the system's clock.
        processor.setJWTClaimsSetVerifier(null);
        try {
            processor.process(jwt, null);
        } catch (BadJOSEException | JOSEException rejected) {
            throw invalid("The token's signature is not valid: " + rejected.getMessage());
        }
    }

    private void validateTimes(JWTClaimsSet claims) {
        Instant now = clock.now();
        if (claims.getExpirationTime() == null) {
            throw invalid("The token has no exp claim.");
        }
        Instant expires = claims.getExpirationTime().toInstant();
        if (!now.minus(MAX_CLOCK_SKEW).isBefore(expires)) {
            throw AwsErrors.of(
                    "ExpiredTokenException",
                    "Token expired: current date/time %d must be before the expiration date/time %d"
                            .formatted(now.getEpochSecond(), expires.getEpochSecond()));
        }
        if (claims.getNotBeforeTime() != null
                && now.plus(MAX_CLOCK_SKEW).isBefore(claims.getNotBeforeTime().toInstant())) {
            throw invalid("The token is not valid yet.");
        }
    }

    /** As in AWS, the claim {@code azp} takes the place of {@code aud}. */
    private static String audience(JWTClaimsSet claims, OidcProvider provider) throws ParseException {
        String party = claims.getStringClaim("azp");
        return (party == null ? claims.getAudience() : List.of(party))
                .stream()
                        .filter(provider.clientIds()::contains)
                        .findFirst()
                        .orElseThrow(() -> invalid("Incorrect token audience"));
    }

    private static Map<String, List<String>> claimKeys(OidcProvider provider, JWTClaimsSet claims, String audience) {
        var values = new HashMap<String, List<String>>();
        claims.getClaims().forEach((name, value) -> {
            if (value instanceof List<?> list) {
                values.put(
                        name.toLowerCase(Locale.ROOT),
                        list.stream().map(String::valueOf).toList());
            } else if (value instanceof String || value instanceof Number || value instanceof Boolean) {
                values.put(name.toLowerCase(Locale.ROOT), List.of(value.toString()));
            }
        });
        values.put("sub", List.of(claims.getSubject()));
        values.put("oaud", claims.getAudience());
        values.put("aud", List.of(audience));
        var keys = new HashMap<String, List<String>>();
        values.forEach((name, value) -> keys.put(provider.url() + ':' + name, value));
        return keys;
    }

    private static RuntimeException invalid(String message) {
        return AwsErrors.of("InvalidIdentityToken", message);
    }
}
