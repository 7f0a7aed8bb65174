package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.raft.CommandQueue.Submitted;
import io.gantry.control.kernel.raft.RaftConfig.Limits;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class CommandQueueTest {
    private final CommandQueue queue = new CommandQueue(Limits.USUAL);

    @Test
    void aBatchThatIsNeverCommittedDoesNotHoldBackTheNext() throws Exception {
        List<Submitted> first = add(10, 1);
        assertThat(queue.take()).isEqualTo(first);
        List<Submitted> second = add(1, 1);
        assertThat(queue.take()).isEqualTo(second);
    }

    @Test
    void batchesKeepTheOrderAndCloseAtEitherLimit() throws Exception {
        List<Submitted> small = add(1_000, 1);
        List<Submitted> large = add(3, 256 * 1024);
        assertThat(queue.take()).isEqualTo(small);
        assertThat(queue.take()).isEqualTo(large.subList(0, 2));
        assertThat(queue.take()).containsExactly(large.getLast());
        assertThat(queue.bytes()).isZero();
    }

    private List<Submitted> add(int count, int bytes) {
        List<Submitted> commands = Stream.generate(() -> new Submitted(new byte[bytes], Long.MAX_VALUE))
                .limit(count)
                .toList();
        commands.forEach(queue::add);
        return commands;
    }
}
