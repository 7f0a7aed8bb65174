package io.gantry.control.services.sts.oidc;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.gantry.common.time.Clock;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.webhook.LoopbackUrls;
import java.net.URI;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Caches the signing keys of issuers. Unauthenticated callers cause at most one fetch per issuer in 10 s. */
final class ProviderKeys {
    private static final Duration MAX_AGE = Duration.ofMinutes(10);
    private static final Duration MIN_AGE = Duration.ofSeconds(10);

    /** A fetch; {@code firstNanos} is when the oldest keys that it may return were fetched. */
    private record Fetch(long firstNanos, long startedNanos, CompletableFuture<JWKSet> keys) {}

    private final DocumentFetcher documents;
    private final Clock clock;
    private final Map<String, Fetch> fetches = new ConcurrentHashMap<>();

    ProviderKeys(DocumentFetcher documents, Clock clock) {
        this.documents = documents;
        this.clock = clock;
    }

    /** The keys of an issuer, fetched again early if they lack {@code keyId}. Blocks. */
    JWKSet of(String issuer, @Nullable String keyId) {
        long now = clock.nanoTime();
        fetches.values().removeIf(fetch -> now - fetch.firstNanos() >= MAX_AGE.toNanos());
        Fetch fetch = fetches.compute(
                issuer,
                (_, known) -> known != null && isUsable(known, keyId, now) ? known : refresh(issuer, known, now));
        try {
            return fetch.keys().join();
        } catch (CompletionException failed) {
            throw AwsErrors.of(
                    "IDPCommunicationError",
                    "Couldn't retrieve verification key from your identity provider: "
                            + (failed.getCause() == null ? failed : failed.getCause()).getMessage());
        }
    }

    private static boolean isUsable(Fetch known, @Nullable String keyId, long now) {
        if (now - known.startedNanos() < MIN_AGE.toNanos() || !known.keys().isDone()) {
            return true;
        }
        return !known.keys().isCompletedExceptionally()
                && (keyId == null || known.keys().join().getKeyByKeyId(keyId) != null);
    }

    /** A failed refresh keeps the known keys until they are too old. */
    private Fetch refresh(String issuer, @Nullable Fetch known, long now) {
        return known == null || known.keys().isCompletedExceptionally()
                ? new Fetch(now, now, fetch(issuer))
                : new Fetch(known.firstNanos(), now, fetch(issuer).exceptionallyCompose(_ -> known.keys()));
    }

    private CompletableFuture<JWKSet> fetch(String issuer) {
        return CompletableFuture.completedFuture(issuer + "/.well-known/openid-configuration")
                .thenCompose(address -> documents.fetch(URI.create(address)))
                .thenCompose(discovery -> documents.fetch(keysAddress(issuer, discovery)))
                .thenApply(ProviderKeys::parse);
    }

    private static URI keysAddress(String issuer, String discovery) {
        URI address;
        try {
            address = JSONObjectUtils.getURI(JSONObjectUtils.parse(discovery), "jwks_uri");
        } catch (ParseException malformed) {
            throw new IllegalArgumentException("its discovery document is not valid", malformed);
        }
        if (address == null || !"https".equals(address.getScheme())) {
            throw new IllegalArgumentException("its discovery document has no jwks_uri with https");
        }
        if (LoopbackUrls.addressOf(address) != null && LoopbackUrls.addressOf(URI.create(issuer)) == null) {
            throw new IllegalArgumentException("its discovery document has a jwks_uri on the loopback");
        }
        return address;
    }

    private static JWKSet parse(String json) {
        try {
            return JWKSet.parse(json);
        } catch (ParseException malformed) {
            throw new IllegalArgumentException("its key set is not valid", malformed);
        }
    }
}
