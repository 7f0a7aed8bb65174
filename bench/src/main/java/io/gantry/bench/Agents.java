package io.gantry.bench;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.AckRequest;
import io.gantry.common.acs.AcsMessage.HeartbeatAckRequest;
import io.gantry.common.acs.AcsMessage.HeartbeatMessage;
import io.gantry.common.acs.AcsMessage.PayloadMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.LoopThread;
import io.gantry.common.wire.Identity;
import io.gantry.control.services.ecs.agent.CommandChannels;
import io.gantry.control.services.ecs.agent.CommandChannels.Channel;
import io.gantry.control.services.ecs.agent.Outbound;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Agents that take whatever they are told, and do nothing but acknowledge it. */
final class Agents implements AutoCloseable {
    private static final AgentVersion VERSION = new AgentVersion("1.0", null, "20.10");

    /** As the sockets' own threads do, it writes and reads the frames. */
    private final LoopThread sockets = new LoopThread("sockets");

    private final AtomicLong acknowledged = new AtomicLong();
    private final CommandChannels channels;

    Agents(CommandChannels channels) {
        this.channels = channels;
    }

    /** Tasks that agents have been told to run, and have acknowledged. */
    long acknowledged() {
        return acknowledged.get();
    }

    /** Completes when the worker's agent is connected. */
    CompletableFuture<Void> connect(WorkerId worker) {
        return channels.connect(worker.toString(), VERSION, Identity.ANONYMOUS).thenAccept(connected -> {
            var agent = new Agent();
            agent.channel.complete(channels.open(connected, agent));
        });
    }

    private final class Agent implements Outbound {
        private final CompletableFuture<Channel> channel = new CompletableFuture<>();

        @Override
        public void send(AcsMessage message) {
            String frame = AcsCodec.encode(message);
            sockets.run(() -> receive(message, frame));
        }

        private void receive(AcsMessage message, String frame) {
            if (message instanceof HeartbeatMessage beat) {
                answer(new HeartbeatAckRequest(beat.messageId()));
            } else if (message instanceof PayloadMessage payload && frame.length() > 0) {
                answer(new AckRequest(payload.clusterArn(), payload.containerInstanceArn(), payload.messageId()));
                acknowledged.addAndGet(payload.tasks().size());
            }
        }

        private void answer(AcsMessage message) {
            var _ = channel.thenAccept(open -> open.received(AcsCodec.encode(message)));
        }

        @Override
        public boolean writable() {
            return true;
        }

        @Override
        public void close(String reason) {
            throw new IllegalStateException("a session has ended: " + reason);
        }
    }

    @Override
    public void close() {
        sockets.close();
    }
}
