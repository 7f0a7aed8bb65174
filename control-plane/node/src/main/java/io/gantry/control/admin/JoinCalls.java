package io.gantry.control.admin;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.core.JoinGrant;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.raft.Membership;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.JoinToken;
import io.gantry.control.kernel.tls.JoinToken.Role;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.operator.SensitiveCall;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Creates, lists and revokes join tokens, and gives a machine that presents one its identity.
 *
 * @param statusToken the setting that all nodes share
 * @param settings see {@link io.gantry.control.config.JoinSettings}
 * @param random that nobody can predict
 */
public record JoinCalls(
        Replica replica,
        CommandLog commands,
        Membership membership,
        NodeTls tls,
        String statusToken,
        Map<String, String> settings,
        Clock clock,
        RandomGenerator random) {
    private static final Duration MAX_LIFETIME = Duration.ofDays(30);
    private static final String NEW_TOKEN = " Run \"gantry token\" on a node to get a new one.";

    public Map<String, OperatorCall> byName() {
        OperatorCall create = new OperatorCall() {
            @Override
            public JsonNode answer(JsonNode request) {
                return answer(request, Identity.ANONYMOUS);
            }

            @Override
            public JsonNode answer(JsonNode request, Identity caller) {
                return createToken(request, caller);
            }
        };
        OperatorCall join = new OperatorCall() {
            @Override
            public JsonNode answer(JsonNode request) {
                return join(request);
            }

            @Override
            public boolean needsSignature() {
                return false;
            }
        };
        return Map.of(
                "create-join-token",
                new SensitiveCall(create, Set.of("id", "role", "cluster", "seconds", "expiresAt", "nodes")),
                "list-join-tokens",
                _ -> listTokens(),
                "revoke-join-token",
                new SensitiveCall(this::revokeToken, Set.of("revoked")),
                "join",
                new SensitiveCall(join, Set.of("name", "id", "region", "cluster", "nodes")));
    }

    private JsonNode createToken(JsonNode request, Identity caller) {
        Role role = switch (request.path("role").asString("")) {
            case "node" -> Role.NODE;
            case "worker" -> Role.WORKER;
            default -> throw OperatorRefused.invalid("'role' must be node or worker.");
        };
        long seconds = request.path("seconds").asLong(0);
        if (seconds < 1 || seconds > MAX_LIFETIME.toSeconds()) {
            throw OperatorRefused.invalid("A join token is valid for 1 second to 30 days.");
        }
        String cluster = request.path("cluster").asString("default");
        if (!cluster.matches("[A-Za-z0-9_-]{1,255}")) {
            throw OperatorRefused.invalid("A cluster's name has 1 to 255 letters, digits, hyphens and underscores.");
        }
        JoinToken token = JoinToken.generate(role, authority().certificate(), random);
        State state = Subjects.fresh(replica).state();
        if (state.realm() == null) {
            throw OperatorRefused.unavailable("Join tokens need a founded installation.");
        }
        long expiresAt = nowMillis(state) + seconds * 1_000;
        var grant =
                new JoinGrant(token.hash(), role == Role.NODE, Callers.namespace(state, caller), cluster, expiresAt);
        new SubmittedCall(commands).accept(new JoinGrant.Create(grant));
        return withNodes().put("id", grant.id()).put("token", token.text()).put("expiresAt", time(expiresAt));
    }

    private JsonNode listTokens() {
        ObjectNode reply = JsonNodeFactory.instance.objectNode();
        ArrayNode tokens = reply.putArray("tokens");
        for (JoinGrant grant : validGrants(Subjects.fresh(replica).state())) {
            ObjectNode token = tokens.addObject()
                    .put("id", grant.id())
                    .put("role", (grant.node() ? Role.NODE : Role.WORKER).text())
                    .put("expiresAt", time(grant.expiresAtMillis()));
            if (!grant.node()) {
                token.put("account", grant.region().account())
                        .put("region", grant.region().region())
                        .put("cluster", grant.cluster());
            }
        }
        return reply;
    }

    /** The member {@code id} may be the token itself, so no message repeats it. */
    private JsonNode revokeToken(JsonNode request) {
        String given = request.path("id").asString("").strip();
        String wanted;
        try {
            wanted = given.contains(".") ? JoinToken.parse(given).hash() : given;
        } catch (IllegalArgumentException malformed) {
            throw OperatorRefused.invalid(String.valueOf(malformed.getMessage()));
        }
        State state = Subjects.fresh(replica).state();
        for (JoinGrant grant : validGrants(state)) {
            if (grant.id().equalsIgnoreCase(wanted) || grant.hash().equals(wanted)) {
                new SubmittedCall(commands).accept(new JoinGrant.Revoke(grant.hash()));
                return JsonNodeFactory.instance.objectNode().put("revoked", grant.id());
            }
        }
        throw OperatorRefused.invalid("There is no such join token; \"gantry token list\" shows the valid ones.");
    }

    private List<JoinGrant> validGrants(State state) {
        long now = nowMillis(state);
        return state.get(JoinGrant.TABLE)
                .values()
                .filter(grant -> !grant.expiredAt(now))
                .sorted(Comparator.comparingLong(JoinGrant::expiresAtMillis))
                .toList();
    }

    /** The API addresses of all members. */
    public List<String> nodeAddresses() {
        return membership.peers().stream().map(RaftMemberCalls::address).toList();
    }

    /** Creates the token with which a machine of an Auto Scaling group joins. */
    public String createWorkerToken(AccountRegion region, String cluster, Duration lifetime) {
        JoinToken token = JoinToken.generate(Role.WORKER, authority().certificate(), random);
        long expiresAt = nowMillis(replica.state()) + lifetime.toMillis();
        new SubmittedCall(commands)
                .accept(new JoinGrant.Create(new JoinGrant(token.hash(), false, region, cluster, expiresAt)));
        return token.text();
    }

    private JsonNode join(JsonNode request) {
        JoinToken token;
        try {
            token = JoinToken.parse(request.path("token").asString(""));
        } catch (IllegalArgumentException malformed) {
            throw OperatorRefused.denied(String.valueOf(malformed.getMessage()));
        }
        CertificateAuthority authority = authority();
        State state = Subjects.fresh(replica).state();
        JoinGrant grant = state.get(JoinGrant.TABLE, token.hash());
        InstallationIdentity identity = state.realm();
        if (grant == null || identity == null) {
            throw OperatorRefused.denied("The join token has expired or is not valid." + NEW_TOKEN);
        }
        if (grant.expiredAt(nowMillis(state))) {
            throw OperatorRefused.denied(
                    "The join token expired at " + time(grant.expiresAtMillis()) + '.' + NEW_TOKEN);
        }
        if (grant.node() != (token.role() == Role.NODE)) {
            throw OperatorRefused.denied(
                    "This join token cannot join a " + token.role().text() + '.');
        }
        ObjectNode reply = withNodes();
        AccessKey key;
        if (grant.node()) {
            // Every node stores the root key. The new one needs it earlier, to ask for membership.
            key = identity.rootKey();
            reply.put("authority", authority.toSecretPem())
                    .put("statusToken", statusToken)
                    .put("region", identity.home().region());
            settings.forEach(reply.putObject("settings")::put);
        } else {
            key = new WorkerKeyCalls(replica, commands, random)
                    .create(
                            grant.region(),
                            grant.cluster(),
                            request.path("name").asString(""));
            reply.put("cluster", grant.cluster()).put("region", grant.region().region());
        }
        return reply.put("id", key.id()).put("secret", key.secret());
    }

    private CertificateAuthority authority() {
        CertificateAuthority authority = tls.authority();
        if (authority == null || tls.mode() != TlsMode.REQUIRE) {
            throw OperatorRefused.conflict("Join tokens need an installation that requires TLS; see \"gantry tls\".");
        }
        return authority;
    }

    private ObjectNode withNodes() {
        ObjectNode reply = JsonNodeFactory.instance.objectNode();
        ObjectNode nodes = reply.putObject("nodes");
        membership.peers().forEach(peer -> nodes.put(peer.id(), RaftMemberCalls.address(peer)));
        return reply;
    }

    private long nowMillis(State state) {
        return Math.max(clock.now().toEpochMilli(), state.nowMillis());
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
