package io.gantry.control.services.ecs.agent;

import io.gantry.common.fault.FaultStatus;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.common.wire.Identity;
import io.gantry.control.http.HttpServer;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.auth.InstancePermissions;
import io.gantry.control.services.ecs.core.state.WorkerFaults;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Tells a worker that an experiment keeps silent whether one of its faults is still wanted. It opens no session. */
@NullMarked
public final class FaultQueryEndpoint implements HttpServer.Upgrade {
    private static final String INSTANCE = "containerInstanceArn";

    private final AgentSockets sockets;
    private final Replica replica;
    private final CommandLog commands;
    private final Clock clock;

    public FaultQueryEndpoint(AgentSockets sockets, Replica replica, CommandLog commands, Clock clock) {
        this.commands = commands;
        this.sockets = sockets;
        this.replica = replica;
        this.clock = clock;
    }

    @Override
    public void open(HttpServerRequest request) {
        sockets.open(request, InstancePermissions.POLL, INSTANCE, this::isWanted, FaultQueryEndpoint::answer, _ -> {});
    }

    private boolean isWanted(HttpServerRequest request, Identity agent) {
        WorkerId worker = AgentSockets.worker(AgentSockets.required(request, INSTANCE));
        String id = AgentSockets.required(request, "fault");
        // A node that lags might not know the fault yet, or its cancellation.
        replica.catchUp().join();
        State root = replica.state();
        AccountRegion region = AgentSockets.namespace(replica, agent).join();
        var active = new FaultStatus(id, FaultStatus.State.ACTIVE, null);
        for (State state : (root.isHome(region) ? root.everywhere() : Stream.of(root.in(region))).toList()) {
            WorkerFaults.Row fault = state.get(WorkerFaults.TABLE, id);
            if (fault != null && fault.worker().equals(worker)) {
                // The question proves that the worker is silent, in case its only report was lost.
                if (fault.status() == null) {
                    var _ = commands.submit(new Command.Within(
                            RegionChange.regionOf(state), new WorkerFaults.ReportFaults(worker, List.of(active))));
                }
                return fault.isWanted(clock.nowMillis());
            }
        }
        return false;
    }

    private static void answer(boolean wanted, ServerWebSocket socket) {
        AgentSockets.listen(socket, _ -> {});
        var _ = socket.writeTextMessage(Boolean.toString(wanted)).eventually(socket::close);
    }
}
