package io.gantry.control.aws.auth;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import io.gantry.common.wire.SigV4;
import io.gantry.common.wire.WireException;
import io.gantry.common.wire.WireException.Kind;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountKey;
import io.gantry.control.kernel.state.AccountKeys;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.kernel.state.RootKeys;
import io.gantry.control.kernel.state.State;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ServerException;

/** All keys that requests are signed with, and what region and account they select. */
public final class Callers implements SigV4.Keys {
    private static final long PATIENCE_MILLIS = 2_000;
    private static final int MAX_CACHED_TOKENS = 10_000;

    private record TokenName(InstallationIdentity issuer, String id, String token) {}

    private final Replica replica;
    private final Clock clock;
    private final List<PrincipalSource> sources;
    private final Map<TokenName, RoleKeys.Verified> tokens = new ConcurrentHashMap<>();

    public Callers(Replica replica, Clock clock, List<PrincipalSource> sources) {
        this.sources = sources;
        this.replica = replica;
        this.clock = clock;
    }

    @Override
    public SigV4.@Nullable Key find(String id, @Nullable String token) {
        SigV4.Key known = find(replica.state(), id, token);
        // A key is good on every node as soon as it has been made on one. Telemetry is checked on
        // event loops, which may not wait, and only after the same key has opened the socket.
        if (known != null || token != null || !Thread.currentThread().isVirtual()) {
            return known;
        }
        return find(currentState(replica, "this node may not know all keys"), id, null);
    }

    /** The state after a read barrier; without a quorum, throws an error that clients retry. */
    public static State currentState(Replica replica, String detail) {
        try {
            replica.catchUp().orTimeout(PATIENCE_MILLIS, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException noQuorum) {
            throw unavailable(detail);
        }
        return replica.state();
    }

    private SigV4.@Nullable Key find(State state, String id, @Nullable String token) {
        InstallationIdentity realm = state.realm();
        if (realm == null) {
            // Before the node has learned of the installation, nobody's key is wrong.
            throw unavailable("none has been found since this node began");
        }
        AccessKey root = RootKeys.find(state, id, clock.nowMillis());
        if (root != null) {
            return new SigV4.Key(root.secret(), null);
        }
        if (token != null && id.startsWith(RoleKeys.PREFIX)) {
            for (AccessKey issuer : RootKeys.valid(state, clock.nowMillis())) {
                SigV4.Key key = findTemporary(new TokenName(realm.withRootKey(issuer), id, token));
                if (key != null) {
                    return key;
                }
            }
            return null;
        }
        for (PrincipalSource source : sources) {
            SigV4.Key key = source.findKey(state, id);
            if (key != null) {
                return key;
            }
        }
        AccountKey made = state.get(AccountKeys.TABLE).get(id);
        return made == null ? null : new SigV4.Key(made.key().secret(), null, KeyOwner.root(made.account()));
    }

    /** Verifying a token costs more than a short read, so valid ones are cached. */
    private SigV4.@Nullable Key findTemporary(TokenName name) {
        RoleKeys.Verified verified = tokens.get(name);
        if (verified == null) {
            verified = RoleKeys.of(name.issuer()).verify(name.id(), name.token());
            if (verified == null) {
                return null;
            }
            if (tokens.size() >= MAX_CACHED_TOKENS) {
                tokens.clear();
            }
            tokens.put(name, verified);
        }
        return verified.at(clock.now());
    }

    private static ServerException unavailable(String detail) {
        return ServerException.builder()
                .statusCode(503)
                .message(LogUnavailable.noQuorum(detail).sentence())
                .build();
    }

    /**
     * What somebody's requests are about: the region that they are signed for, in the account of the key. A task is in
     * its own account, whosever its role is.
     *
     * @param state of an installation that has been founded
     */
    public static AccountRegion namespace(State state, Identity caller) {
        AccountRegion home = Check.present(state.realm(), "realm").home();
        if (caller.equals(Identity.ANONYMOUS)) {
            return home;
        }
        if (!AccountRegion.isRegion(caller.region())) {
            throw new WireException(Kind.INVALID_SIGNATURE, "Credential should be scoped to a valid region.");
        }
        return new AccountRegion(caller.region(), account(state, home, caller));
    }

    /**
     * The same for whoever only takes note of a request, which may be refused: home for a region that there cannot be,
     * and null before the installation has been founded.
     */
    public static @Nullable InstallationIdentity realm(State state, Identity caller) {
        InstallationIdentity home = state.realm();
        return home == null || !AccountRegion.isRegion(caller.region()) ? home : home.in(namespace(state, caller));
    }

    /** The account whose {@link FairShare} an authenticated or anonymous caller uses. */
    public static String shareOf(State root, Identity caller) {
        InstallationIdentity realm = root.realm();
        return realm == null || caller.equals(Identity.ANONYMOUS)
                ? FairShare.NO_ACCOUNT
                : account(root, realm.home(), caller);
    }

    private static String account(State state, AccountRegion home, Identity caller) {
        AssumedRole role = caller.role();
        if (role != null) {
            Arn task = Arn.parse(role.taskArn());
            return task == null ? role.account() : task.account();
        }
        if (caller.owner() != null) {
            return caller.owner().account();
        }
        AccountKey made = state.get(AccountKeys.TABLE).get(caller.accessKey());
        if (made != null) {
            return made.account();
        }
        // Only where signatures are not looked at can a key be called that.
        return AccountRegion.isAccount(caller.accessKey()) ? caller.accessKey() : home.account();
    }

    /** Lets nobody in but those of the account that the installation was founded with. */
    public static Authentication ofHome(Authentication authentication, Replica replica) {
        return request -> {
            Identity caller = authentication.authenticate(request);
            State state = replica.state();
            InstallationIdentity realm = state.realm();
            if (realm != null && !namespace(state, caller).account().equals(realm.account())) {
                throw new WireException(
                        Kind.UNKNOWN_CLIENT,
                        "Only keys of the account %s, which the installation was founded with, may do this."
                                .formatted(realm.account()));
            }
            return caller;
        };
    }
}
