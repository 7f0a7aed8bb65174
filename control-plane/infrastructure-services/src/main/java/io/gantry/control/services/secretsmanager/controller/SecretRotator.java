package io.gantry.control.services.secretsmanager.controller;

import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.secretsmanager.core.Rotation;
import io.gantry.control.services.secretsmanager.core.SecretsState;
import io.gantry.control.services.secretsmanager.core.StoredSecret;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the four steps of each rotation that is due. After a failure or a leader change they begin again, with the same
 * version.
 */
public final class SecretRotator implements RegionLoop.Step {
    private static final Logger log = LoggerFactory.getLogger(SecretRotator.class);
    private static final List<String> STEPS = List.of("createSecret", "setSecret", "testSecret", "finishSecret");
    private static final long RETRY_MILLIS = Duration.ofMinutes(5).toMillis();
    private static final int MAX_RUNNING = 8;

    private final Set<String> running = new HashSet<>();

    private SecretRotator() {}

    public static Controller controller(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(2),
                        state -> state.get(Rotation.TYPE.table()).size() > 0,
                        false,
                        SecretRotator::new));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        NodeContext node = scope.node();
        Rotation.TYPE.list(scope.state(), "").forEach(row -> {
            Resource<StoredSecret> secret =
                    SecretsState.SECRETS.find(scope.state(), row.model().secret());
            long due = row.model().dueAtMillis();
            if (secret == null || !secret.model().arn().equals(row.id())) {
                var _ = scope.commands().submit(Rotation.TYPE.deletion(row.id()));
            } else if (due != 0
                    && due <= node.clock().nowMillis()
                    && secret.model().deletion() == null
                    && running.size() < MAX_RUNNING
                    && running.add(row.id())) {
                var _ = advance(scope, row)
                        .thenCompose(
                                next -> scope.commands().submit(new ResourceCommands.PutResource(row.withModel(next))))
                        .thenCompose(committed -> node.replica().await(committed.index()))
                        .whenComplete((_, _) -> node.loops().leader().run(() -> running.remove(row.id())));
            }
        });
        return CompletableFuture.completedFuture(scope);
    }

    private static CompletableFuture<Rotation> advance(RegionLoop.Scope scope, Resource<Rotation> row) {
        NodeContext node = scope.node();
        Rotation rotation = row.model();
        String version = rotation.pendingVersion();
        if (version == null) {
            return CompletableFuture.completedFuture(
                    rotation.due(rotation.dueAtMillis(), node.ids().uuid().toString()));
        }
        CompletableFuture<?> steps = CompletableFuture.completedFuture(row);
        for (String step : STEPS) {
            String event = JsonMapper.shared()
                    .createObjectNode()
                    .put("Step", step)
                    .put("SecretId", row.id())
                    .put("ClientRequestToken", version)
                    .put("RotationToken", version)
                    .toString();
            steps = steps.thenRun(() -> ErrorType.VALIDATION.unless(
                            row.equals(Rotation.TYPE.find(node.replica().state().in(scope.region()), row.id())),
                            "It was cancelled or changed."))
                    .thenCompose(_ -> invokeFunction(scope, row, version, event))
                    .thenAccept(result -> ErrorType.VALIDATION.unless(
                            ((InvokeResponse) result).functionError() == null, "The function failed in " + step + '.'));
        }
        return steps.thenCompose(_ -> node.replica().catchUp())
                .thenRun(() -> requireCurrent(scope, node, rotation, version))
                .handle((_, failure) -> {
                    if (failure == null) {
                        return rotation.completed(node.clock().nowMillis());
                    }
                    logFailure(row, failure);
                    return rotation.due(node.clock().nowMillis() + RETRY_MILLIS, version);
                });
    }

    private static CompletionStage<SdkPojo> invokeFunction(
            RegionLoop.Scope scope, Resource<Rotation> row, String version, String event) {
        return scope.node()
                .calls()
                .callAs(
                        Rotation.principal(scope.region(), row.id()),
                        scope.region().region(),
                        Destinations.invocation(row.model().functionArn(), event),
                        version);
    }

    private static void requireCurrent(RegionLoop.Scope scope, NodeContext node, Rotation rotation, String version) {
        var secret = SecretsState.SECRETS.find(node.replica().state().in(scope.region()), rotation.secret());
        ErrorType.VALIDATION.unless(
                secret != null && version.equals(secret.model().stages().get(StoredSecret.CURRENT)),
                "The function has not made the new version AWSCURRENT.");
    }

    private static void logFailure(Resource<Rotation> row, Throwable failure) {
        log.atWarn()
                .addKeyValue("secret", row.id())
                .addKeyValue("cause", NodeCalls.error(failure).awsErrorDetails().errorMessage())
                .log("a rotation failed");
    }
}
