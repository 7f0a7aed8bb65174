package io.gantry.simulator.log;

import io.gantry.common.time.Timers;
import io.gantry.control.kernel.raft.codec.Batch;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.simulator.log.Message.Append;
import io.gantry.simulator.log.Message.Appended;
import io.gantry.simulator.log.Message.Install;
import io.gantry.simulator.log.Message.RequestVote;
import io.gantry.simulator.log.Message.Vote;
import io.gantry.simulator.time.Program;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A Raft member: a simple model of Raft with pre-votes, which stands in for Ratis. All of it runs on one loop.
 *
 * @see <a href="https://raft.github.io/raft.pdf">In Search of an Understandable Consensus Algorithm</a>
 */
final class RaftMember {
    private static final long HEARTBEAT_NANOS = 75_000_000;
    private static final long MIN_ELECTION_TIMEOUT_NANOS = 150_000_000;
    private static final long MAX_ELECTION_TIMEOUT_NANOS = 300_000_000;
    private static final int MAX_APPEND_RECORDS = 64;

    private final String self;
    private final List<String> others;
    private final Callbacks out;
    private final LogDisk disk;
    private final Program program;
    private final Timers loop;
    private final SplittableRandom random;
    private final Map<String, Follower> followers = new TreeMap<>();
    private final Set<String> votes = new HashSet<>();
    private final Records records;
    private long term;
    private @Nullable String vote;
    private String leader = "";
    private boolean leading;
    private long readyIndex;
    private long electionTerm;
    private long heardNanos;
    private long electionTimeoutNanos;
    private long ownIndex;
    private long committed;
    private long applied;

    /** The callbacks through which a Raft member reaches its peers and its own node. */
    interface Callbacks {
        void send(String to, Message message);

        /** The next entry is committed. */
        void apply(LogRecord entry);

        /** The leader has sent a snapshot. */
        void install(SnapshotImage image);

        /** The leader, the term or this node's readiness to lead may have changed. */
        void roleChanged();

        SnapshotImage image(long term, long index);
    }

    /** The leader's view of a follower's progress. */
    private static final class Follower {
        private long next;
        private long agreed;
        private long heardNanos;
        private long askedNanos;
        private boolean asked;

        private Follower(long next, long nowNanos) {
            this.next = next;
            this.heardNanos = nowNanos;
        }
    }

    /** Restores the Raft member from its disk. */
    RaftMember(String self, List<String> ids, Callbacks out, LogDisk disk, Program program, SplittableRandom random) {
        this.self = self;
        this.others = ids.stream().filter(id -> !id.equals(self)).toList();
        this.out = out;
        this.disk = disk;
        this.program = program;
        this.loop = program.loop();
        this.random = random;
        this.records = disk.records();
        this.term = disk.term();
        this.vote = disk.vote();
        SnapshotImage image = disk.image();
        this.committed = image == null ? 0 : image.index();
        this.applied = committed;
    }

    void start() {
        resetElectionTimer();
        checkElectionTimeout();
    }

    long term() {
        return term;
    }

    /** Empty while none is known. */
    String leader() {
        return leader;
    }

    /** Whether this node leads and has applied all entries of earlier terms. */
    boolean ready() {
        return leading && applied >= readyIndex;
    }

    long lastTerm() {
        return records.lastTerm();
    }

    long lastCommand() {
        return records.lastCommand();
    }

    /** Entries that are here and not in a snapshot. */
    long length() {
        return applied - records.baseIndex();
    }

    /**
     * Appends a batch of commands at the leader.
     *
     * @return its index; 0 if this node is not ready to lead
     */
    long append(Batch batch, byte[] bytes) {
        if (!ready()) {
            return 0;
        }
        LogRecord entry = LogRecord.of(term, records.lastIndex() + 1, batch, bytes);
        append(entry);
        return entry.index();
    }

    /** Snapshots the applied state, and keeps only {@code slack} entries before it. */
    void compact(long slack) {
        long index = applied;
        long kept = Math.max(records.baseIndex(), index - slack);
        disk.writeImage(out.image(records.termAt(index), index), kept);
        records.forget(kept);
    }

    @Override
    public String toString() {
        return "term %d, leader %s, log up to %d, committed %d, applied %d"
                .formatted(term, leader.isEmpty() ? "unknown" : leader, records.lastIndex(), committed, applied);
    }

    private long now() {
        return program.host().clock().nanoTime();
    }

    private void resetElectionTimer() {
        heardNanos = now();
        electionTimeoutNanos = random.nextLong(MIN_ELECTION_TIMEOUT_NANOS, MAX_ELECTION_TIMEOUT_NANOS);
    }

