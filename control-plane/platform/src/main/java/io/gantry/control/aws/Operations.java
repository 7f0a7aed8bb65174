package io.gantry.control.aws;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import java.util.function.BiFunction;
import java.util.function.Function;
import software.amazon.awssdk.core.SdkPojo;

/** Registers the handlers of one service. Handlers run on virtual threads and may block. */
public final class Operations {
    private final NodeContext node;
    private final Api api;
    private final boolean global;

    public Operations(NodeContext node, Api api) {
        this(node, api, false);
    }

    private Operations(NodeContext node, Api api, boolean global) {
        this.node = node;
        this.api = api;
        this.global = global;
    }

    /**
     * For a service without regions: every request uses the caller's account in the home region.
     */
    public static Operations global(NodeContext node, Api api) {
        return new Operations(node, api, true);
    }

    public Api api() {
        return api;
    }

    /** Serves an operation that changes nothing. */
    public <Q extends SdkPojo> Operations reads(
            Class<Q> type, BiFunction<RequestContext, Q, ? extends SdkPojo> handler) {
        return serve(type, handler, (target, caller, _) -> LogAccess.reading(target, caller));
    }

    /** Serves an operation that takes effect once, however often an SDK retries it. */
    public <Q extends SdkPojo> Operations writes(
            Class<Q> type, BiFunction<RequestContext, Q, ? extends SdkPojo> handler) {
        String name = nameOf(type);
        return serve(
                type,
                handler,
                (target, caller, request) ->
                        LogAccess.writing(target, CallTokens.of(name, caller, request)));
    }

    /** As {@link #writes}, for a request that holds a secret or bulk data: it is not hashed. */
    public <Q extends SdkPojo> Operations writesUnhashed(
            Class<Q> type, BiFunction<RequestContext, Q, ? extends SdkPojo> handler) {
        String name = nameOf(type);
        return serve(
                type,
                handler,
                (target, caller, _) ->
                        LogAccess.writing(target, CallTokens.ofSensitive(name, caller)));
    }

    /**
     * Serves an operation that needs no signature; its handler must authenticate the request before
     * it writes.
     */
    public <Q extends SdkPojo> Operations writesUnsigned(
            Class<Q> type,
            Function<Q, AccountRegion> regionOf,
            BiFunction<RequestContext, Q, ? extends SdkPojo> handler) {
        api.open(
                type,
                (caller, request) -> {
                    AccountRegion region = regionOf.apply(request);
                    LogAccess log = LogAccess.writing(target(foundedState(caller), region), null);
                    return handler.apply(new RequestContext(node, caller, region, log), request);
                });
        return this;
    }

    private String nameOf(Class<?> request) {
        return api.signingName() + ':' + request.getSimpleName();
    }

    private interface Access {
        LogAccess open(LogAccess.Target target, Caller caller, SdkPojo request);
    }

    private <Q extends SdkPojo> Operations serve(
            Class<Q> type,
            BiFunction<RequestContext, Q, ? extends SdkPojo> handler,
            Access access) {
        api.on(
                type,
                (caller, request) -> {
                    State root = foundedState(caller);
                    AccountRegion region = Callers.namespace(root, caller.identity());
                    if (global) {
                        String home = Check.present(root.realm(), "realm").region();
                        region = new AccountRegion(home, region.account());
                    }
                    LogAccess log = access.open(target(root, region), caller, request);
                    return handler.apply(new RequestContext(node, caller, region, log), request);
                });
        return this;
    }

    private State foundedState(Caller caller) {
        State state = node.replica().state();
        if (state.realm() == null) {
            state = LogAccess.reading(target(node.commands(), node.replica()), caller).fresh();
        }
        if (state.realm() == null) {
            throw AwsErrors.unavailable("The installation has not been founded yet.");
        }
        return state;
    }

    private LogAccess.Target target(State root, AccountRegion region) {
        return root.isHome(region)
                ? target(node.commands(), node.replica())
                : target(node.commands().within(region), node.replica().in(region));
    }

    private LogAccess.Target target(CommandLog log, Replica replica) {
        return new LogAccess.Target(
                log,
                replica,
                node.clock(),
                node.waiting(),
                LogAccess.DEFAULT_TIMEOUT,
                AwsErrors::unavailable);
    }
}
