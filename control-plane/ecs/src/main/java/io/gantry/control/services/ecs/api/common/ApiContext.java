package io.gantry.control.services.ecs.api.common;

import io.gantry.common.model.IdSource;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Waiting;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.live.LiveStore;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.time.Duration;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The dependencies of ECS's operations.
 *
 * @param random breaks ties between container instances; safe for use by many threads
 * @param deadline how long an operation waits for the log, in all, before it tells the client to try again
 * @param live volatile data on workers and tasks
 * @param clock measures the age of that data
 * @param waiting how an operation waits for the log
 */
public record ApiContext(
        CommandLog log,
        Replica replica,
        IdSource ids,
        RandomGenerator random,
        Endpoints endpoints,
        Observations observations,
        Duration deadline,
        LiveStore live,
        Clock clock,
        Waiting waiting,
        Function<Caller, HostRights> hostRights) {

    /** The context of the caller's account and region. */
    public ApiContext of(Caller caller) {
        ClusterState state = ClusterState.of(replica.state());
        if (state.realm() == null) {
            state = EcsRequest.reading(this, caller).fresh();
        }
        if (state.realm() == null) {
            throw ApiErrors.notInitialized();
        }
        AccountRegion chosen = Callers.namespace(state.state(), caller.identity());
        return state.isHome(chosen) ? this : in(chosen);
    }

    private ApiContext in(AccountRegion namespace) {
        return on(log.within(namespace), replica.in(namespace), observations.in(namespace));
    }

    /** The same context, with commands applied only to a copy of the state. */
    public ApiContext in(DryRunLog draft) {
        return on(draft, draft, observations);
    }

    private ApiContext on(CommandLog other, Replica copy, Observations reports) {
        return new ApiContext(other, copy, ids, random, endpoints, reports, deadline, live, clock, waiting, hostRights);
    }
}
