package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.PayloadMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.ClusterFixture;
import java.util.ArrayList;
import java.util.List;

/** One registered worker, and an agent that records what its session sends. */
abstract class SessionFixture {
    final ClusterFixture cluster = new ClusterFixture();
    final Sessions sessions = new Sessions(cluster.log, cluster.log, cluster.live, cluster.time, cluster.time, "n1");
    final WorkerId worker = cluster.worker();
    final Agent agent = new Agent();

    SessionFixture() {
        sessions.start();
    }

    static final class Agent implements Outbound {
        final List<AcsMessage> received = new ArrayList<>();
        boolean writable = true;
        boolean closed;

        @Override
        public void send(AcsMessage message) {
            received.add(message);
        }

        @Override
        public boolean writable() {
            return writable;
        }

        @Override
        public void close(String reason) {
            closed = true;
        }

        <T extends AcsMessage> List<T> all(Class<T> type) {
            return received.stream().filter(type::isInstance).map(type::cast).toList();
        }

        List<String> orders() {
            return all(PayloadMessage.class).stream()
                    .flatMap(payload -> payload.tasks().stream())
                    .map(task -> task.desiredStatus() + " " + id(task))
                    .toList();
        }

        static String id(AcsTask task) {
            return task.arn().substring(task.arn().lastIndexOf('/') + 1);
        }
    }

    WorkerSession open() {
        WorkerSession session = sessions.open(worker, cluster.connect(worker), agent);
        cluster.time.settle();
        return session;
    }
}
