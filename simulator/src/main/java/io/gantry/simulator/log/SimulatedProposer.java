package io.gantry.simulator.log;

import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.CommandLog.Committed;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.raft.codec.Batch;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands from a node's queue to the leader, one batch at a time, and delivers the replies. An unanswered batch
 * is sent again under the same number, to the current leader.
 */
final class SimulatedProposer {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(10);
    private static final int MAX_BATCH_COMMANDS = 1_000;

    private final LogNode node;
    private final Timers loop;
    private final Queue<Submitted> queue;
    private final UUID id;
    private @Nullable InFlightBatch inFlight;
    private long batchCount;

    /** A queued command with its deadline and future. */
    record Submitted(Command command, long deadlineNanos, CompletableFuture<Committed> done) {}

    /** The response to a batch; without replies, {@code leader} is the node to try next. */
    record Answer(long index, @Nullable List<Reply> replies, String leader) {}

    /** A batch that awaits its replies. */
    private final class InFlightBatch {
        private final long number;
        private final List<Submitted> batch;
        private final byte[] bytes;
        private int attempt;

        private InFlightBatch(long number, List<Submitted> batch) {
            this.number = number;
            this.batch = batch;
            this.bytes = LogCodec.batch(
                    batch.stream().map(each -> LogCodec.encode(each.command())).toList());
        }

        private void offer(String hint) {
            if (inFlight != this) {
                return;
            }
            if (node.nowNanos() >= batch.getFirst().deadlineNanos()) {
                fail(LogUnavailable.noQuorum("no answer of a leader"));
                return;
            }
            int ownAttempt = ++attempt;
            String target = hint.isEmpty() ? node.leader() : hint;
            if (target.isEmpty()) {
                loop.after(RETRY_DELAY, () -> offerIfCurrent(ownAttempt, ""));
                return;
            }
            loop.after(ANSWER_TIMEOUT, () -> offerIfCurrent(ownAttempt, ""));
            node.offer(target, new Batch(id, number), bytes, answer -> answered(ownAttempt, answer));
        }

        private void offerIfCurrent(int ownAttempt, String hint) {
            if (ownAttempt == attempt) {
                offer(hint);
            }
        }

        private void answered(int ownAttempt, Answer answer) {
            List<Reply> replies = answer.replies();
            if (replies == null) {
                loop.after(RETRY_DELAY, () -> offerIfCurrent(ownAttempt, answer.leader()));
                return;
            }
            if (inFlight != this) {
                return;
            }
            end();
            for (int i = 0; i < batch.size(); i++) {
                batch.get(i).done().complete(new Committed(answer.index(), replies.get(i)));
            }
        }

        private void fail(LogUnavailable why) {
            end();
            batch.forEach(each -> each.done().completeExceptionally(why));
        }

        private void end() {
            inFlight = null;
            loop.run(SimulatedProposer.this::sendNext);
        }
    }

    SimulatedProposer(LogNode node, Timers loop, Queue<Submitted> queue, UUID id) {
        this.node = node;
        this.loop = loop;
        this.queue = queue;
        this.id = id;
    }

    /** Sends the queued commands, unless a batch is in flight. */
    void sendNext() {
        if (inFlight != null || queue.isEmpty()) {
            return;
        }
        var batch = new ArrayList<Submitted>();
        while (!queue.isEmpty() && batch.size() < MAX_BATCH_COMMANDS) {
            batch.add(queue.remove());
        }
        InFlightBatch next = new InFlightBatch(++batchCount, batch);
        inFlight = next;
        next.offer("");
    }
}
