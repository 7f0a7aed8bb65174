package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A worker of the Fargate pool. Tasks of the image "broken" fail, and others take 5 s to stop. */
public final class FakeTaskWorker implements Outbound {
    private final TestNode node;
    private final WorkerSession session;
    private final Consumer<AcsMessage> observer;

    public FakeTaskWorker(TestNode node) {
        this(node, Map.of(), _ -> {});
    }

    /** A worker with further attributes, which shows each message to an observer. */
    public FakeTaskWorker(TestNode node, Map<String, String> further, Consumer<AcsMessage> observer) {
        this.node = node;
        this.observer = observer;
        var id = new WorkerId(7, 1);
        var attributes = new HashMap<>(further);
        attributes.putAll(Map.of(AcsMessage.GantryLeaseMessage.CAPABILITY, "", "gantry.fargate-pool", "containers"));
        node.submit(new InstanceCommand.RegisterWorker(
                id,
                false,
                "default",
                attributes,
                List.of(),
                new Resources(16_384, 32_768),
                List.of(),
                null,
                List.of()));
        var connected = (EcsReply.Connected)
                node.submit(new InstanceCommand.ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null)));
        session = node.logic.ecs().sessions().open(id, connected.session(), this);
        node.time.settle();
        session.received(new AcsMessage.GantryInventoryMessage(List.of()));
        beat();
    }

    public void reply(AcsMessage message) {
        session.received(message);
    }

    private void beat() {
        session.received(new AcsMessage.GantryHeartbeatMessage(1));
        node.time.after(Duration.ofSeconds(2), this::beat);
    }

    @Override
    public void send(AcsMessage message) {
        observer.accept(message);
        if (message instanceof AcsMessage.PayloadMessage payload) {
            for (AcsTask task : payload.tasks()) {
                boolean stops = task.desiredStatus().toString().equals("STOPPED");
                boolean broken = task.containers().stream().anyMatch(each -> "broken".equals(each.image()));
                var observation = new TaskCommand.Observation(
                        WorkerSession.taskId(task.arn()),
                        stops || broken ? Status.STOPPED : Status.RUNNING,
                        null,
                        List.of(),
                        0,
                        0,
                        0);
                node.time.after(
                        Duration.ofSeconds(stops ? 5 : 1),
                        () -> node.submit(new TaskCommand.ObserveTasks(List.of(observation))));
            }
        }
    }

    @Override
    public boolean writable() {
        return true;
    }

    @Override
    public void close(String reason) {}
}
