package io.gantry.worker.endpoints;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.endpoints.LocalTasks.Caller;
import io.gantry.worker.endpoints.http.Reply;
import io.gantry.worker.endpoints.http.Request;
import io.gantry.worker.session.AccessKey;
import io.gantry.worker.session.EcsCalls;
import io.gantry.worker.session.EcsCalls.Answer;
import io.gantry.worker.session.KeySigner;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Lets a task get and update its scale-in protection, with the credentials of its role. */
final class TaskProtection {
    static final String PATH = "task-protection/v1/state";
    private static final Duration LIMIT = Duration.ofSeconds(4);
    private static final String ENABLED = "ProtectionEnabled";
    private static final String MINUTES = "ExpiresInMinutes";
    private static final Set<String> MEMBERS = Set.of(ENABLED, MINUTES);

    private final LocalTasks tasks;
    private final CredentialStore credentials;
    private final EcsCalls calls;
    private final String cluster;
    private final String region;

    TaskProtection(LocalTasks tasks, CredentialStore credentials, EcsCalls calls, String cluster, String region) {
        this.tasks = tasks;
        this.credentials = credentials;
        this.calls = calls;
        this.cluster = cluster;
        this.region = region;
    }

    /** Answers GET and PUT. Blocks. */
    Reply answer(Request request) {
        boolean update = request.method().equals("PUT");
        ObjectNode change = update ? parseUpdate(request.body()) : null;
        if (update && change == null) {
            return error(
                    400, null, "InvalidParameterException", "UpdateTaskProtection: failed to decode request", null);
        }
        Caller caller = tasks.caller(request.segment(1));
        if (caller == null) {
            return error(404, null, "ResourceNotFoundException", "Failed to find a task for the request", null)
                    .withUnknownId();
        }
        String arn = caller.task().arn();
        if (change != null && change.path(ENABLED).isMissingNode()) {
            return error(
                    400,
                    arn,
                    "InvalidParameterException",
                    "Invalid request: does not contain 'ProtectionEnabled' field",
                    null);
        }
        AccessKey key = key(caller.task());
        if (key == null) {
            return error(
                    403,
                    arn,
                    "AccessDeniedException",
                    "Invalid Request: no task IAM role credentials available for task",
                    null);
        }
        return toReply(
                arn,
                calls.call(
                        update ? "UpdateTaskProtection" : "GetTaskProtection",
                        ecsRequest(arn, change),
                        new KeySigner(() -> key, region),
                        LIMIT));
    }

    /** Parses the body of an update; null if it is invalid. Null members count as absent. */
    private static @Nullable ObjectNode parseUpdate(String body) {
        JsonNode node;
        try {
            node = AcsJson.mapper().readTree(body);
        } catch (JacksonException notJson) {
            return null;
        }
        if (!(node instanceof ObjectNode change)) {
            return null;
        }
        if (!MEMBERS.containsAll(change.propertyNames())) {
            return null;
        }
        MEMBERS.forEach(member -> {
            if (change.path(member).isNull()) {
                change.remove(member);
            }
        });
        JsonNode enabled = change.path(ENABLED);
        JsonNode minutes = change.path(MINUTES);
        boolean good = (enabled.isMissingNode() || enabled.isBoolean())
                && (minutes.isMissingNode() || (minutes.isIntegralNumber() && minutes.canConvertToInt()));
        return good ? change : null;
    }

    private @Nullable AccessKey key(LocalTask task) {
        RoleCredentials expected = task.spec().roleCredentials();
        RoleCredentials found = expected == null ? null : credentials.get(expected.credentialsId(), tasks::isHere);
        return found == null || found.accessKeyId() == null || found.secretAccessKey() == null
                ? null
                : new AccessKey(found.accessKeyId(), found.secretAccessKey(), found.sessionToken());
    }

    private ObjectNode ecsRequest(String arn, @Nullable ObjectNode change) {
        ObjectNode input = AcsJson.mapper().createObjectNode().put("cluster", cluster);
        if (change != null) {
            input.put("protectionEnabled", change.path(ENABLED).asBoolean());
            if (change.has(MINUTES)) {
                input.put("expiresInMinutes", change.path(MINUTES).asInt());
            }
        }
        input.putArray("tasks").add(arn);
        return input;
    }

    private static Reply toReply(String arn, Answer answer) {
        return switch (answer) {
            case Answer.Done(JsonNode body) -> done(arn, body);
            case Answer.Refused(int status, var code, var message, var requestId) ->
                error(status, arn, code, message, requestId);
            case Answer.Unreachable(var why) -> error(500, arn, "ServerException", why, null);
            case Answer.TimedOut() ->
                error(504, arn, "RequestCanceled", "Timed out calling ECS Task Protection API", null);
        };
    }

    private static Reply done(String arn, JsonNode body) {
        JsonNode failures = body.path("failures");
        JsonNode tasks = body.path("protectedTasks");
        ObjectNode node = AcsJson.mapper().createObjectNode();
        if (failures.size() == 1) {
            JsonNode failure = failures.path(0);
            ObjectNode told = node.putObject("failure");
            told.put("Arn", text(failure.path("arn")));
            told.put("Detail", text(failure.path("detail")));
            told.put("Reason", text(failure.path("reason")));
            return Reply.json(200, node);
        }
        if (!failures.isEmpty() || tasks.size() != 1) {
            return error(500, arn, "ServerException", "Unexpected error occurred", null);
        }
        JsonNode task = tasks.path(0);
        ObjectNode told = node.putObject("protection");
        told.put("ExpirationDate", time(task.path("expirationDate")));
        told.put("ProtectionEnabled", task.path("protectionEnabled").asBoolean());
        told.put("TaskArn", task.path("taskArn").asString(arn));
        return Reply.json(200, node);
    }

    private static @Nullable String text(JsonNode node) {
        return node.isString() ? node.asString() : null;
    }

    /** RFC 3339 of seconds since the epoch; null for none. */
    private static @Nullable String time(JsonNode seconds) {
        return seconds.isNumber()
                ? Instant.ofEpochMilli(seconds.decimalValue().movePointRight(3).longValue())
                        .toString()
                : null;
    }

    private static Reply error(
            int status, @Nullable String arn, String code, String message, @Nullable String requestId) {
        ObjectNode node = AcsJson.mapper().createObjectNode();
        if (requestId != null) {
            node.put("requestID", requestId);
        }
        ObjectNode error = node.putObject("error");
        if (arn != null) {
            error.put("Arn", arn);
        }
        error.put("Code", code).put("Message", message);
        return Reply.json(status, node);
    }
}
