package io.gantry.control.aws.audit;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.SecretMask;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.Redaction;
import io.gantry.control.aws.audit.Audited.Problem;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.operator.OperatorDownload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Chooses which calls are worth a record, and hands them to the one who writes it. */
public final class AuditLog implements AutoCloseable {
    private static final int MAX_DEFERRED_BYTES = 2 << 10;

    /** CloudTrail also omits parameters above 100 KB. */
    private static final int MAX_CONTENT_BYTES = 100 << 10;

    /** Operators' calls that change nothing. */
    private static final Set<String> LOOKING = Set.of(
            "members",
            "status",
            "summary",
            "headroom",
            "redundancy",
            "node-headroom",
            "findings",
            "own-findings",
            "drain-status",
            "own-drain-status",
            "node-findings",
            "dns-records",
            "why",
            "advise",
            "plan",
            "faults",
            "list-keys",
            "list-join-tokens",
            "events",
            "event-copies",
            "blob",
            "blob-copy",
            "blob-list",
            "sync-data",
            "members-sync",
            "log-queries",
            "audit");

    private final Clock clock;
    private final ApiCatalog catalog;
    private final AuditFiles files;
    private final AuditWriter writer;

    /**
     * Begins to write.
     *
     * @param directory of its own
     * @param retention how long files are kept after their day
     */
    public AuditLog(
            Path directory,
            Duration retention,
            Function<Identity, @Nullable InstallationIdentity> realms,
            Clock clock,
            ApiCatalog catalog) {
        this.catalog = catalog;
        this.clock = clock;
        this.files = new AuditFiles(directory, retention);
        this.writer = new AuditWriter(files, realms, clock);
    }

    /** Sends what was written. */
    public OperatorDownload download(NodeContext node) {
        return new AuditDownload(files, new StoredRecords(node), clock);
    }

    /** A call of AWS's APIs. Those whose sender nobody knows leave no record, as with CloudTrail. */
    public void answered(Dispatcher.Answered call) {
        String name = call.operation();
        Identity identity = call.identity();
        Dispatcher.Problem failure = call.failure();
        if (identity == null
                || call.service().isEmpty()
                || (failure != null && call.service().equals("s3") && identity.equals(Identity.ANONYMOUS))
                || !isAudited(call)) {
            return;
        }
        HttpRequest request = call.request();
        SdkPojo input = call.input();
        boolean readOnly = readsSecret(call);
        SdkPojo output = readOnly ? null : call.output();
        SecretMask mask = SecretMask.current();
        writer.write(new Audited(
                clock.nowMillis(),
                call.service() + ".amazonaws.com",
                "AwsApiCall",
                name,
                identity,
                request.remote(),
                request.header("user-agent"),
                call.id(),
                retained(request, input, mask),
                retained(request, output, mask),
                failure == null ? null : new Problem(failure.code(), message(failure, input, mask)),
                readOnly));
    }

    /** The message of an error, without the secrets that it quotes. */
    private @Nullable String message(Dispatcher.Problem failure, @Nullable SdkPojo input, SecretMask mask) {
        String message = failure.message();
        if (message == null) {
            return null;
        }
        // A parser's message may quote any part of the request.
        if (failure.code().matches("SerializationException|MalformedInput|MalformedXML")) {
            return Redaction.HIDDEN;
        }
        return SecretMask.ofError(
                        failure.code(),
                        () -> input == null ? List.of() : catalog.redaction().secretsOf(input))
                .apply(mask.apply(message));
    }

    private boolean isAudited(Dispatcher.Answered call) {
        Operation<?> declared = catalog.find(call.service(), call.operation());
        return declared == null
                || switch (declared.level()) {
                    case WRITE -> true;
                    case REPORT -> call.failure() != null;
                    case READ, RESTRICTED_READ -> declared.readsSecret(call.input());
                    case DATA_WRITE -> false;
                };
    }

    private boolean readsSecret(Dispatcher.Answered call) {
        Operation<?> declared = catalog.find(call.service(), call.operation());
        return declared != null && declared.readsSecret(call.input());
    }

    /** A call of an operator. */
    public void answered(String call, HttpRequest request, @Nullable Identity identity, HttpReply reply) {
        if (identity == null || call.isEmpty() || LOOKING.contains(call)) {
            return;
        }
        boolean failed = reply.status() != 200;
        writer.write(new Audited(
                clock.nowMillis(),
                "gantry",
                "GantryOperatorCall",
                call,
                identity,
                request.remote(),
                request.header("user-agent"),
                null,
                retained(request, () -> json(request.body())),
                () -> failed ? null : json(reply.body()),
                failed ? problem(reply) : null,
                false));
    }

    /** A decoded request can be many times its size, so a larger one waits as text or not at all. */
    private static Supplier<@Nullable JsonNode> retained(HttpRequest request, Supplier<@Nullable JsonNode> content) {
        int length = request.body().length;
        if (length <= MAX_DEFERRED_BYTES && request.header("content-encoding") == null) {
            return content;
        }
        JsonNode json = length > MAX_CONTENT_BYTES ? null : content.get();
        byte[] text = json == null ? new byte[0] : JsonMapper.shared().writeValueAsBytes(json);
        return text.length > MAX_CONTENT_BYTES ? () -> null : () -> json(text);
    }

    /** A mask can be large, so it does not wait with the record. */
    private Supplier<@Nullable JsonNode> retained(HttpRequest request, @Nullable SdkPojo model, SecretMask mask) {
        if (model == null) {
            return () -> null;
        }
        if (mask.isEmpty()) {
            return retained(request, () -> catalog.redaction().of(model));
        }
        JsonNode masked = catalog.redaction().of(model, mask);
        return () -> masked;
    }

    private static Problem problem(HttpReply reply) {
        JsonNode error = json(reply.body());
        return error == null
                ? new Problem("HTTP " + reply.status(), null)
                : new Problem(
                        error.path("__type").asString(""), error.path("message").asString(""));
    }

    private static @Nullable JsonNode json(byte[] text) {
        try {
            return text.length == 0 ? null : JsonMapper.shared().readTree(text);
        } catch (JacksonException malformed) {
            return null;
        }
    }

    @Override
    public void close() {
        writer.close();
    }
}
