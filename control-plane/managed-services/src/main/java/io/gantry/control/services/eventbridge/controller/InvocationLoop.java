package io.gantry.control.services.eventbridge.controller;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.SecretMask;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.EventBridgeState.DestinationRow;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.invoke.TargetEncryption;
import io.gantry.control.services.eventbridge.invoke.TargetInvoker;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Works off the queue of invocations of one account and region. A slow target delays no other. */
public final class InvocationLoop implements RegionLoop.Step {
    private static final int MAX_CALLS_PER_TARGET = 16;
    private static final int MAX_CALLS = 256;

    private final TargetInvoker invoker;

    /** The target of each invocation in progress. */
    private final Map<String, String> running = new HashMap<>();

    /** The calls of each API destination in the current second. */
    private final Map<String, Integer> started = new HashMap<>();

    private long second;

    private InvocationLoop(TargetInvoker invoker) {
        this.invoker = invoker;
    }

    public static Controller controller(NodeContext node, TargetInvoker invoker) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        state -> !InvocationQueue.isEmpty(state),
                        true,
                        () -> new InvocationLoop(invoker)));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        long now = scope.node().clock().nowMillis();
        if (now / 1_000 != second) {
            second = now / 1_000;
            started.clear();
        }
        var cipher = new FieldCipher(scope.node().keyring(), scope.state());
        for (String target : InvocationQueue.targets(scope.state()).toList()) {
            int free = Math.min(
                    MAX_CALLS - running.size(), MAX_CALLS_PER_TARGET - Collections.frequency(running.values(), target));
            InvocationQueue.due(scope.state(), target, now)
                    .filter(each -> !running.containsKey(each.id()))
                    .filter(each -> each.expiredAt(now) || isReadable(scope, cipher, each) || isRemoved(scope, each))
                    .limit(free)
                    .toList()
                    .stream()
                    .filter(each -> acquireRate(scope, each))
                    .forEach(each -> start(scope, each, now));
        }
        return CompletableFuture.completedFuture(scope);
    }

    /** An invocation whose key is missing stays due, uses no attempt and delays no other. */
    private static boolean isReadable(RegionLoop.Scope scope, FieldCipher cipher, Invocation invocation) {
        DestinationRow row =
                EventBridgeState.destination(scope.state(), invocation.target().arn());
        return cipher.canDecrypt(invocation.encrypted()) && (row == null || cipher.canDecrypt(row.encrypted()));
    }

    private boolean acquireRate(RegionLoop.Scope scope, Invocation invocation) {
        DestinationRow row =
                EventBridgeState.destination(scope.state(), invocation.target().arn());
        return row == null
                || started.merge(row.destination().name(), 1, Integer::sum)
                        <= row.destination().invocationRateLimitPerSecond();
    }

    private void start(RegionLoop.Scope scope, Invocation invocation, long now) {
        NodeContext node = scope.node();
        running.put(invocation.id(), invocation.targetKey());
        var _ = attempt(scope, invocation, now)
                .thenCompose(
                        retryAt -> scope.commands().submit(new InvocationQueue.EndAttempt(invocation.id(), retryAt)))
                .thenCompose(committed -> node.replica().await(committed.index()))
                .whenComplete((_, _) -> node.loops().leader().run(() -> running.remove(invocation.id())));
    }

    /** Completes with the time of the next attempt; 0 for none. */
    private CompletableFuture<Long> attempt(RegionLoop.Scope scope, Invocation invocation, long now) {
        NodeContext node = scope.node();
        var cipher = new FieldCipher(node.keyring(), scope.state());
        var metrics = new InvocationMetrics(node, scope.region());
        if (invocation.expiredAt(now)) {
            String cause = "the event is older than the retry policy allows";
            metrics.dropped(invocation, cause);
            return cipher.canDecrypt(invocation.encrypted())
                    ? giveUp(scope, new TargetEncryption(cipher).decrypt(invocation), "MaximumEventAgeInSeconds", cause)
                    : CompletableFuture.completedFuture(0L);
        }
        if (invocation.attempts() > 0 && isRemoved(scope, invocation)) {
            return CompletableFuture.completedFuture(0L);
        }
        Invocation plain;
        try {
            plain = new TargetEncryption(cipher).decrypt(invocation);
        } catch (AwsServiceException keyMissing) {
            if (!isRemoved(scope, invocation)) {
                return CompletableFuture.failedFuture(keyMissing);
            }
            metrics.dropped(invocation, "its target was removed, and its key is missing");
            return CompletableFuture.completedFuture(0L);
        }
        metrics.attempted(invocation);
        return invoker.invoke(scope, plain)
                .thenApply(_ -> {
                    metrics.succeeded(invocation);
                    return 0L;
                })
                .exceptionallyCompose(failure -> {
                    AwsServiceException error = NodeCalls.error(failure);
                    long retryAt = NodeCalls.isRetryable(error)
                            ? invocation
                                    .retryAt(
                                            node.clock().nowMillis(),
                                            node.random().nextDouble())
                                    .orElse(0)
                            : 0;
                    metrics.attemptFailed(invocation, reason(error, plain), retryAt != 0);
                    return retryAt == 0
                            ? giveUp(scope, plain, error.awsErrorDetails().errorCode(), reason(error, plain))
                            : CompletableFuture.completedFuture(retryAt);
                });
    }

    /** While its dead-letter queue is unavailable, an invocation is kept for up to two days. */
    private static CompletableFuture<Long> giveUp(RegionLoop.Scope scope, Invocation plain, String code, String cause) {
        return TargetInvoker.deadLetter(scope, plain, code, cause).handle((_, failure) -> {
            long now = scope.node().clock().nowMillis();
            return failure != null
                            && NodeCalls.isRetryable(NodeCalls.error(failure))
                            && now - plain.createdAtMillis() < 2_000L * Invocation.MAX_AGE_SECONDS
                    ? now + Duration.ofMinutes(1).toMillis()
                    : 0L;
        });
    }

    /** The error for the node's log, without what it quotes of the input. */
    private static String reason(AwsServiceException error, Invocation invocation) {
        String code = error.awsErrorDetails().errorCode();
        var mask = SecretMask.ofError(
                code, () -> List.of(invocation.payload(), TargetEncryption.secretsOf(invocation.target())));
        return code + ": " + mask.apply(String.valueOf(error.awsErrorDetails().errorMessage()));
    }

    private static boolean isRemoved(RegionLoop.Scope scope, Invocation invocation) {
        if (invocation.fromScheduler()) {
            return false;
        }
        Resource<RuleRow> rule =
                EventBridgeState.RULES.find(scope.state(), EventBridgeState.ruleId(invocation.sourceArn()));
        return rule == null
                || rule.model().targets().stream()
                        .noneMatch(each ->
                                each.target().id().equals(invocation.target().id()));
    }
}
