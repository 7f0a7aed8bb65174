package io.gantry.control.services.cloudformation.provider;

import io.gantry.common.stream.FunctionCalls;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.ProviderRequests;
import io.gantry.control.services.cloudformation.core.ProviderRequests.Row;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.resource.Providers;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.ecs.agent.telemetry.WorkerReports.Received;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.LambdaState;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.lambda.model.InvokeRequest;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import tools.jackson.databind.node.ObjectNode;

/**
 * Posts the requests of custom resources. Each attempt is recorded first, so a new leader repeats only a request that
 * has neither an outcome nor a response.
 */
public final class WebhookProviders {
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_OUTCOME_BYTES = 500;
    private static final long MAX_THROTTLED_MILLIS = 120_000;
    private static final long RETRY_MILLIS = 5_000;
    private static final long UNKNOWN_OUTCOME_MILLIS = 60_000;

    /** Where a provider responds, and how it gets a request within a time. */
    private record Target(String responseUrl, BiFunction<String, Duration, CompletableFuture<String>> send) {}

    private final NodeContext node;
    private final StackDocuments documents;
    private final HookTargets functions;
    private final Authorizer authorizer;
    private final String publicUrl;
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();

    public WebhookProviders(
            NodeContext node,
            StackDocuments documents,
            HookTargets functions,
            Authorizer authorizer,
            String publicUrl) {
        this.node = node;
        this.documents = documents;
        this.functions = functions;
        this.authorizer = authorizer;
        this.publicUrl = publicUrl.replaceFirst("/$", "");
    }

    /** Whether a function of this name has a webhook. */
    public boolean hasWebhook(String function) {
        return functions.functions().containsKey(function);
    }

    /** The providers for a stack's role or caller. */
    public Providers as(Identity identity, Predicate<String> unused) {
        return new Providers() {
            @Override
            public boolean hasWebhook(String function) {
                return WebhookProviders.this.hasWebhook(function);
            }

            @Override
            public boolean isUnused(String logicalId) {
                return unused.test(logicalId);
            }

            @Override
            public String handleUrl(ResourceContext.Stack stack, String token) {
                return publicUrl + WaitHandle.of(stack, token).path();
            }

            @Override
            public Received signals(String handleUrl) {
                State root = node.replica().state();
                WaitHandle handle = WaitHandle.parse(handleUrl);
                if (handle == null || !handle.exists(root)) {
                    throw new ResourceException("Handle must be the Ref of a new " + StackState.WAIT_HANDLE_TYPE + '.');
                }
                return new Received(node.clock().nowMillis(), handle.signals(root));
            }

            @Override
            public void validate(String functionArn) {
                var _ = target(identity, functionArn);
            }

            @Override
            public @Nullable String poll(String functionArn, ObjectNode request, Duration timeout) {
                String id = request.path("RequestId").asString();
                boolean sending = inFlight.contains(id);
                Row row = node.replica().state().get(ProviderRequests.TABLE).get(id);
                if (row != null && row.response() != null) {
                    return documents.readText(row.response());
                }
                long now = node.clock().nowMillis();
                if (row != null && now >= row.timeoutMillis()) {
                    throw new ResourceException(
                            "CloudFormation did not receive a response from your Custom Resource. Please check your logs for requestId [%s]."
                                    .formatted(id));
                }
                if (!sending && (row == null || needsRetry(row, now))) {
                    send(target(identity, functionArn), request, nextAttempt(timeout, id, row, now), timeout);
                }
                return null;
            }
        };
    }

    private ProviderRequests.Attempt nextAttempt(Duration timeout, String id, @Nullable Row row, long now) {
        return row == null
                ? new ProviderRequests.Attempt(id, 1, node.ids().uuid().toString(), now + timeout.toMillis())
                : new ProviderRequests.Attempt(id, row.attempts() + 1, row.secret(), row.timeoutMillis());
    }

    private static boolean needsRetry(Row row, long now) {
        String outcome = row.outcome();
        if (outcome == null) {
            return row.attempts() < MAX_ATTEMPTS && now >= row.attemptMillis() + UNKNOWN_OUTCOME_MILLIS;
        }
        if (!outcome.isEmpty() && row.attempts() >= MAX_ATTEMPTS) {
            throw new ResourceException("The function or webhook of the custom resource failed %d times: %s"
                    .formatted(row.attempts(), outcome));
        }
        return !outcome.isEmpty() && now >= row.attemptMillis() + RETRY_MILLIS;
    }

