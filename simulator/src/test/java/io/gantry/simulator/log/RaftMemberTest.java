package io.gantry.simulator.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.simulator.log.Message.RequestVote;
import io.gantry.simulator.log.Message.Vote;
import io.gantry.simulator.time.EventQueue;
import io.gantry.simulator.time.Host;
import io.gantry.simulator.time.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RaftMemberTest {
    private static final long SECOND = 1_000_000_000;

    private final EventQueue eventQueue = new EventQueue();
    private final SplittableRandom random = new SplittableRandom(1);
    private final Program program = new Program(new Host("host", eventQueue, random), bug -> {
        throw new AssertionError(bug);
    });
    private final LogDisk disk = new LogDisk(eventQueue, random);
    private final RaftInvariants invariants = new RaftInvariants();
    private final List<Long> elections = new ArrayList<>();
    private final RaftMember raftMember =
            new RaftMember("n1", List.of("n1", "n2", "n3"), new Peers(), disk, program, random);

    /** The peers: they grant one pre-vote and then stay silent. */
    private final class Peers implements RaftMember.Callbacks {
        private boolean heard;

        @Override
        public void send(String to, Message message) {
            invariants.sent(to, message);
            if (message instanceof RequestVote question && !question.preVote()) {
                elections.add(question.term());
            } else if (!heard) {
                heard = true;
                eventQueue.after(1, () -> raftMember.receive(new Vote(to, message.term(), true, true)));
            }
        }

        @Override
        public void apply(LogRecord entry) {
            throw new AssertionError("nobody votes for this member");
        }

        @Override
        public void install(SnapshotImage image) {
            throw new AssertionError("nobody leads");
        }

        @Override
        public void roleChanged() {}

        @Override
        public SnapshotImage image(long term, long index) {
            throw new AssertionError("nothing is applied");
        }
    }

    @Test
    void anElectionOnASlowDiskIsHeldInTheTermThatWasWritten() {
        invariants.join("n1", disk);
        disk.delay(SECOND);
        raftMember.start();
        while (eventQueue.next(5 * SECOND)) {
            // Pre-votes continue throughout.
        }
        assertThat(elections).containsExactly(1L, 1L);
    }
}
