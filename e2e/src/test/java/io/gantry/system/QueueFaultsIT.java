package io.gantry.system;

import static io.gantry.system.Databases.IN_NETWORK;
import static io.gantry.system.Databases.PAUSE;
import static io.gantry.system.Databases.RESUME;
import static io.gantry.system.Databases.SLOW;
import static io.gantry.system.RecordedQueue.MAX_OUTAGE;
import static io.gantry.system.RecordedQueue.log;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.gantry.common.time.Await;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sqs.SqsClient;

/**
 * Producers and consumers of a standard and a FIFO queue record every call through 20 faults. A fault lasts at least
 * until calls succeed again, so that its end cannot be what helps them.
 */
@Tag("queue-faults")
final class QueueFaultsIT {
    /** The short one ends while a consumer waits for a node, and the long one outlasts a failover. */
    private static final List<Duration> VISIBILITIES = List.of(Duration.ofSeconds(4), Duration.ofSeconds(40));

    /** Prints the desired state that a primary has applied, if it has a synchronous standby. */
    private static final String SYNC_STATE = """
            for file in /tmp/gantry/desired/*; do . "$file"; done
            PGPASSWORD=$admin_password timeout 5 psql -XAt -h /tmp/gantry -p "$port" -U rdsadmin \\
              -c "SELECT '$file' FROM pg_stat_replication WHERE sync_state = 'sync' AND state = 'streaming'"
            """;

    /** Three rounds of probes, in which the leader learns that the standby is in sync. */
    private static final Duration MIN_SYNC = Duration.ofSeconds(6);

    /** Much shorter than the time after which a primary continues without its standby. */
    private static final Duration UNREPLICATED = Duration.ofSeconds(2);

    private enum Fault {
        KILL,
        PAUSE,
        PARTITION
    }

    private enum Target {
        PRIMARY,
        STANDBY,
        LEADER
    }

    private record Members(String primary, String standby) {}

    private Databases db;
    private List<SqsClient> nodes;
    private List<RecordedQueue> queues;

    @Test
    void noMessageIsLostRepeatedOrReordered() throws Exception {
        SharedInstallation.useWorkers(3);
        db = new Databases("us-east-1", "postgres");
        nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> db.shared.client(RecordedQueue.builder(), node, db.region))
                .toList();
        queues = Stream.of("jobs", "jobs.fifo")
                .map(name -> new RecordedQueue(nodes, name, Duration.ZERO))
                .toList();
        nodes.getFirst().createQueue(r -> r.queueName("probe"));
        awaitSync();
        try (var load = new QueueLoad()) {
            for (RecordedQueue queue : queues) {
                for (Duration visibility : VISIBILITIES) {
                    load.produce(queue);
                    load.consume(queue, visibility);
                }
            }
            for (boolean silencesWorker : List.of(false, true)) {
                for (Fault fault : Fault.values()) {
                    injectIntoMember(fault, Target.PRIMARY, silencesWorker);
                    injectIntoMember(fault, Target.STANDBY, silencesWorker);
                    injectIntoLeader(fault);
                }
            }
            loseWorkerOfPrimary();
            // Promotes the standby that has replaced the lost member.
            injectIntoMember(Fault.KILL, Target.PRIMARY, true);
            load.drain(queues);
        }

