package io.gantry.control.console;

import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.console.ConsoleSessions.Secret;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.operator.SensitiveCall;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Authenticates a browser by its origin, its cookie and its CSRF token.
 *
 * @param required false with {@code auth: none}, where only the origin is validated
 */
public record ConsoleAuthentication(boolean required, ConsoleSessions sessions, Origins origins, Replica replica)
        implements Authentication {
    /** The CSRF token: a header, or for a WebSocket, which cannot have one, a query parameter. */
    public static final String TOKEN = "x-gantry-console";

    /** The region of a call, carried like the token. */
    public static final String REGION = "x-gantry-region";

    @Override
    public Identity authenticate(HttpRequest request) {
        validateOrigin(request);
        String region = Objects.requireNonNullElseGet(value(request, REGION), this::homeRegion);
        if (!AccountRegion.isRegion(region)) {
            throw new WireException(WireException.Kind.INVALID, "The region is not valid.");
        }
        if (!required) {
            return new Identity("console", region, "");
        }
        Secret secret = secret(request);
        Identity identity = secret == null ? null : sessions.authenticate(secret, region);
        if (identity == null) {
            throw new WireException(
                    WireException.Kind.UNKNOWN_CLIENT, "You are not signed in, or your session has ended.");
        }
        return identity;
    }

    /** The operator call that creates a one-time link for its caller. */
    public OperatorCall linkCall() {
        OperatorCall call = new OperatorCall() {
            @Override
            public JsonNode answer(JsonNode request) {
                throw OperatorRefused.denied("A link needs a caller.");
            }

            @Override
            public JsonNode answer(JsonNode request, Identity caller) {
                ObjectNode reply = JsonMapper.shared().createObjectNode();
                return required
                        ? reply.put("path", "/console/#link=" + sessions.createLink(caller))
                                .put("validMinutes", ConsoleSessions.LINK_LIFETIME.toMinutes())
                        : reply.put("path", "/console/");
            }
        };
        return new SensitiveCall(call, Set.of("validMinutes"));
    }

    void validateOrigin(HttpRequest request) {
        if (!origins.allows(request) || value(request, TOKEN) == null) {
            throw new WireException(
                    WireException.Kind.DENIED,
                    "Only the console's own pages may make this request. A proxy must pass on the Host header.");
        }
    }

    String homeRegion() {
        InstallationIdentity realm = replica.state().realm();
        if (realm == null) {
            throw OperatorRefused.unavailable("This node does not know the installation yet.");
        }
        return realm.region();
    }

    static @Nullable Secret secret(HttpRequest request) {
        String token = value(request, TOKEN);
        return token == null ? null : SessionCookie.read(request, token);
    }

    /** Valid tokens and regions need no percent-encoding. */
    private static @Nullable String value(HttpRequest request, String name) {
        if (!request.method().equals("GET")) {
            return request.header(name);
        }
        return Arrays.stream(Objects.requireNonNullElse(request.query(), "").split("&", -1))
                .filter(field -> field.startsWith(name + '='))
                .map(field -> field.substring(name.length() + 1))
                .findFirst()
                .orElse(null);
    }
}