    private Target target(Identity identity, String functionArn) {
        if (!functionArn.matches("arn:aws:lambda:[^:]*:[^:]*:function:.+")) {
            throw new ResourceException("The ServiceToken must be the ARN of a Lambda function.");
        }
        try {
            authorizer.requireWithoutWaiting(identity, Permission.of("lambda:InvokeFunction", functionArn));
        } catch (WireException denied) {
            throw new ResourceException(String.valueOf(denied.getMessage()));
        }
        URI address = functions.address(functionArn);
        State root = node.replica().state();
        if (address != null) {
            return new Target(
                    publicUrl, (body, timeout) -> post(Callers.shareOf(root, identity), address, body, timeout));
        }
        FunctionRevision function =
                LambdaState.resolve(root.in(Callers.namespace(root, identity)), FunctionName.parse(functionArn), 1);
        if (function == null) {
            throw new ResourceException(
                    "Function not found, and the setting 'functions' has no address for " + functionArn + '.');
        }
        // The function's worker passes the response on. Most clients would not trust its certificate, so they get an
        // HTTP URL, whose port also takes TLS.
        return new Target(
                String.valueOf(function.config().runtimeAsString()).startsWith("nodejs")
                        ? "https://127.0.0.1"
                        : "http://127.0.0.1:" + FunctionCalls.PORT,
                (body, timeout) -> invoke(
                        identity,
                        Destinations.invocation(functionArn, body),
                        node.clock().nowMillis() + Math.min(timeout.toMillis(), MAX_THROTTLED_MILLIS)));
    }

    private void send(Target target, ObjectNode request, ProviderRequests.Attempt attempt, Duration timeout) {
        String body = request.deepCopy()
                .put(
                        "ResponseURL",
                        target.responseUrl() + ResponseEndpoint.PATH + attempt.id() + '/' + attempt.secret())
                .toString();
        inFlight.add(attempt.id());
        var _ = node.commands()
                .submit(attempt)
                .thenCompose(committed -> committed.reply() instanceof Reply.Done
                        ? target.send()
                                .apply(body, timeout)
                                .thenCompose(outcome -> node.commands()
                                        .submit(new ProviderRequests.Finish(attempt.id(), attempt.number(), outcome)))
                        : CompletableFuture.completedFuture(committed))
                .whenComplete((_, _) -> inFlight.remove(attempt.id()));
    }

    /** Completes with the outcome. */
    private CompletableFuture<String> post(String account, URI address, String body, Duration timeout) {
        return node.calls()
                .webhooks(account)
                .post(address, Map.of("content-type", "application/json"), body, timeout)
                .handle((response, failure) -> {
                    if (failure != null) {
                        return NodeCalls.error(failure).awsErrorDetails().errorMessage();
                    }
                    return response.status() / 100 == 2 ? "" : "it answered with status " + response.status();
                });
    }

    /** The same for a function. It waits while that is throttled. */
    private CompletableFuture<String> invoke(Identity identity, InvokeRequest request, long endMillis) {
        return node.calls()
                .call(identity, request, InvokeResponse.class, null)
                .thenApply(WebhookProviders::outcomeOf)
                .exceptionallyCompose(failure -> {
                    var error = NodeCalls.error(failure).awsErrorDetails();
                    if (NodeCalls.error(failure).statusCode() != 429
                            || node.clock().nowMillis() > endMillis) {
                        return CompletableFuture.completedFuture(error.errorMessage());
                    }
                    var later = new CompletableFuture<InvokeRequest>();
                    node.loops().leader().after(Duration.ofSeconds(1), () -> later.complete(request));
                    return later.thenCompose(again -> invoke(identity, again, endMillis));
                });
    }

    private static String outcomeOf(InvokeResponse result) {
        byte[] payload = result.payload().asByteArrayUnsafe();
        return result.functionError() == null
                ? ""
                : "it returned "
                        + new String(payload, 0, Math.min(payload.length, MAX_OUTCOME_BYTES), StandardCharsets.UTF_8);
    }
}
