package io.gantry.control.services.acm.acme;

import io.gantry.common.check.Check;
import io.gantry.control.services.acm.core.Challenge;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Identifier;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.challenge.TokenChallenge;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.DefaultConnection;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/**
 * The calls to the authority of one step of one order, on one thread. acme4j loads resources lazily, so getters too may
 * block and fail.
 */
public final class AcmeSession implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration MAX_DURATION = Duration.ofMinutes(2);
    private static final int MAX_LISTED_ORDERS = 100;

    private final AcmeSettings settings;
    private final Session session;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private @Nullable Login login;
    private long retryAfterMillis;

    /** Connects on the first call. */
    public AcmeSession(AcmeSettings settings) {
        this.settings = settings;
        session = new Session(settings.directory(), new Provider());
        session.networkSettings().setTimeout(REQUEST_TIMEOUT);
        session.setLocale(Locale.ENGLISH);
    }

    private final class Provider extends GenericAcmeProvider {
        @Override
        public HttpClient createHttpClient(NetworkSettings network) {
            HttpClient client = settings.roots()
                    .configure(HttpClient.newBuilder())
                    .followRedirects(HttpClient.Redirect.NORMAL)
                    .connectTimeout(REQUEST_TIMEOUT)
                    .build();
            // The timeout of a request does not cover its response's body.
            var _ = ended.completeOnTimeout(true, MAX_DURATION.toSeconds(), TimeUnit.SECONDS)
                    .thenRun(client::shutdownNow);
            return client;
        }

        /** acme4j passes on the Retry-After of only some responses, and not that of a 503. */
        @Override
        public Connection connect(URI directory, NetworkSettings network, HttpClient client) {
            return new DefaultConnection(createHttpConnector(network, client)) {
                @Override
                public void close() {
                    if (lastResponse != null) {
                        getRetryAfter()
                                .ifPresent(time -> retryAfterMillis = Math.max(retryAfterMillis, time.toEpochMilli()));
                    }
                    super.close();
                }
            };
        }
    }

    /** The latest time that a {@code Retry-After} has named; 0 if there was none. */
    public long retryAfterMillis() {
        return retryAfterMillis;
    }

    /**
     * Finds or registers the account of a key, and returns its URL.
     *
     * @param known that URL, if an earlier session has returned it
     */
    public URL logIn(KeyPair key, @Nullable URL known) throws AcmeException {
        login = known == null ? findOrRegister(key) : session.login(known, key);
        return login.getAccountLocation();
    }

    /** Looks first, because some authorities accept a binding only once. */
    @SuppressWarnings("UnusedException") // Users see the message, which a cause would replace.
    private Login findOrRegister(KeyPair key) throws AcmeException {
        try {
            return new AccountBuilder().useKeyPair(key).onlyExisting().createLogin(session);
        } catch (AcmeServerException rejected) {
            if (!rejected.getType().toString().endsWith(":accountDoesNotExist")) {
                throw rejected;
            }
        }
        var account = new AccountBuilder().useKeyPair(key).agreeToTermsOfService();
        if (!settings.email().isEmpty()) {
            account.addEmail(settings.email());
        }
        AcmeSettings.Binding binding = settings.binding();
        if (binding != null) {
            try {
                account.withKeyIdentifier(binding.keyId(), binding.readKey()).withMacAlgorithm("HS256");
            } catch (IOException unreadable) {
                throw new AcmeException("The leader's acme-eab-key-file " + unreadable.getMessage());
            }
        }
        return account.createLogin(session);
    }

    private Login login() {
        return Check.present(login, "login");
    }

    /** The URL of an open order of these names; null if there is none, or the authority does not list orders. */
    public @Nullable String findOrder(List<String> names) {
        if (!login().getAccount().getJSON().contains("orders")) {
            // Let's Encrypt does not, but it answers a repeated request with the open order.
            return null;
        }
        Set<Identifier> wanted = names.stream().map(Identifier::dns).collect(Collectors.toSet());
        Iterator<Order> orders = login().getAccount().getOrders();
        for (int i = 0; i < MAX_LISTED_ORDERS && orders.hasNext(); i++) {
            Order order = orders.next();
            if ((order.getStatus() == Status.PENDING || order.getStatus() == Status.READY)
                    && wanted.equals(Set.copyOf(order.getIdentifiers()))) {
                return order.getLocation().toString();
            }
        }
        return null;
    }

    /**
     * Creates an order and returns its URL.
     *
     * @param replaced the certificate that is renewed, which exempts the order from some rate limits
     */
    public String createOrder(List<String> names, @Nullable X509Certificate replaced) throws AcmeException {
        if (replaced != null && offersRenewalInfo()) {
            try {
                return login().newOrder()
                        .domains(names)
                        .replaces(replaced)
                        .create()
                        .getLocation()
                        .toString();
            } catch (AcmeServerException rejected) {
                // Another order may have replaced it, or another authority issued it.
                if (rejected instanceof AcmeRateLimitedException || retryAfterMillis != 0) {
                    throw rejected;
                }
            }
        }
        return login().newOrder().domains(names).create().getLocation().toString();
    }

    public Order order(String url) throws AcmeException {
        try {
            return login().bindOrder(URI.create(url).toURL());
        } catch (MalformedURLException malformed) {
            throw new AcmeException("The order has an invalid URL", malformed);
        }
    }

    /** The challenges of an order's pending authorizations, by what must be published for them. */
    public static Map<Challenge, TokenChallenge> challenges(Order order, List<String> dnsNames) throws AcmeException {
        var found = new LinkedHashMap<Challenge, TokenChallenge>();
        for (Authorization authorization : order.getAuthorizations()) {
            if (authorization.getStatus() != Status.PENDING) {
                continue;
            }
            String name = (authorization.isWildcard() ? "*." : "")
                    + authorization.getIdentifier().getDomain();
            if (dnsNames.contains(name)) {
                Dns01Challenge dns =
                        authorization.findChallenge(Dns01Challenge.class).orElseThrow(() -> notOffered("dns-01", name));
                found.put(Challenge.dns(name, dns.getDigest()), dns);
            } else {
                Http01Challenge http = authorization
                        .findChallenge(Http01Challenge.class)
                        .orElseThrow(() -> notOffered("http-01", name));
                found.put(Challenge.http(name, http.getToken(), http.getAuthorization()), http);
            }
        }
        return found;
    }

    private static AcmeException notOffered(String type, String name) {
        return new AcmeException("It offers no %s challenge for %s".formatted(type, name));
    }

    /** Why an order is invalid. Its challenges say more than the order does. */
    public static String error(Order order) {
        return order.getAuthorizations().stream()
                .flatMap(authorization -> authorization.getChallenges().stream())
                .flatMap(challenge -> challenge.getError().stream())
                .findFirst()
                .or(order::getError)
                .map(Object::toString)
                .orElse("It has expired");
    }

    private boolean offersRenewalInfo() throws AcmeException {
        return session.resourceUrlOptional(Resource.RENEWAL_INFO).isPresent();
    }

    /** Null if the authority offers none. */
    public @Nullable RenewalInfo renewalInfo(X509Certificate certificate) throws AcmeException {
        return offersRenewalInfo() ? login().bindRenewalInfo(certificate) : null;
    }

    @Override
    public void close() {
        ended.complete(true);
    }
}
