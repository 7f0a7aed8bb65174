package io.gantry.control.admin;

import io.gantry.common.wire.Identity;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.function.BiFunction;
import tools.jackson.databind.JsonNode;

/**
 * A call about what there is in a region, the one that the request is signed for.
 *
 * @param call made of the state and the log as the caller's region has them
 */
public record RegionalCall(Replica replica, CommandLog commands, BiFunction<Replica, CommandLog, OperatorCall> call)
        implements OperatorCall {

    @Override
    public JsonNode answer(JsonNode request) {
        return call.apply(replica, commands).answer(request);
    }

    @Override
    public JsonNode answer(JsonNode request, Identity caller) {
        ClusterState state = ClusterState.of(replica.state());
        if (state.realm() == null) {
            return answer(request);
        }
        AccountRegion namespace = Callers.namespace(state.state(), caller);
        OperatorCall regional = state.isHome(namespace)
                ? call.apply(replica, commands)
                : call.apply(replica.in(namespace), commands.within(namespace));
        return regional.answer(request, caller);
    }
}
