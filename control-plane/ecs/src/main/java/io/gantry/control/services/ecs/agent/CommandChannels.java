package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.MalformedMessageException;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.Identity;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.CommandLog.Committed;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.command.SetImpairment;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens agents' command channels, independently of the transport. A connect is committed to the log, which numbers the
 * session, before its channel opens.
 */
public final class CommandChannels {
    private static final Logger log = LoggerFactory.getLogger(CommandChannels.class);

    private final Sessions sessions;
    private final Replica replica;
    private final CommandLog commands;
    private final String node;

    /**
     * Creates the channels of one node.
     *
     * @param node its id
     */
    public CommandChannels(Sessions sessions, Replica replica, CommandLog commands, String node) {
        this.sessions = sessions;
        this.replica = replica;
        this.commands = commands;
        this.node = node;
    }

    /** A session that is in the log. */
    public record Connected(AccountRegion namespace, WorkerId worker, long session, String accessKeyId) {}

    /**
     * Numbers a session. Completes exceptionally with {@link UpgradeRefused} if the agent is rejected, or with the
     * log's failure.
     *
     * @param instance ARN or id of the agent's container instance
     * @param signer the identity that signed the upgrade
     */
    public CompletableFuture<Connected> connect(String instance, AgentVersion agent, Identity signer) {
        WorkerId worker = AgentSockets.worker(instance);
        return AgentSockets.namespace(replica, signer)
                .thenCompose(namespace -> connect(namespace, worker, agent, signer.accessKey()));
    }

    private CompletableFuture<Connected> connect(
            AccountRegion namespace, WorkerId worker, AgentVersion agent, String accessKeyId) {
        CommandLog own = replica.state().isHome(namespace) ? commands : commands.within(namespace);
        Worker row = ClusterState.of(replica.state().in(namespace)).workers().get(worker);
        SetImpairment impairment = OutdatedWorkers.before(worker, row, agent);
        CompletableFuture<?> marked =
                impairment == null ? CompletableFuture.completedFuture(null) : own.submit(impairment);
        return marked.thenCompose(_ -> own.submit(new ConnectWorker(worker, node, agent)))
                .thenCompose(committed -> replica.await(committed.index())
                        .thenApply(_ -> connected(namespace, worker, committed, accessKeyId)));
    }

    private static Connected connected(
            AccountRegion namespace, WorkerId worker, Committed committed, String accessKeyId) {
        if (committed.reply() instanceof EcsReply.Connected(long session)) {
            return new Connected(namespace, worker, session, accessKeyId);
        }
        String cause = ((Reply.Refused) committed.reply()).message();
        throw new UpgradeRefused(400, "InactiveInstanceException", "InactiveInstanceException: " + cause);
    }

    /** The agent has left before its channel was open. */
    public void abandoned(Connected connected) {
        sessions.abandoned(connected.namespace(), connected.worker(), connected.session());
    }

    /** Opens the channel of a session that is in the log. */
    public Channel open(Connected connected, Outbound agent) {
        log.atInfo()
                .addKeyValue("worker", connected.worker())
                .addKeyValue("session", connected.session())
                .log("agent connected");
        return new Channel(sessions.open(
                connected.namespace(), connected.worker(), connected.session(), connected.accessKeyId(), agent));
    }

    /** One agent's channel. Its methods may be called from any thread. */
    public final class Channel {
        private final WorkerSession session;

        private Channel(WorkerSession session) {
            this.session = session;
        }

        /** The agent has sent a text frame. */
        public void received(String frame) {
            try {
                AcsMessage message = AcsCodec.decode(frame);
                if (message != null) {
                    sessions.timers().run(() -> session.received(message));
                }
            } catch (MalformedMessageException malformed) {
                log.atWarn()
                        .addKeyValue("worker", session.worker())
                        .addKeyValue("cause", malformed.getMessage())
                        .log("malformed message of an agent");
            }
        }

        /** There is room again for messages to the agent. */
        public void drained() {
            sessions.timers().run(session::reconcile);
        }

        /** The agent has gone. */
        public void closed() {
            sessions.timers().run(() -> session.close("the agent has disconnected"));
        }
    }
}