    private void checkElectionTimeout() {
        long left = heardNanos + electionTimeoutNanos - now();
        if (left <= 0 && !leading) {
            leader = "";
            resetElectionTimer();
            requestVotes(term + 1, true);
            left = electionTimeoutNanos;
        }
        loop.after(Duration.ofNanos(Math.max(left, MIN_ELECTION_TIMEOUT_NANOS / 4)), this::checkElectionTimeout);
    }

    private void startElection() {
        long ownTerm = term + 1;
        begin(ownTerm, self);
        disk.writeVote(ownTerm, self, act(() -> requestVotesIfCurrent(ownTerm)));
    }

    /** A pre-vote for the next term may have begun while the disk was slow; this election takes precedence. */
    private void requestVotesIfCurrent(long ownTerm) {
        if (term == ownTerm && !leading) {
            requestVotes(ownTerm, false);
        }
    }

    /** A pre-vote changes no term, so a node that cannot win does not disrupt the group. */
    private void requestVotes(long wantedTerm, boolean preVote) {
        electionTerm = wantedTerm;
        votes.clear();
        votes.add(self);
        var question = new RequestVote(self, wantedTerm, records.lastTerm(), records.lastIndex(), preVote);
        others.forEach(other -> out.send(other, question));
        count(preVote);
    }

    private Runnable act(Runnable task) {
        return () -> program.act(task);
    }

    private void begin(long newTerm, @Nullable String newVote) {
        boolean led = leading;
        term = newTerm;
        vote = newVote;
        leading = false;
        leader = "";
        if (led) {
            resetElectionTimer();
        }
        out.roleChanged();
    }

    /** Becomes a follower if the term is later than the current one. */
    private void follow(long newTerm) {
        if (newTerm > term) {
            begin(newTerm, null);
            disk.writeVote(term, null, () -> {});
        }
    }

    void receive(Message message) {
        switch (message) {
            case RequestVote question -> answer(question);
            case Vote answer -> counted(answer);
            case Append order -> append(order);
            case Appended answer -> appended(answer);
            case Install(var from, var newTerm, var image) -> install(from, newTerm, image);
        }
    }

    private void answer(RequestVote question) {
        boolean current = question.lastTerm() > records.lastTerm()
                || (question.lastTerm() == records.lastTerm() && question.lastIndex() >= records.lastIndex());
        if (question.preVote()) {
            boolean alone = !leading && now() - heardNanos >= MIN_ELECTION_TIMEOUT_NANOS;
            boolean granted = question.term() > term && current && (alone || leader.isEmpty());
            long told = granted ? question.term() : term;
            out.send(question.from(), new Vote(self, told, granted, true));
            return;
        }
        follow(question.term());
        boolean granted = question.term() == term && current && (vote == null || vote.equals(question.from()));
        if (granted) {
            vote = question.from();
            resetElectionTimer();
        }
        var answer = new Vote(self, term, granted, false);
        disk.writeVote(term, vote, act(() -> out.send(question.from(), answer)));
    }

    private void counted(Vote answer) {
        if (!answer.granted()) {
            follow(answer.term());
            return;
        }
        boolean expected = answer.term() == electionTerm && !leading;
        boolean stillPreVote = answer.preVote() && term == electionTerm - 1;
        boolean stillElection = !answer.preVote() && term == electionTerm;
        if (expected && (stillPreVote || stillElection)) {
            votes.add(answer.from());
            count(answer.preVote());
        }
    }

    private void count(boolean preVote) {
        if (2 * votes.size() <= others.size() + 1) {
            return;
        }
        if (preVote) {
            startElection();
        } else {
            becomeLeader();
        }
    }

    private void becomeLeader() {
        leading = true;
        leader = self;
        followers.clear();
        others.forEach(other -> followers.put(other, new Follower(records.lastIndex() + 1, now())));
        readyIndex = records.lastIndex() + 1;
        out.roleChanged();
        append(LogRecord.begin(term, readyIndex));
        long led = term;
        loop.after(Duration.ofNanos(HEARTBEAT_NANOS), () -> sendHeartbeats(led));
    }

    private void sendHeartbeats(long led) {
        if (!leading || term != led) {
            return;
        }
        long heardOf = followers.values().stream()
                .filter(each -> now() - each.heardNanos < MAX_ELECTION_TIMEOUT_NANOS)
                .count();
        if (2 * (heardOf + 1) <= others.size() + 1) {
            // The others may have elected another leader by now.
            begin(term, vote);
            return;
        }
        followers.forEach(this::send);
        loop.after(Duration.ofNanos(HEARTBEAT_NANOS), () -> sendHeartbeats(led));
    }

