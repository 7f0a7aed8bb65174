package io.gantry.control.console;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.console.ConsoleSessions.Secret;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.operator.OperatorRefused;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Signs in and out, and describes the session. */
public record SessionCalls(ConsoleAuthentication authentication, Authorizer authorizer, OperatorApi.Observer audit) {
    /**
     * What the shell shows.
     *
     * @param regions those of the account that have resources
     * @param nodes the origins that accept the session
     */
    record Description(
            String principal,
            String account,
            String region,
            List<String> regions,
            List<String> nodes,
            boolean signedIn) {}

    HttpReply signIn(HttpRequest request, JsonNode body) {
        authentication.validateOrigin(request);
        if (!authentication.required()) {
            throw OperatorRefused.invalid("This installation needs no sign-in (auth: none).");
        }
        ConsoleSessions sessions = authentication.sessions();
        String token = text(body, "sessionToken");
        Secret secret = body.has("link")
                ? sessions.redeem(text(body, "link"))
                : sessions.signIn(
                        text(body, "accessKeyId"), text(body, "secretAccessKey"), token.isEmpty() ? null : token);
        record("console-sign-in", request, sessions.authenticate(secret, authentication.homeRegion()));
        return Replies.json(Map.of("csrfToken", secret.csrfToken())).with(SessionCookie.set(request, secret, null));
    }

    HttpReply signOut(HttpRequest request, Identity caller) {
        Secret secret = ConsoleAuthentication.secret(request);
        if (secret == null) {
            return Replies.json(Map.of());
        }
        authentication.sessions().signOut(secret);
        record("console-sign-out", request, caller);
        return Replies.json(Map.of()).with(SessionCookie.clear(request, secret));
    }

    HttpReply describe(HttpRequest request, Identity caller) {
        State root = authentication.replica().state();
        String account = Callers.namespace(root, caller).account();
        var regions = new TreeSet<>(List.of(authentication.homeRegion(), caller.region()));
        root.everywhere()
                .map(State::realm)
                .filter(Objects::nonNull)
                .filter(realm -> realm.account().equals(account))
                .forEach(realm -> regions.add(realm.region()));
        Origins origins = authentication.origins();
        HttpReply reply = Replies.json(new Description(
                authorizer.principal(root, caller).arn(),
                account,
                caller.region(),
                List.copyOf(regions),
                origins.nodes(request),
                authentication.required()));

        // A second cookie: browsers reject one for a public suffix, and the host's own must remain.
        Secret secret = ConsoleAuthentication.secret(request);
        String domain = origins.cookieDomain(request);
        return secret == null || domain == null ? reply : reply.with(SessionCookie.set(request, secret, domain));
    }

    /** Neither body is recorded: both contain secrets. */
    private void record(String name, HttpRequest request, @Nullable Identity caller) {
        audit.answered(
                name,
                new HttpRequest("POST", request.path(), null, request.headers(), new byte[0], request.remote()),
                caller,
                Replies.json(Map.of()));
    }

    private static String text(JsonNode body, String member) {
        return body.path(member).asString("").strip();
    }
}
