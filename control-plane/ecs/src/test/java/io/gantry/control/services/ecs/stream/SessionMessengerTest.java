package io.gantry.control.services.ecs.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.time.LoopThread;
import io.gantry.control.live.LiveStore.Notice;
import io.gantry.control.services.ecs.ClusterFixture;
import io.gantry.control.services.ecs.agent.Sessions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SessionMessengerTest {
    private final ClusterFixture cluster = new ClusterFixture();

    private static GantryStreamMessage order() {
        return new GantryStreamMessage(
                "m", "s", "http://n1/", "logs", "arn:x", "main", List.of(), false, 0, 0, false, 5, null, false);
    }

    @Test
    void whatIsForAWorkerOfAnotherNodeGoesThroughTheLiveStore() {
        try (LoopThread loop = new LoopThread("test")) {
            var sessions = new Sessions(cluster.log, cluster.log, cluster.live, cluster.time, loop, "n1");
            var messenger = new SessionMessenger(sessions, cluster.live);
            List<Notice> notices = new ArrayList<>();
            cluster.live.subscribe(notices::add);
            var worker = cluster.worker();

            assertThat(messenger.send(worker, order())).isTrue();
            assertThat(notices).containsExactly(new Notice(worker.toString(), AcsCodec.encode(order())));
            cluster.live.setJoined(false);
            assertThat(messenger.send(worker, order())).isFalse();
        }
    }
}
