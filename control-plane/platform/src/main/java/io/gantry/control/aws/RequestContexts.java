package io.gantry.control.aws;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Token;
import org.jspecify.annotations.Nullable;

/**
 * Opens the context of each request to a service.
 *
 * @param global whether every request uses the caller's account in the home region
 */
public record RequestContexts(NodeContext node, boolean global, RowQueues rows) {
    public RequestContexts(NodeContext node, boolean global) {
        this(node, global, new RowQueues());
    }

    public RequestContext reading(Caller caller) {
        AccountRegion region = regionOf(caller);
        return new RequestContext(node, rows, caller, region, LogAccess.reading(target(caller, region), caller));
    }

    /** See {@link LogAccess#writing}. */
    public RequestContext writing(Caller caller, AccountRegion region, @Nullable Token call) {
        return new RequestContext(node, rows, caller, region, LogAccess.writing(target(caller, region), call));
    }

    public AccountRegion regionOf(Caller caller) {
        State root = initializedState(caller);
        AccountRegion region = Callers.namespace(root, caller.identity());
        return global ? new AccountRegion(Check.present(root.realm(), "realm").region(), region.account()) : region;
    }

    private State initializedState(Caller caller) {
        State state = node.replica().state();
        if (state.realm() == null) {
            state = LogAccess.reading(target(node.commands(), node.replica()), caller)
                    .fresh();
        }
        if (state.realm() == null) {
            throw AwsErrors.unavailable("The installation has not been founded yet.");
        }
        return state;
    }

    private LogAccess.Target target(Caller caller, AccountRegion region) {
        return initializedState(caller).isHome(region)
                ? target(node.commands(), node.replica())
                : target(node.commands().within(region), node.replica().in(region));
    }

    private LogAccess.Target target(CommandLog log, Replica replica) {
        return new LogAccess.Target(
                log, replica, node.clock(), node.waiting(), LogAccess.DEFAULT_TIMEOUT, AwsErrors::unavailable);
    }
}