    private void append(LogRecord entry) {
        records.put(entry);
        long led = term;
        disk.append(List.of(entry), act(() -> durable(led, entry.index())));
        followers.forEach(this::sendIfIdle);
    }

    private void durable(long led, long index) {
        if (leading && term == led) {
            ownIndex = index;
            commit();
        }
    }

    private void sendIfIdle(String to, Follower follower) {
        if (!follower.asked || now() - follower.askedNanos > 2 * HEARTBEAT_NANOS) {
            send(to, follower);
        }
    }

    private void send(String to, Follower follower) {
        follower.asked = true;
        follower.askedNanos = now();
        long previous = follower.next - 1;
        if (previous < records.baseIndex()) {
            SnapshotImage image = disk.image();
            if (image != null && image.index() >= records.baseIndex()) {
                out.send(to, new Install(self, term, image));
            }
            return;
        }
        out.send(
                to,
                new Append(
                        self,
                        term,
                        records.termAt(previous),
                        previous,
                        records.from(follower.next, MAX_APPEND_RECORDS),
                        committed));
    }

    private void append(Append order) {
        if (!acceptLeader(order.from(), order.term())) {
            return;
        }
        long previous = order.previousIndex();
        if (previous > records.lastIndex()
                || (previous >= records.baseIndex() && records.termAt(previous) != order.previousTerm())) {
            long agreed = Math.min(records.lastIndex(), previous - 1);
            out.send(order.from(), new Appended(self, term, false, agreed));
            return;
        }
        List<LogRecord> news = order.records().stream()
                .dropWhile(
                        entry -> entry.index() <= records.baseIndex() || records.termAt(entry.index()) == entry.term())
                .toList();
        news.forEach(records::put);
        long agreed = previous + order.records().size();
        var answer = new Appended(self, term, true, agreed);
        Runnable tell = act(() -> out.send(order.from(), answer));
        if (news.isEmpty()) {
            disk.whenDurable(tell);
        } else {
            disk.append(news, tell);
        }
        committed = Math.max(committed, Math.min(order.committed(), agreed));
        applyAll();
    }

    /** Whether the sender leads the current or a later term; a stale leader is sent the current term. */
    private boolean acceptLeader(String from, long led) {
        if (led < term) {
            out.send(from, new Appended(self, term, false, 0));
            return false;
        }
        follow(led);
        resetElectionTimer();
        if (!leader.equals(from)) {
            leader = from;
            out.roleChanged();
        }
        return true;
    }

    private void install(String from, long led, SnapshotImage image) {
        if (!acceptLeader(from, led)) {
            return;
        }
        if (image.index() <= committed) {
            out.send(from, new Appended(self, term, true, committed));
            return;
        }
        records.reset(image.index(), image.term());
        committed = image.index();
        applied = committed;
        out.install(image);
        var answer = new Appended(self, term, true, image.index());
        disk.replace(image, act(() -> out.send(from, answer)));
    }

    private void appended(Appended answer) {
        Follower follower = followers.get(answer.from());
        if (answer.term() > term) {
            follow(answer.term());
            return;
        }
        if (!leading || follower == null || answer.term() < term) {
            return;
        }
        follower.asked = false;
        follower.heardNanos = now();
        if (answer.agrees()) {
            follower.agreed = Math.max(follower.agreed, answer.index());
            follower.next = Math.max(follower.next, follower.agreed + 1);
            commit();
        } else {
            follower.next = Math.max(follower.agreed + 1, Math.min(follower.next - 1, answer.index() + 1));
        }
        if (follower.next <= records.lastIndex()) {
            send(answer.from(), follower);
        }
    }

    /** Commits the highest entry that a majority has, if it is of this term. */
    private void commit() {
        long[] agreed = new long[others.size() + 1];
        int at = 0;
        for (Follower follower : followers.values()) {
            agreed[at++] = follower.agreed;
        }
        agreed[at] = ownIndex;
        Arrays.sort(agreed);
        long majority = agreed[others.size() / 2];
        if (majority > committed && records.termAt(majority) == term) {
            committed = majority;
            applyAll();
            followers.forEach(this::sendIfIdle);
        }
    }

    private void applyAll() {
        boolean wasReady = ready();
        while (applied < committed) {
            applied++;
            out.apply(records.get(applied));
        }
        if (ready() != wasReady) {
            out.roleChanged();
        }
    }
}