        assertAll(queues.stream().flatMap(queue -> Stream.<Executable>of(queue::verify, queue::verifyAvailability)));
        // The lost worker releases its volume only if it runs.
        db.gantry("up");
        SqsClient sqs = db.shared.client(SqsClient.builder(), 1, db.region);
        sqs.listQueues().queueUrls().forEach(url -> sqs.deleteQueue(r -> r.queueUrl(url)));
        SLOW.value("no server", db::queueServers, List::isEmpty);
    }

    /** A partition separates the two members. Unless its worker is silent too, the nodes still reach each. */
    private void injectIntoMember(Fault fault, Target target, boolean silencesWorker) throws Exception {
        Members members = awaitSync();
        String member = target == Target.PRIMARY ? members.primary() : members.standby();
        String otherAddress =
                db.sh(IN_NETWORK + "hostname -I", target == Target.PRIMARY ? members.standby() : members.primary());
        String worker = db.worker(member);
        if (fault == Fault.PARTITION) {
            separate(member, otherAddress);
        }
        if (silencesWorker) {
            db.shared.gantry.signal(worker, "STOP");
        }
        try {
            if (fault != Fault.PARTITION) {
                db.sh(fault == Fault.KILL ? "docker kill $1" : PAUSE, member);
            }
            awaitCalls(fault + " of the " + target + (silencesWorker ? " and its worker " : " on ") + worker);
            if (fault != Fault.KILL) {
                db.sh(fault == Fault.PAUSE ? RESUME : IN_NETWORK + "ip route del blackhole $2", member, otherAddress);
            }
        } finally {
            if (silencesWorker) {
                db.shared.gantry.signal(worker, "CONT");
            }
        }
    }

    /** Calls go on for a while. If the primary acknowledges one now, a failover loses it. */
    private void separate(String member, String otherAddress) throws Exception {
        db.sh(IN_NETWORK + "ip route add blackhole $2", member, otherAddress);
        Thread.sleep(UNREPLICATED);
    }

    private void injectIntoLeader(Fault fault) throws Exception {
        awaitEachNode();
        String leader = db.shared.leader();
        String what = fault + " of the leader " + leader;
        switch (fault) {
            case KILL -> {
                db.gantry("kill", leader);
                awaitCalls(what);
                db.gantry("up");
            }
            case PAUSE -> {
                db.shared.gantry.signal(leader, "STOP");
                try {
                    awaitCalls(what);
                } finally {
                    db.shared.gantry.signal(leader, "CONT");
                }
            }
            case PARTITION -> {
                log(what);
                db.gantry("chaos", "partition", leader, "--for", MAX_OUTAGE.toSeconds() + "s");
            }
        }
        awaitEachNode();
    }

    private void loseWorkerOfPrimary() throws Exception {
        Members members = awaitSync();
        String primary = members.primary();
        String worker = db.worker(primary);
        separate(primary, db.sh(IN_NETWORK + "hostname -I", members.standby()));
        db.shared.gantry.signal(worker, "KILL");
        db.sh("docker kill $1", primary);
        awaitCalls("loss of the primary's worker " + worker);
    }

    private void awaitCalls(String fault) {
        long injected = RecordedQueue.now();
        log(fault);
        Await.atMost(MAX_OUTAGE)
                .everyMillis(250)
                .until(
                        "calls after the " + fault,
                        () -> queues.stream().allMatch(queue -> queue.hasServedSince(injected)));
        System.out.printf(
                "  calls succeeded after %d ms%n",
                Duration.ofNanos(RecordedQueue.now() - injected).toMillis());
    }

    /** Waits until every node serves the queues, and these are on two workers. */
    private Members awaitSync() throws Exception {
        String sync;
        Members members;
        do {
            members = SLOW.value("a synchronous standby", this::synchronousMembers);
            sync = syncState(members.primary());
            Thread.sleep(MIN_SYNC);
        } while (sync.isEmpty() || !sync.equals(syncState(members.primary())));
        awaitEachNode();
        return members;
    }

    private void awaitEachNode() {
        for (SqsClient node : nodes) {
            Await.atMost(MAX_OUTAGE)
                    .ignoring(SdkException.class)
                    .value(
                            "a send through each node",
                            () -> node.sendMessage(r -> r.queueUrl("probe").messageBody("probe")));
        }
    }

    private @Nullable Members synchronousMembers() throws Exception {
        List<String> all = db.queueServers();
        if (all.size() == 2) {
            for (List<String> order : List.of(all, all.reversed())) {
                if (!syncState(order.getFirst()).isEmpty()) {
                    return new Members(order.getFirst(), order.getLast());
                }
            }
        }
        return null;
    }

    private String syncState(String member) throws Exception {
        return db.sh("docker exec -u 999 $1 bash -c \"$2\" 2>/dev/null || true", member, SYNC_STATE);
    }
}
