package io.gantry.control.services.lambda.controller;

import static io.gantry.control.services.lambda.core.LambdaState.EVENTS;
import static io.gantry.control.services.lambda.core.LambdaState.FUNCTIONS;

import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.FunctionRow;
import io.gantry.control.services.lambda.core.LambdaState;
import io.gantry.control.services.lambda.core.LambdaState.StoredEvent;
import io.gantry.control.services.lambda.runtime.FunctionAccess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.FunctionConfiguration;
import software.amazon.awssdk.services.lambda.model.FunctionEventInvokeConfig;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;

/** Invokes functions for their stored events, at least once. */
public final class EventLoop implements RegionLoop.Step {
    private static final Logger log = LoggerFactory.getLogger(EventLoop.class);
    private static final int MAX_RUNNING = 64;
    private static final long RETRY_MILLIS = 60_000;
    private static final FunctionEventInvokeConfig DEFAULTS = FunctionEventInvokeConfig.builder()
            .maximumRetryAttempts(2)
            .maximumEventAgeInSeconds(21_600)
            .build();

    /** The function of each event in progress. */
    private final Map<String, String> running = new HashMap<>();

    private EventLoop() {}

    public static Controller controller(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofMillis(250),
                        state -> state.get(EVENTS.table()).size() > 0,
                        true,
                        EventLoop::new));
    }

    @Override
    public CompletableFuture<?> run(Scope scope) {
        long now = scope.node().clock().nowMillis();
        EVENTS.list(scope.state(), "")
                .filter(row -> row.model().dueAtMillis() <= now && !running.containsKey(row.id()))
                .collect(Collectors.groupingBy(
                        row -> row.id().substring(0, row.id().indexOf(':')), TreeMap::new, Collectors.toList()))
                .forEach((name, due) -> {
                    Resource<FunctionRow> function = FUNCTIONS.find(scope.state(), name);
                    int limit = Math.clamp(
                            function == null ? MAX_RUNNING : function.model().concurrency(), 1, MAX_RUNNING / 2);
                    int own = Collections.frequency(running.values(), name);
                    due.stream()
                            .sorted(Comparator.comparingLong(row -> row.model().dueAtMillis()))
                            .limit(Math.max(own == 0 ? 1 : 0, Math.min(limit - own, MAX_RUNNING - running.size())))
                            .forEach(row -> start(scope, name, function, row));
                });
        return CompletableFuture.completedFuture(scope);
    }

    private void start(Scope scope, String name, @Nullable Resource<FunctionRow> function, Resource<StoredEvent> row) {
        NodeContext node = scope.node();
        running.put(row.id(), name);
        var _ = CompletableFuture.supplyAsync(
                        () -> attempt(scope, row, function), node.storage().executor())
                .thenCompose(scope.commands()::submit)
                .thenCompose(committed -> node.replica().await(committed.index()))
                .whenComplete((_, _) -> node.loops().leader().run(() -> running.remove(row.id())));
    }

    private static Command attempt(Scope scope, Resource<StoredEvent> row, @Nullable Resource<FunctionRow> function) {
        StoredEvent event = row.model();
        var name = FunctionName.parse(event.invokedArn());
        FunctionRevision revision = LambdaState.resolve(scope.state(), name, 1);
        if (function == null
                || revision == null
                || (function.createdAtMillis() > row.createdAtMillis() && !function.isPostdated(scope.state()))) {
            return EVENTS.deletion(row.id());
        }
        var config = ModelCopy.into(
                        DEFAULTS.toBuilder(), function.model().invokeConfigs().getOrDefault(name.orLatest(), DEFAULTS))
                .build();
        long age = scope.node().clock().nowMillis() - row.createdAtMillis();
        boolean expired = age > 1_000L * config.maximumEventAgeInSeconds();
        String id = row.id().substring(name.name().length() + 1);
        LambdaState.Result kept = event.result();
        try {
            String payload = new String(read(scope, event.payload()).asByteArrayUnsafe(), StandardCharsets.UTF_8);
            InvokeResponse result = kept != null
                    ? InvokeResponse.builder()
                            .executedVersion(kept.version())
                            .functionError(kept.error())
                            .payload(read(scope, kept.payload()))
                            .build()
                    : expired ? null : invoke(scope, event, id, payload);
            if (result != null && result.functionError() != null && event.failures() < config.maximumRetryAttempts()) {
                return retry(scope, row, event.failures() + 1, RETRY_MILLIS << event.failures(), null);
            }
            if (new EventOutcome(id, event, payload, result)
                    .deliveries(config, revision.config(), scope.node().clock().now()).stream()
                            .allMatch(request -> deliver(scope, revision.config(), request, id))) {
                return EVENTS.deletion(row.id());
            }
            if (kept == null && result != null) {
                kept = new LambdaState.Result(
                        result.executedVersion(),
                        result.functionError(),
                        scope.node().contents().write(result.payload().asInputStream()));
            }
        } catch (IOException | AwsServiceException failure) {
            log.atDebug().setCause(failure).addKeyValue("function", name).log("an event waits");
        }
        return postpone(scope, row, age, kept);
    }

    private static InvokeResponse invoke(Scope scope, StoredEvent event, String id, String payload) {
        return scope.node()
                .calls()
                .callBlocking(
                        FunctionAccess.service(scope.region()),
                        Destinations.invocation(event.invokedArn(), payload),
                        InvokeResponse.class,
                        id);
    }

    private static SdkBytes read(Scope scope, Content content) throws IOException {
        var bytes = new ByteArrayOutputStream();
        scope.node().contents().read(content, 0, content.size(), bytes);
        return SdkBytes.fromByteArrayUnsafe(bytes.toByteArray());
    }

    private static Command postpone(
            Scope scope, Resource<StoredEvent> row, long ageMillis, LambdaState.@Nullable Result result) {
        if (ageMillis > 2_000L * DEFAULTS.maximumEventAgeInSeconds()) {
            log.atWarn().addKeyValue("event", row.id()).log("an event was dropped");
            return EVENTS.deletion(row.id());
        }
        return retry(scope, row, row.model().failures(), Math.clamp(ageMillis / 2, 1_000, 5 * RETRY_MILLIS), result);
    }

    private static Command retry(
            Scope scope,
            Resource<StoredEvent> row,
            int failures,
            long delayMillis,
            LambdaState.@Nullable Result result) {
        return new ResourceCommands.PutResource(row.withModel(new StoredEvent(
                row.model().invokedArn(),
                row.model().payload(),
                failures,
                scope.node().clock().nowMillis() + delayMillis,
                result)));
    }

    /** False if the destination is unavailable. */
    private static boolean deliver(Scope scope, FunctionConfiguration function, SdkPojo request, String id) {
        try {
            scope.node()
                    .calls()
                    .callBlocking(
                            FunctionAccess.role(scope.node(), scope.region(), function), request, SdkPojo.class, null);
        } catch (AwsServiceException error) {
            if (NodeCalls.isRetryable(error)) {
                return false;
            }
            log.atWarn()
                    .addKeyValue("function", function.functionArn())
                    .addKeyValue("request", id)
                    .addKeyValue("cause", error.awsErrorDetails().errorCode())
                    .log("a destination rejected an event");
        }
        return true;
    }
}
