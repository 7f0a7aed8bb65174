package io.gantry.simulator.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.simulator.log.Message.AskVote;
import io.gantry.simulator.log.Message.Vote;
import io.gantry.simulator.time.Agenda;
import io.gantry.simulator.time.Host;
import io.gantry.simulator.time.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MemberTest {
    private static final long SECOND = 1_000_000_000;

    private final Agenda agenda = new Agenda();
    private final SplittableRandom random = new SplittableRandom(1);
    private final Program program = new Program(new Host("host", agenda, random), bug -> {
        throw new AssertionError(bug);
    });
    private final LogDisk disk = new LogDisk(agenda, random);
    private final Vows vows = new Vows();
    private final List<Long> elections = new ArrayList<>();
    private final Member member = new Member("n1", List.of("n1", "n2", "n3"), new Others(), disk, program, random);

    /** The peers: they grant one pre-vote and then stay silent. */
    private final class Others implements Member.Outlet {
        private boolean heard;

        @Override
        public void send(String to, Message message) {
            vows.sent(to, message);
            if (message instanceof AskVote question && !question.trial()) {
                elections.add(question.term());
            } else if (!heard) {
                heard = true;
                agenda.after(1, () -> member.receive(new Vote(to, message.term(), true, true)));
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
        vows.join("n1", disk);
        disk.delay(SECOND);
        member.start();
        while (agenda.next(5 * SECOND)) {
            // Pre-votes continue throughout.
        }
        assertThat(elections).containsExactly(1L, 1L);
    }
}
