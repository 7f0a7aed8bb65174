package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.http.Requests;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.auth.InstancePermissions;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.ecs.model.ServerException;
import tools.jackson.databind.json.JsonMapper;

/** Authenticates and authorizes the upgrades of agents' ACS and TCS sockets, and writes their error responses. */
public final class AgentSockets {
    private static final Logger log = LoggerFactory.getLogger(AgentSockets.class);

    private final Vertx vertx;
    private final Authorizer authorizer;
    private final Authentication authentication;
    private final ExecutorService virtualThreads;

    public AgentSockets(
            Vertx vertx, Authentication authentication, Authorizer authorizer, ExecutorService virtualThreads) {
        this.vertx = vertx;
        this.authorizer = authorizer;
        this.authentication = authentication;
        this.virtualThreads = virtualThreads;
    }

    /** Runs before the upgrade, on a virtual thread; it may block and may reject the request. */
    public interface Preparation<T> {
        T prepare(HttpServerRequest request, Identity agent);
    }

    /**
     * Authenticates, authorizes, prepares and upgrades a paused request, in this order.
     *
     * @param action what the agent must be allowed on its container instance
     * @param parameter the query parameter that names the container instance
     * @param abandoned called instead of {@code opened} if the agent leaves in the meantime
     */
    public <T> void open(
            HttpServerRequest request,
            String action,
            String parameter,
            Preparation<T> preparation,
            BiConsumer<T, ServerWebSocket> opened,
            Consumer<T> abandoned) {
        Context context = vertx.getOrCreateContext();
        Runnable work = () -> {
            try {
                HttpRequest received = Requests.received(request);
                Identity agent = authentication.authenticate(received);
                authorizer.require(
                        Caller.of(agent, received),
                        scope -> InstancePermissions.of(scope, action, named(request.getParam(parameter))));
                T prepared = preparation.prepare(request, agent);
                context.runOnContext(go -> upgrade(request, prepared, opened, abandoned));
            } catch (RuntimeException | Error problem) {
                UpgradeRefused refusal = refusal(problem);
                context.runOnContext(go -> refuse(request, refusal));
            }
        };
        try {
            virtualThreads.execute(work);
        } catch (RejectedExecutionException closing) {
            refuse(request, new UpgradeRefused(503, "ServerException", "The node is closing."));
        }
    }

    private static UpgradeRefused refusal(Throwable problem) {
        Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
        return switch (cause) {
            case UpgradeRefused refused -> refused;
            case WireException wire -> new UpgradeRefused(403, "AccessDeniedException", message(wire));
            case LogUnavailable unavailable -> new UpgradeRefused(503, "ServerException", message(unavailable));
            case ServerException unavailable -> new UpgradeRefused(503, "ServerException", message(unavailable));
            case null, default -> {
                log.atError().setCause(problem).log("an agent's upgrade failed");
                yield new UpgradeRefused(500, "ServerException", "An internal error occurred.");
            }
        };
    }

    private static String message(Throwable problem) {
        String message = problem.getMessage();
        return message == null ? problem.getClass().getSimpleName() : message;
    }

    private static void refuse(HttpServerRequest request, UpgradeRefused refusal) {
        var body = JsonMapper.shared().createObjectNode();
        body.put("type", refusal.type());
        body.putObject("message").put("message", refusal.getMessage());
        request.resume();
        request.response()
                .setStatusCode(refusal.status())
                .putHeader("content-type", "application/json")
                .end(body.toString());
    }

    private static <T> void upgrade(
            HttpServerRequest request, T prepared, BiConsumer<T, ServerWebSocket> opened, Consumer<T> abandoned) {
        request.toWebSocket()
                .onSuccess(socket -> opened.accept(prepared, socket))
                .onFailure(failure -> {
                    log.atInfo().addKeyValue("cause", failure.getMessage()).log("an agent left during its upgrade");
                    abandoned.accept(prepared);
                });
    }

    /** The region and the account that an agent belongs to, if its installation is known. */
    public static CompletableFuture<AccountRegion> namespace(Replica replica, Identity agent) {
        CompletableFuture<Void> known =
                replica.state().realm() == null ? replica.catchUp() : CompletableFuture.completedFuture(null);
        return known.thenApply(_ -> {
            ClusterState state = ClusterState.of(replica.state());
            if (state.realm() == null) {
                throw new UpgradeRefused(503, "ServerException", "The installation has not been founded yet.");
            }
            if (state.state().awaitsMinimumLevel()) {
                throw new UpgradeRefused(503, "ServerException", "The feature level has not been raised yet.");
            }
            return Callers.namespace(state.state(), agent);
        });
    }

    /** A parameter that must be there. */
    public static String required(HttpServerRequest request, String name) {
        String value = request.getParam(name);
        if (value == null) {
            throw new UpgradeRefused(400, "BadRequestException", name + " is missing.");
        }
        return value;
    }

    /** The worker that an ARN or an id names. */
    public static WorkerId worker(String name) {
        WorkerId worker = named(name);
        if (worker == null) {
            throw new UpgradeRefused(400, "InvalidInstanceException", name + " is not a container instance.");
        }
        return worker;
    }

    private static @Nullable WorkerId named(@Nullable String name) {
        return name == null ? null : WorkerId.find(name.substring(name.lastIndexOf('/') + 1));
    }

    static @Nullable String parameter(HttpServerRequest request, String name) {
        return request.getParam(name);
    }

    /** Passes each text frame on; a socket error is only logged. */
    public static void listen(ServerWebSocket socket, Consumer<String> frames) {
        socket.textMessageHandler(frames::accept);
        socket.exceptionHandler(failure ->
                log.atDebug().addKeyValue("cause", failure.getMessage()).log("an agent's socket failed"));
    }
}
