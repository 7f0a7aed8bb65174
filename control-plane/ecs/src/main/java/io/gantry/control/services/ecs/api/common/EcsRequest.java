package io.gantry.control.services.ecs.api.common;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.LogAccess;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.command.RecordLauncher;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Gives one ECS request its view of the log, with ECS's types and errors. */
public final class EcsRequest {
    private final ApiContext context;
    private final LogAccess log;
    private final @Nullable String launchedBy;
    private final HostRights hostRights;

    private EcsRequest(ApiContext context, LogAccess log, @Nullable String launchedBy, HostRights hostRights) {
        this.hostRights = hostRights;
        this.launchedBy = launchedBy;
        this.context = context;
        this.log = log;
    }

    /** See {@link LogAccess#reading}. */
    public static EcsRequest reading(ApiContext context, Caller caller) {
        return new EcsRequest(context, LogAccess.reading(target(context), caller), null, HostRights.ALL);
    }

    /** See {@link LogAccess#writing}. */
    public static EcsRequest writing(ApiContext context, @Nullable Token call) {
        return new EcsRequest(context, LogAccess.writing(target(context), call), null, HostRights.ALL);
    }

    /** The same request, with its caller as the launching principal of the tasks and services that it starts. */
    public EcsRequest by(Caller caller) {
        return new EcsRequest(
                context,
                log,
                LaunchingPrincipals.encode(caller.identity()),
                context.hostRights().apply(caller));
    }

    /** The encoded caller; null for an account's own key. */
    public @Nullable String launchedBy() {
        return launchedBy;
    }

    /** Those of the caller. */
    public HostRights hostRights() {
        return hostRights;
    }

    private static LogAccess.Target target(ApiContext context) {
        return new LogAccess.Target(
                context.log(),
                context.replica(),
                context.clock(),
                context.waiting(),
                context.deadline(),
                ApiErrors::unavailable);
    }

    /** See {@link LogAccess#part}. */
    public EcsRequest part(String name) {
        return new EcsRequest(context, log.part(name), launchedBy, hostRights);
    }

    /** The token that identifies the request across retries, or null. */
    public @Nullable Token call() {
        return log.call();
    }

    /** Whether an earlier attempt of this request has been applied. Call {@link #fresh} first. */
    public boolean isRetry() {
        Token call = log.call();
        return call != null && state().tokens().get(call) != null;
    }

    /** Receives reports on tasks of the caller's account and region. */
    public Observations observations() {
        return context.observations();
    }

    /** See {@link LogAccess#fresh}. */
    public ClusterState fresh() {
        return ClusterState.of(log.fresh());
    }

    /** See {@link LogAccess#state}. */
    public ClusterState state() {
        return ClusterState.of(log.state());
    }

    /** See {@link LogAccess#commit}. */
    public Reply commit(Command command) {
        return submit(command, idempotent(command));
    }

    /** As {@link #commit}, for a command that deploys a definition that the caller has named. */
    public Reply deploy(Command command, TaskDefinitionKey definition) {
        ServiceKey service = Check.present(RecordLauncher.subjectOf(command), command);
        return submit(command, hostRights.deploying(state(), service, definition, idempotent(command)));
    }

    /** As {@link #deploy}; throws the error of a rejection. */
    public Reply acceptDeployment(Command command, @Nullable TaskDefinitionKey definition) {
        return checked(definition == null ? commit(command) : deploy(command, definition));
    }

    /** As {@link #commit}, but the caller does not become the service's launching principal. */
    public Reply commitKeepingLaunchingPrincipal(Command command) {
        return withinQuotas(log.commitUnconditionally(idempotent(command)));
    }

    private Command idempotent(Command command) {
        Token call = log.call();
        return call == null ? command : new Command.Idempotent(call, command);
    }

    private Reply submit(Command command, Command submitted) {
        ServiceKey service = RecordLauncher.subjectOf(command);
        if (service != null
                && (launchedBy != null || log.state().get(ServiceLauncher.TABLE).get(service) != null)) {
            return withinQuotas(log.commitUnconditionally(new RecordLauncher(service, launchedBy, submitted)));
        }
        return withinQuotas(log.commitUnconditionally(submitted));
    }

    /** As {@link #commit}; throws the error of a rejection. */
    public Reply accept(Command command) {
        return checked(commit(command));
    }

    /** As {@link #accept}, for a command that detects retries by itself. */
    public Reply acceptPart(Command command) {
        return checked(submit(command, command));
    }

    private static Reply withinQuotas(Reply reply) {
        if (reply instanceof Reply.Rejected rejected) {
            throw AwsErrors.of(rejected);
        }
        return reply;
    }

    private static Reply checked(Reply reply) {
        ApiErrors.check(reply);
        return reply;
    }

    /** Sleeps; returns false if the node is closing. */
    public boolean pause(long millis) {
        return log.pause(millis);
    }

    /** Waits within the request's timeout. */
    public <T> T await(CompletableFuture<T> future) {
        return log.await(future);
    }
}
