package io.gantry.control.operator;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.kernel.log.LogUnavailable;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.ecs.model.ServerException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Answers operators' calls. */
public final class OperatorApi {
    private static final Logger log = LoggerFactory.getLogger(OperatorApi.class);
    private static final String PREFIX = "/gantry/";

    /** Where readers of Server-Sent Events, who can only GET, find the download of that name. */
    private static final String EVENTS = "/events";

    private static final JsonMapper JSON = new JsonMapper();

    private final Authentication authentication;
    private final Map<String, OperatorCall> calls;
    private final Map<String, OperatorDownload> downloads;
    private final Observer observer;
    private final Access authorization;

    /** Authorizes calls. */
    @FunctionalInterface
    public interface Access {
        /** Throws a {@link WireException} unless a caller may make the named call. */
        void require(Caller caller, String call, Supplier<JsonNode> request);
    }

    /** Learns of every call that was answered. */
    @FunctionalInterface
    public interface Observer {
        /**
         * An answer is ready to be sent.
         *
         * @param call its name
         * @param identity null if nobody knows who asked
         */
        void answered(String call, HttpRequest request, @Nullable Identity identity, HttpReply reply);
    }

    /**
     * With the calls that are served.
     *
     * @param calls by name, such as {@code transfer-leadership}
     */
    public OperatorApi(Authentication authentication, Map<String, OperatorCall> calls) {
        this(authentication, calls, Map.of());
    }

    /** The same with things to fetch. */
    public OperatorApi(
            Authentication authentication, Map<String, OperatorCall> calls, Map<String, OperatorDownload> downloads) {
        this(authentication, calls, downloads, (_, _, _, _) -> {}, (_, _, _) -> {});
    }

    /**
     * With the calls that are served, what can be fetched, and who learns of it.
     *
     * @param calls by name, such as {@code transfer-leadership}
     * @param downloads by name, such as {@code snapshot}
     */
    public OperatorApi(
            Authentication authentication,
            Map<String, OperatorCall> calls,
            Map<String, OperatorDownload> downloads,
            Observer observer,
            Access authorization) {
        this.authorization = authorization;
        this.authentication = authentication;
        this.observer = observer;
        this.calls = Map.copyOf(calls);
        this.downloads = Map.copyOf(downloads);
    }

    /** The same calls for callers who authenticate in another way. */
    public OperatorApi authenticatedBy(Authentication other) {
        return new OperatorApi(other, calls, downloads, observer, authorization);
    }

    /** Whether this is where requests for {@code path} belong. */
    public static boolean serves(String path) {
        return path.startsWith(PREFIX) || path.equals(EVENTS);
    }

    /** The answer to a POST; always one, whatever goes wrong. */
    public HttpReply reply(HttpRequest request) {
        return answer(request, caller -> {
            OperatorCall call = calls.get(name(request));
            if (call == null) {
                throw OperatorRefused.invalid("There is no call " + request.path() + '.');
            }
            return json(200, call.answer(body(request), caller));
        });
    }

    /** Whether the answer to a request is fetched with {@link #open} instead. */
    public boolean isDownload(HttpRequest request) {
        return downloads.containsKey(name(request));
    }

    /**
     * What was asked for, or why it is not to be had.
     *
     * @param reply of status 200 and without body if there is content
     */
    public record Download(HttpReply reply, OperatorDownload.@Nullable Content content) {}

    /** The beginning of the answer to a POST for something to fetch. */
    public Download open(HttpRequest request) {
        var opened = new AtomicReference<OperatorDownload.Content>();
        HttpReply reply = answer(request, caller -> {
            OperatorDownload download = Check.present(downloads.get(name(request)), request.path());
            opened.set(download.open(body(request), caller));
            return new HttpReply(200, download.contentType(), Map.of(), new byte[0]);
        });
        return new Download(reply, opened.get());
    }

