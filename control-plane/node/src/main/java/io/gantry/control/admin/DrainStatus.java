package io.gantry.control.admin;

import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.ecs.core.reconcile.DrainItem;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Tells whether a worker ({@code worker}, its id) drains, and what is left on it. */
public record DrainStatus(Replica replica, DrainReport report) implements OperatorCall {

    @Override
    public JsonNode answer(JsonNode request) {
        ClusterState state = Subjects.fresh(replica);
        Worker worker = find(state, WorkerId.find(request.path("worker").asString("")));
        return report.addTo(page(worker), state.state(), DrainItem.on(state.state(), worker.id(), report.random()));
    }

    /** The call for a worker's own key. It learns only how much is left, which may belong to other accounts. */
    public OperatorCall own() {
        return new OperatorCall() {
            @Override
            public JsonNode answer(JsonNode request) {
                return answer(request, Identity.ANONYMOUS);
            }

            @Override
            public JsonNode answer(JsonNode request, Identity caller) {
                State root = Subjects.fresh(replica).state();
                WorkerKey key = root.get(WorkerKey.TABLE, caller.accessKey());
                State state = key == null ? root : root.in(key.region());
                Worker worker = find(ClusterState.of(state), key == null ? null : key.instance());
                return page(worker)
                        .put(
                                "leftCount",
                                DrainItem.on(state, worker.id(), report.random())
                                        .size());
            }
        };
    }

    private static Worker find(ClusterState state, @Nullable WorkerId id) {
        Worker worker = id == null ? null : state.workers().get(id);
        if (worker == null || FargatePool.isProxy(worker)) {
            throw OperatorRefused.invalid("The specified container instance does not exist.");
        }
        return worker;
    }

    private static ObjectNode page(Worker worker) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("status", worker.status().name());
    }
}
