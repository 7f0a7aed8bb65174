package io.gantry.control.kernel.raft.election;

import io.gantry.common.time.Clock;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Records when this node last served a leader or granted a vote. A request counts until it is answered, so that the
 * time this node's disk takes is never held against the sender.
 */
public final class LeaderContact {
    private record Contact(long term, long nanos, boolean isVote) {}

    private final ElectionTimeouts timeouts;
    private final Clock clock;
    private final CandidateChoice choice;
    private final AtomicInteger serving = new AtomicInteger();
    private volatile Contact last;
    private volatile long abstainUntilNanos;

    public LeaderContact(String self, ElectionTimeouts timeouts, Clock clock) {
        this.choice = new CandidateChoice(self, clock, timeouts.configured());
        this.timeouts = timeouts;
        this.clock = clock;
        this.last = new Contact(-1, clock.nanoTime(), false);
        this.abstainUntilNanos = clock.nanoTime();
    }

    /**
     * Serves a request of a leader.
     *
     * @param term of the sender
     * @param accepted whether the reply accepts the sender
     */
    public <T> T serveLeader(long term, Callable<T> request, Predicate<T> accepted) throws Exception {
        return serve(term, request, accepted, false);
    }

    /** The same for a candidate's request for a vote. */
    public <T> T serveCandidate(long term, Callable<T> request, Predicate<T> granted) throws Exception {
        return serve(term, request, granted, true);
    }

    private <T> T serve(long term, Callable<T> request, Predicate<T> accepted, boolean isVote) throws Exception {
        serving.incrementAndGet();
        try {
            T reply = request.call();
            if (accepted.test(reply)) {
                last = new Contact(term, clock.nanoTime(), isVote);
                if (!isVote) {
                    timeouts.leaderSeen(term);
                    choice.reset();
                }
            }
            return reply;
        } finally {
            serving.decrementAndGet();
        }
    }

    /** Whom this node supports since it last heard from a leader. */
    public CandidateChoice choice() {
        return choice;
    }

    public boolean isServing() {
        return serving.get() > 0;
    }

    /** Whether there has been contact since that time of the monotonic clock. */
    public boolean isLaterThan(long nanos) {
        return isServing() || last.nanos() - nanos > 0;
    }

    /** Keeps this node from campaigning until the others have had time to elect one of them. */
    public void abstain() {
        abstainUntilNanos = clock.nanoTime() + timeouts.voteTimeout().toNanos();
    }

    /** False while the leader or candidate of the current term may still succeed. */
    public boolean allowsCampaign() {
        if (isServing() || clock.nanoTime() - abstainUntilNanos < 0) {
            return false;
        }
        Contact contact = last;
        Duration wait = contact.isVote() ? timeouts.current() : timeouts.configured();
        return clock.nanoTime() - contact.nanos() >= wait.toNanos() || contact.term() < timeouts.term();
    }
}
