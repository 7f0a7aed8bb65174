package io.gantry.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentEvent.Stage;
import io.gantry.worker.core.ContainerKey;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class StageWorkTest {
    private final BlockingQueue<AgentEvent> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> carriedOut = new LinkedBlockingQueue<>();
    private final CountDownLatch engineAnswers = new CountDownLatch(1);
    private final StageWork work = new StageWork(events::add);

    private static ContainerKey key(String name) {
        return new ContainerKey("arn:aws:ecs:us-east-1:1:task/demo/t1", name);
    }

    /** Returns once the engine is busy with as many starts as it is asked for at a time. */
    private void occupy() throws InterruptedException {
        var begun = new CountDownLatch(StageWork.MAX_CONCURRENT_STARTS);
        for (int i = 0; i < StageWork.MAX_CONCURRENT_STARTS; i++) {
            String name = "first" + i;
            work.begin(key(name), Stage.START, () -> {
                begun.countDown();
                engineAnswers.await();
                carriedOut.add(name);
            });
        }
        begun.await();
    }

    @Test
    void anOrderThatIsCalledOffBeforeItsTurnNeverBegins() throws InterruptedException {
        occupy();
        work.begin(key("unwanted"), Stage.START, () -> carriedOut.add("unwanted"));
        work.cancel(key("unwanted"), Stage.START);
        assertThat(events).containsExactly(new AgentEvent.Cancelled(key("unwanted"), Stage.START));

        work.begin(key("wanted"), Stage.START, () -> carriedOut.add("wanted"));
        engineAnswers.countDown();
        for (int i = 0; i <= StageWork.MAX_CONCURRENT_STARTS; i++) {
            assertThat(carriedOut.take()).isNotEqualTo("unwanted");
        }
        assertThat(events).hasSize(1);
    }

    @Test
    void anOrderThatHasBegunGoesOn() throws InterruptedException {
        occupy();
        work.cancel(key("first0"), Stage.START);
        assertThat(events).isEmpty();

        engineAnswers.countDown();
        for (int i = 0; i < StageWork.MAX_CONCURRENT_STARTS; i++) {
            carriedOut.take();
        }
        assertThat(events).isEmpty();
    }
}
