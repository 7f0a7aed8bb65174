package io.gantry.control.console;

import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.http.HttpServer;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.operator.OperatorApi.Download;
import io.gantry.control.operator.OperatorRefused;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import tools.jackson.databind.JsonNode;

/** Routes the requests below {@code /console}. */
public record Console(
        ConsoleFiles files, SessionCalls sessions, StateVersions versions, Dispatcher dispatcher, OperatorApi operators)
        implements HttpServer.Site {
    private static final String ROOT = "/console/";
    private static final String API = ROOT + "api/";
    private static final int MAX_OWN_BODY_BYTES = 16 << 10;
    private static final Pattern AWS = Pattern.compile("aws/([a-z0-9-]{1,64})/([A-Za-z0-9]{1,100})");

    /** A session cannot fetch keys or snapshots, change members, or create further links. */
    private static final Set<String> OPERATOR_CALLS = Stream.of(
                    "why",
                    "plan",
                    "drain",
                    "drain-status",
                    "interrupt",
                    "audit",
                    "events",
                    "members",
                    "status",
                    "summary",
                    "findings",
                    "waivers",
                    "faults")
            .map(name -> "gantry/" + name)
            .collect(Collectors.toUnmodifiableSet());

    @Override
    public boolean serves(HttpRequest request) {
        String path = request.path();
        return path.startsWith(ROOT) || path.equals("/console") || isBrowserAtRoot(request);
    }

    private static boolean isBrowserAtRoot(HttpRequest request) {
        return request.method().equals("GET")
                && request.path().equals("/")
                && request.query() == null
                && request.header("authorization") == null
                && String.valueOf(request.header("accept")).contains("text/html");
    }

    @Override
    public Download answer(HttpRequest request) {
        Download answer = request.path().startsWith(API) ? api(request) : whole(file(request));
        return answer.reply().isNone()
                ? answer
                : new Download(answer.reply().with(Map.of("x-content-type-options", "nosniff")), answer.content());
    }

    private HttpReply file(HttpRequest request) {
        if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
            return Replies.text(405, "Use GET.\n").with(Map.of("allow", "GET, HEAD"));
        }
        return request.path().startsWith(ROOT)
                ? files.get(request, request.path().substring(ROOT.length()))
                : Replies.text(302, "").with(Map.of("location", ROOT));
    }

    private Download api(HttpRequest request) {
        Download answer = switch (request.method()) {
            case "POST" -> post(request);
            case "OPTIONS" -> whole(Replies.text(200, ""));
            default -> whole(Replies.text(405, "Use POST.\n").with(Map.of("allow", "POST")));
        };
        HttpReply reply = answer.reply();
        if (reply.isNone()) {
            return answer;
        }
        reply = reply.with(Map.of("cache-control", "no-store")).with(cors(request));
        return new Download(Replies.acceptsGzip(request) ? Replies.gzip(reply) : reply, answer.content());
    }

    /** Lets the page of a node that has died continue with this one. */
    private Map<String, String> cors(HttpRequest request) {
        String origin = request.header("origin");
        return origin == null || !sessions.authentication().origins().allows(request)
                ? Map.of()
                : Map.of(
                        "access-control-allow-origin",
                        origin,
                        "access-control-allow-credentials",
                        "true",
                        "access-control-allow-headers",
                        allowedHeaders(),
                        "access-control-max-age",
                        "600");
    }

    private static String allowedHeaders() {
        return String.join(
                ", ",
                "content-type",
                "amz-sdk-invocation-id",
                ConsoleAuthentication.TOKEN,
                ConsoleAuthentication.REGION);
    }

    private Download post(HttpRequest request) {
        try {
            return route(request, request.path().substring(API.length()));
        } catch (OperatorRefused rejected) {
            return whole(OperatorApi.refusal(rejected));
        } catch (WireException rejected) {
            String message = String.valueOf(rejected.getMessage());
            return whole(
                    rejected.kind() == WireException.Kind.UNKNOWN_CLIENT
                            ? OperatorApi.error(401, "NotSignedIn", message)
                            : OperatorApi.refusal(OperatorRefused.denied(message)));
        } catch (AwsServiceException noQuorum) {
            return whole(OperatorApi.refusal(OperatorRefused.unavailable(String.valueOf(noQuorum.getMessage()))));
        }
    }

    private Download route(HttpRequest request, String call) {
        if (call.equals("sign-in")) {
            return whole(sessions.signIn(request, body(request)));
        }
        Identity caller = sessions.authentication().authenticate(request);
        Matcher aws = AWS.matcher(call);
        if (aws.matches()) {
            return whole(dispatcher.dispatch(request, caller, aws.group(1), aws.group(2)));
        }
        if (OPERATOR_CALLS.contains(call)) {
            return operate(request, caller, call);
        }
        return whole(
                switch (call) {
                    case "session" -> sessions.describe(request, caller);
                    case "sign-out" -> sessions.signOut(request, caller);
                    case "changes" ->
                        Replies.json(Map.of(
                                "version",
                                versions.awaitOther(
                                        caller, body(request).path("version").asString(""))));
                    default -> OperatorApi.error(404, "UnknownOperationException", "The console has no such call.");
                });
    }

    private Download operate(HttpRequest request, Identity caller, String call) {
        var direct = new HttpRequest(
                "POST", '/' + call, null, request.headers(), request.body(), request.remote(), request.secure());
        OperatorApi api = operators.authenticatedBy(
                Callers.ofHome(_ -> caller, sessions.authentication().replica()));
        return api.isDownload(direct) ? api.open(direct) : whole(api.reply(direct));
    }

    private static JsonNode body(HttpRequest request) {
        if (request.body().length > MAX_OWN_BODY_BYTES) {
            throw OperatorRefused.invalid("The body is larger than " + MAX_OWN_BODY_BYTES + " bytes.");
        }
        return OperatorApi.body(request);
    }

    private static Download whole(HttpReply reply) {
        return new Download(reply, null);
    }
}
