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
import java.util.random.RandomGenerator;

/**
 * What the operations work with.
 *
 * @param random breaks ties between machines; safe for use by many threads
 * @param deadline how long an operation waits for the log, in all, before it tells the client to try again
 * @param live what is nice to know of machines and tasks
 * @param clock tells whether what is known is still fresh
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
        Waiting waiting) {

    /** All that a caller has to do with: what its region and its account have. */
    public ApiContext of(Caller caller) {
        ClusterState state = ClusterState.of(replica.state());
        if (state.realm() == null) {
            state = EcsRequest.reading(this, caller).fresh();
        }
        if (state.realm() == null) {
            throw ApiErrors.unfounded();
        }
        AccountRegion chosen = Callers.namespace(state.state(), caller.identity());
        return state.isHome(chosen) ? this : in(chosen);
    }

    private ApiContext in(AccountRegion namespace) {
        return on(log.within(namespace), replica.in(namespace), observations.in(namespace));
    }

    /** The same but for what happens, which happens in a draft alone. */
    public ApiContext in(Draft draft) {
        return on(draft, draft, observations);
    }

    private ApiContext on(CommandLog other, Replica copy, Observations reports) {
        return new ApiContext(other, copy, ids, random, endpoints, reports, deadline, live, clock, waiting);
    }
}
