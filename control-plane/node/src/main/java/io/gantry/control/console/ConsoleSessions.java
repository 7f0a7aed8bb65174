package io.gantry.control.console;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.Hash;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.SigV4;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.core.ConsoleGrant;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorRefused;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Creates, validates and ends sessions and one-time links. Blocks. */
public final class ConsoleSessions {
    static final Duration SESSION_LIFETIME = Duration.ofHours(8);
    static final Duration LINK_LIFETIME = Duration.ofMinutes(15);
    private static final int SECRET_BYTES = 32;
    private static final int SUBMIT_SECONDS = 5;

    private final Replica replica;
    private final CommandLog commands;
    private final SigV4.Keys keys;
    private final Clock clock;
    private final RandomGenerator random;

    /**
     * The two halves of a session's secret. Browsers send a cookie to every port of a host, also to a container's, so
     * the cookie alone is no credential.
     *
     * @param csrfToken kept in the storage of the page's origin
     */
    record Secret(String cookie, String csrfToken) {
        String hash() {
            return ConsoleSessions.hash(cookie + ' ' + csrfToken);
        }

        @Override
        public String toString() {
            return "Secret";
        }
    }

    public ConsoleSessions(Replica replica, CommandLog commands, SigV4.Keys keys, Clock clock, RandomGenerator random) {
        this.replica = replica;
        this.commands = commands;
        this.keys = keys;
        this.clock = clock;
        this.random = random;
    }

    /** The secret of a new link that signs in as the caller. */
    String createLink(Identity caller) {
        if (caller.role() != null) {
            throw OperatorRefused.invalid("Links are for long-term keys. Enter a temporary key on the sign-in page.");
        }
        String secret = randomSecret();
        var link = new ConsoleGrant(
                hash(secret), true, caller.accessKey(), null, clock.nowMillis() + LINK_LIFETIME.toMillis());
        submit(new ConsoleGrant.Create(link, null));
        return secret;
    }

    Secret redeem(String secret) {
        ConsoleGrant link = find(hash(secret));
        if (link == null || !link.link() || key(link.accessKey(), null) == null) {
            throw OperatorRefused.denied(
                    "This link has expired or was used already. \"gantry console\" prints a new one.");
        }
        return open(link.accessKey(), null, link.hash());
    }

    Secret signIn(String accessKey, String secretKey, @Nullable String sessionToken) {
        SigV4.Key key = key(accessKey, sessionToken);
        if (key == null || !MessageDigest.isEqual(digest(key.secret()), digest(secretKey))) {
            throw OperatorRefused.denied("The access key ID, its secret or its session token is not valid.");
        }
        return open(accessKey, key.role() == null ? null : sessionToken, null);
    }

    /** The session's principal in a region; null if the session or its key has ended. */
    @Nullable Identity authenticate(Secret secret, String region) {
        ConsoleGrant session = find(secret.hash());
        if (session == null || session.link()) {
            return null;
        }
        SigV4.Key key = key(session.accessKey(), session.sessionToken());
        if (key == null) {
            // So that activating the key again does not resume the session.
            signOut(secret);
            return null;
        }
        return new Identity(session.accessKey(), region, "", key.role(), key.owner());
    }

    void signOut(Secret secret) {
        submit(new ConsoleGrant.Delete(secret.hash()));
    }

    private Secret open(String accessKey, @Nullable String sessionToken, @Nullable String link) {
        var secret = new Secret(randomSecret(), randomSecret());
        var session = new ConsoleGrant(
                secret.hash(), false, accessKey, sessionToken, clock.nowMillis() + SESSION_LIFETIME.toMillis());
        submit(new ConsoleGrant.Create(session, link));
        return secret;
    }

    private SigV4.@Nullable Key key(String accessKey, @Nullable String sessionToken) {
        try {
            return keys.find(accessKey, sessionToken);
        } catch (WireException expired) {
            return null;
        }
    }

    private @Nullable ConsoleGrant find(String hash) {
        ConsoleGrant grant = replica.state().get(ConsoleGrant.TABLE).get(hash);
        if (grant == null) {
            State current = Callers.currentState(replica, "this node may not know all sessions");
            grant = current.get(ConsoleGrant.TABLE).get(hash);
        }
        return grant == null || grant.expiredAt(clock.nowMillis()) ? null : grant;
    }

    private void submit(Command command) {
        Reply reply;
        try {
            reply = commands.submit(command)
                    .orTimeout(SUBMIT_SECONDS, TimeUnit.SECONDS)
                    .join()
                    .reply();
        } catch (CompletionException failed) {
            throw OperatorRefused.unavailable("The control plane has no quorum, or has not answered in time.");
        }
        if (reply instanceof Reply.Rejected rejected) {
            throw OperatorRefused.denied(rejected.message());
        }
    }

    private String randomSecret() {
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    static String hash(String secret) {
        return HexFormat.of().formatHex(digest(secret));
    }

    private static byte[] digest(String text) {
        return Hash.digest(text.getBytes(StandardCharsets.UTF_8));
    }
}
