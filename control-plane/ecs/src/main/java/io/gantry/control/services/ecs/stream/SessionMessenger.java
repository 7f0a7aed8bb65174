package io.gantry.control.services.ecs.stream;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.control.live.LiveStore;
import io.gantry.control.live.LiveStore.Notice;
import io.gantry.control.services.ecs.agent.Sessions;

/** {@link WorkerMessenger} by this node's own session, or by a notice to the other nodes. */
public final class SessionMessenger implements WorkerMessenger {
    private final Sessions sessions;
    private final LiveStore live;

    /** Begins to pass on what other nodes have for workers that are connected here. */
    public SessionMessenger(Sessions sessions, LiveStore live) {
        this.sessions = sessions;
        this.live = live;
        live.subscribe(this::passOn);
    }

    private void passOn(Notice notice) {
        WorkerId worker = WorkerId.find(notice.worker());
        AcsMessage message = worker == null ? null : AcsCodec.decode(notice.frame());
        if (message != null && worker != null) {
            // Every node gets the notice, but only one has the worker's session.
            var _ = sessions.send(worker, message);
        }
    }

    @Override
    public boolean send(WorkerId worker, GantryStreamMessage message) {
        return sessions.send(worker, message).join()
                || live.publish(new Notice(worker.toString(), AcsCodec.encode(message)));
    }
}