    private static String name(HttpRequest request) {
        String path = request.path();
        return path.startsWith(PREFIX)
                ? path.substring(PREFIX.length())
                : path.equals(EVENTS) ? EVENTS.substring(1) : "";
    }

    private HttpReply answer(HttpRequest request, Function<Identity, HttpReply> whenAllowed) {
        var asker = new AtomicReference<Identity>();
        HttpReply reply = answer(request, asker, whenAllowed);
        observe(request, asker.get(), reply);
        return reply;
    }

    private void observe(HttpRequest request, @Nullable Identity caller, HttpReply reply) {
        String name = name(request);
        if (!(calls.get(name) instanceof SensitiveCall call)) {
            observer.answered(name, request, caller, reply);
            return;
        }
        byte[] body = caller == null ? new byte[0] : call.redact(request.body());
        observer.answered(
                name,
                new HttpRequest("POST", request.path(), request.query(), request::header, body, request.remote()),
                caller,
                reply.status() == 200
                        ? new HttpReply(200, "application/json", Map.of(), call.redact(reply.body()))
                        : reply);
    }

    private HttpReply answer(
            HttpRequest request, AtomicReference<Identity> asker, Function<Identity, HttpReply> whenAllowed) {
        try {
            OperatorCall call = calls.get(name(request));
            if (call != null && !call.needsSignature()) {
                HttpReply reply = whenAllowed.apply(Identity.ANONYMOUS);
                // As with signatures, only callers who have authenticated are audited.
                asker.set(Identity.JOIN_TOKEN);
                return reply;
            }
            Identity identity = authentication.authenticate(request);
            asker.set(identity);
            authorization.require(Caller.of(identity, request), name(request), () -> body(request));
            return whenAllowed.apply(identity);
        } catch (OperatorRefused refused) {
            return refusal(refused);
        } catch (WireException unsigned) {
            return refusal(OperatorRefused.denied(String.valueOf(unsigned.getMessage())));
        } catch (LogUnavailable unavailable) {
            return refusal(OperatorRefused.unavailable(unavailable.sentence()));
        } catch (ServerException unavailable) {
            return refusal(OperatorRefused.unavailable(String.valueOf(unavailable.getMessage())));
        } catch (RuntimeException | Error failure) {
            log.atError().setCause(failure).addKeyValue("path", request.path()).log("call failed");
            return error(500, "ServerException", "An internal error occurred.");
        }
    }

    /** The parameters of a call; rejects what is not JSON. */
    public static JsonNode body(HttpRequest request) {
        if (request.path().equals(EVENTS)) {
            return parameters(request);
        }
        try {
            return request.body().length == 0 ? JSON.createObjectNode() : JSON.readTree(request.body());
        } catch (JacksonException malformed) {
            throw OperatorRefused.invalid("The body is not JSON.");
        }
    }

    /** What is asked for in the query, and by readers who were here before. */
    private static JsonNode parameters(HttpRequest request) {
        ObjectNode parameters = JSON.createObjectNode();
        String query = request.query();
        for (String each : query == null ? new String[0] : query.split("&", -1)) {
            int equals = each.indexOf('=');
            // What belongs to the signature is signed in the query by some.
            if (equals > 0 && !each.startsWith("X-Amz-")) {
                parameters.put(decoded(each.substring(0, equals)), decoded(each.substring(equals + 1)));
            }
        }
        String latest = request.header("last-event-id");
        if (latest != null && !latest.isEmpty()) {
            parameters.put("after", latest);
        }
        return parameters;
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            throw OperatorRefused.invalid("The query is malformed at " + text + '.');
        }
    }

    public static HttpReply refusal(OperatorRefused refused) {
        return error(refused.status(), refused.code(), String.valueOf(refused.getMessage()));
    }

    public static HttpReply error(int status, String code, String message) {
        return json(status, JSON.createObjectNode().put("__type", code).put("message", message));
    }

    private static HttpReply json(int status, JsonNode body) {
        return new HttpReply(status, "application/json", Map.of(), JSON.writeValueAsBytes(body));
    }
}
