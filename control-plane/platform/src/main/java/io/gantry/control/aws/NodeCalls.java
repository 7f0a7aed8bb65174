package io.gantry.control.aws;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.aws.webhook.LoopbackUrls;
import io.gantry.control.aws.webhook.WebhookClient;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;

/** The calls that services make on a user's behalf: to this node's operations, and to webhooks. */
public final class NodeCalls {
    private static final String USER_AGENT = "gantry";
    private static final String SOURCE_HEADER = "x-gantry-source-arn";
    private static final String STARTING = "The node is starting.";

    private record Binding(Dispatcher dispatcher, Executor executor, WebhookClient webhooks) {}

    private final ServiceEvents events = new ServiceEvents();
    private volatile @Nullable Binding binding;
    private volatile NodePeers peers = NodePeers.NONE;

    public NodePeers peers() {
        return peers;
    }

    public void bind(NodePeers others) {
        peers = others;
    }

    /** Where services publish their events. */
    public ServiceEvents events() {
        return events;
    }

    /**
     * Connects this to the node's operations, which are created later. Until then all calls fail with status 503.
     *
     * @param executor runs operations, which block
     */
    public void bind(Dispatcher dispatcher, Executor executor, WebhookClient webhooks) {
        binding = new Binding(dispatcher, executor, webhooks);
    }

    /**
     * Calls an operation with authorization, validation and audit, as a client would. Completes on any thread; a
     * failure is an {@link AwsServiceException} with a status and {@code awsErrorDetails}.
     *
     * @param token at most 128 visible ASCII characters; an equal request with the same token takes effect once, as an
     *     SDK's retry does, also on another node
     */
    public <R extends SdkPojo> CompletableFuture<R> call(
            Identity caller, SdkPojo request, Class<R> response, @Nullable String token) {
        Binding bound = binding;
        return bound == null
                ? starting()
                : CompletableFuture.supplyAsync(() -> callBlocking(caller, request, response, token), bound.executor());
    }

    /** The same for a service, which the policy of the request's resource must allow. */
    public CompletableFuture<SdkPojo> callAs(ServicePrincipal service, String region, SdkPojo request, String token) {
        Binding bound = binding;
        return bound == null
                ? starting()
                : CompletableFuture.supplyAsync(() -> blockingAs(service, region, request, token), bound.executor());
    }

    /** Makes that call on this thread, and returns its HTTP status. */
    public int statusAs(ServicePrincipal service, String region, SdkPojo request, String token) {
        try {
            blockingAs(service, region, request, token);
            return 200;
        } catch (AwsServiceException failure) {
            return failure.statusCode();
        }
    }

    /** The service that makes such a call; null for any other caller. */
    public static @Nullable ServicePrincipal serviceOf(Caller caller) {
        var owner = caller.identity().owner();
        String name = caller.identity().accessKey();
        String source = name.endsWith(".amazonaws.com") ? caller.header(SOURCE_HEADER) : null;
        return source == null || owner == null ? null : new ServicePrincipal(name, source, owner.account());
    }

    private SdkPojo blockingAs(ServicePrincipal service, String region, SdkPojo request, String token) {
        Map<String, String> headers =
                Map.of("user-agent", USER_AGENT, CallTokens.INVOCATION, token, SOURCE_HEADER, service.sourceArn());
        return dispatcher()
                .call(
                        new Identity(service.name(), region, "", null, KeyOwner.root(service.account())),
                        request,
                        headers);
    }

    /** The same as {@link #call} on this thread, which must be one that may block. */
    public <R extends SdkPojo> R callBlocking(
            Identity caller, SdkPojo request, Class<R> response, @Nullable String token) {

        Map<String, String> headers = token == null
                ? Map.of("user-agent", USER_AGENT)
                : Map.of("user-agent", USER_AGENT, CallTokens.INVOCATION, token);
        return response.cast(dispatcher().call(caller, request, headers));
    }

    Dispatcher dispatcher() {
        Binding bound = binding;
        if (bound == null) {
            throw AwsErrors.unavailable(STARTING);
        }
        return bound.dispatcher();
    }

    /** Calls the webhooks of an account. */
    public WebhookClient webhooks(String account) {
        Binding bound = binding;
        return bound == null ? (_, _, _, _) -> starting() : bound.webhooks().forAccount(account);
    }

    /** See {@link WebhookClient#needsOperator}. */
    public boolean needsOperator(URI webhook) {
        Binding bound = binding;
        return bound == null
                ? LoopbackUrls.addressOf(webhook) != null
                : bound.webhooks().needsOperator(webhook);
    }

    /** The error of a failed {@link #call}. */
    public static AwsServiceException error(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof AwsServiceException error ? error : AwsErrors.unavailable(String.valueOf(cause));
    }

    /** Whether the same call may succeed later. */
    public static boolean isRetryable(AwsServiceException error) {
        return error.statusCode() >= 500 || error.isThrottlingException();
    }

    private static <T> CompletableFuture<T> starting() {
        return CompletableFuture.failedFuture(AwsErrors.unavailable(STARTING));
    }
}
