package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

/** A cache with three nodes, TLS and a token keeps its keys through failures. Each worker has a client. */
@Tag("multi-az")
final class CacheReplicasIT {
    private static final String TOKEN = "the-token-of-the-cache";
    private static final String SETTINGS =
            " --replication-group-description d --cache-node-type cache.t3.micro --transit-encryption-enabled --auth-token "
                    + TOKEN;
    private static final String CLI = "timeout 3 valkey-cli --no-auth-warning --tls --insecure -a " + TOKEN;
    private static final String IN_NETWORK = "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' $1) ";
    private static final Await FAST = Await.seconds(300).everyMillis(200);

    private Databases db;
    private String host;
    private String client;
    private int keys;

    @Test
    void keysOutliveThePrimary() throws Exception {
        db = new Databases("us-east-1", "valkey");
        db.sh(
                "aws elasticache create-replication-group --replication-group-id pair --num-cache-clusters 3 --automatic-failover-enabled --multi-az-enabled --snapshot-retention-limit 1"
                        + SETTINGS);
        startClients();
        awaitSettled("pair");
        host = describe("pair", "NodeGroups[0].PrimaryEndpoint.Address");
        client = containers("client").getFirst();
        writeKeys();
        String reader = describe("pair", "NodeGroups[0].ReaderEndpoint.Address");
        FAST.value(
                "a replica behind the reader endpoint",
                () -> call(reader, "set k v"),
                text -> text.contains("READONLY"));
        assertThat(call(reader, "get key1")).isEqualTo("1");

        testFailoverLosesNoWrite();
        losePrimary("killed", "docker kill $1", "true");
        losePrimary("cut off", IN_NETWORK + "ip route add blackhole $2", IN_NETWORK + "ip route del blackhole $2");
        restartEmpty("rm -rf /data/db/*");
        restartEmpty("rm -rf /data/db");
        drain();
        restore();
        db.sh("docker kill \"$@\"", containers("client").toArray(String[]::new));
    }

    private void testFailoverLosesNoWrite() throws Exception {
        String before = primaryName();
        db.sh(
                "docker exec -d $1 bash -c \"$2\"",
                client,
                "until [ -f /tmp/stop ]; do %s -h %s -r 100 -i 0.005 incr counter; done >/tmp/counts 2>&1; touch /tmp/stopped"
                        .formatted(CLI, host));
        FAST.value("the first write", () -> call(host, "exists counter"), "1"::equals);
        Instant begun = Instant.now();
        db.sh("aws elasticache test-failover --replication-group-id pair --node-group-id 0001");
        FAST.until("the handover", () -> !primaryName().equals(before));
        awaitWrite("TestFailover", begun);
        awaitSettled("pair");
        List<String> counts = db.sh(
                        "docker exec $1 bash -c 'touch /tmp/stop; until [ -f /tmp/stopped ]; do sleep 0.1; done; grep -xE \"[0-9]+\" /tmp/counts'",
                        client)
                .lines()
                .toList();
        assertThat(counts).as("a lost increment would repeat").isNotEmpty().doesNotHaveDuplicates();
        assertThat(Long.parseLong(call(host, "getdel counter")))
                .isGreaterThanOrEqualTo(Long.parseLong(counts.getLast()));
    }

    /** The primary's worker is silent. The scripts get the primary's container and the address of its standby. */
    private void losePrimary(String how, String fault, String repair) throws Exception {
        String primary = containerOf(host);
        String worker = db.worker(primary);
        String standby = resolve(describe("pair", "NodeGroups[0].ReaderEndpoint.Address"));
        String before = primaryName();
        client = clientAwayFromPrimary();
        writeKeys();
        Thread.sleep(1_000);
        Instant begun = Instant.now();
        db.shared.gantry.signal(worker, "STOP");
        try {
            db.sh(fault, primary, standby);
            FAST.value("the new address", () -> resolve(host), standby::equals);
            awaitWrite("a primary that is " + how, begun);
            db.sh(repair, primary, standby);
        } finally {
            db.shared.gantry.signal(worker, "CONT");
        }
        awaitSettled("pair");
        assertThat(primaryName()).isNotEqualTo(before);
        assertAllNodesHaveTheKeys();
    }

    private void restartEmpty(String damage) throws Exception {
        String primary = containerOf(host);
        String before = primaryName();
        writeKeys();
        Instant begun = Instant.now();
        db.sh(
                "docker exec $1 bash -c \"$2\"",
                primary,
                damage
                        + "; for each in $(grep -lsx valkey-server /proc/[0-9]*/comm | cut -d/ -f3); do kill -KILL $each; done");
        awaitWrite("a restart after " + damage, begun);
        awaitSettled("pair");
        assertThat(primaryName()).isNotEqualTo(before);
        assertAllNodesHaveTheKeys();
    }

    private void drain() throws Exception {
        String worker = db.worker(containerOf(host));
        String before = primaryName();
        client = clientAwayFromPrimary();
        Instant begun = Instant.now();
        db.gantry("drain", worker);
        try {
            FAST.until("the handover", () -> !primaryName().equals(before));
            awaitWrite("a drain", begun);
        } finally {
            db.gantry("drain", worker, "--undo");
        }
        awaitSettled("pair");
    }

    private void restore() throws Exception {
        String snapshots = "aws elasticache describe-snapshots --query 'Snapshots[].[SnapshotSource,SnapshotStatus]'";
        db.sh("aws elasticache create-snapshot --replication-group-id pair --snapshot-name manual");
        Databases.SLOW.value(
                "the snapshots",
                () -> db.sh(snapshots),
                text -> text.contains("automated\tavailable") && text.contains("manual\tavailable"));
        int earlier = keys;
        writeKeys();
        db.sh("aws elasticache delete-replication-group --replication-group-id pair --final-snapshot-identifier final");
        awaitGone();
        for (String name : List.of("manual", "final")) {
            Instant begun = Instant.now();
            db.sh(
                    "aws elasticache create-replication-group --replication-group-id $1 --snapshot-name $1" + SETTINGS,
                    name);
            awaitSettled(name);
            System.out.printf(
                    "restore: available after %d ms%n",
                    Duration.between(begun, Instant.now()).toMillis());
            String restored = describe(name, "NodeGroups[0].PrimaryEndpoint.Address");
            assertThat(FAST.value("an answer", () -> call(restored, "dbsize"), text -> text.matches("[0-9]+")))
                    .isEqualTo(String.valueOf(name.equals("manual") ? earlier : keys));
            db.sh(
                    "aws elasticache delete-replication-group --replication-group-id $1; aws elasticache delete-snapshot --snapshot-name $1",
                    name);
        }
        awaitGone();
        assertThat(db.sh(snapshots)).isEmpty();
    }

    private void startClients() throws Exception {
        db.sh("docker tag gantry.invalid/valkey:9 gantry-test/valkey-cli:1");
        var container = ContainerDefinition.builder()
                .name("client")
                .image("gantry-test/valkey-cli:1")
                .memory(64)
                .entryPoint("sleep", "3600")
                .build();
        db.ecs.registerTaskDefinition(
                r -> r.family("cache-client").networkMode("awsvpc").containerDefinitions(container));
        String[] subnets = db.sh(
                        "aws ec2 describe-subnets --filters Name=default-for-az,Values=true --query Subnets[].SubnetId")
                .split("\t", -1);
        db.ecs.startTask(r -> r.taskDefinition("cache-client")
                .containerInstances(db.ecs.listContainerInstances().containerInstanceArns())
                .networkConfiguration(n -> n.awsvpcConfiguration(v -> v.subnets(subnets))));
        Databases.SLOW.until("the clients", () -> containers("client").size() == 2);
    }

    private String clientAwayFromPrimary() throws Exception {
        String instance = """
                label() { docker inspect -f "{{index .Config.Labels \\"com.amazonaws.ecs.$2\\"}}" $1; }
                aws ecs describe-tasks --cluster $(label $1 cluster) --tasks $(label $1 task-arn) --query tasks[0].containerInstanceArn | sed 's|.*/||'
                """;
        String excluded = db.sh(instance, containerOf(host));
        var others = new ArrayList<String>();
        for (String each : containers("client")) {
            if (!db.sh(instance, each).equals(excluded)) {
                others.add(each);
            }
        }
        assertThat(others).hasSize(1);
        return others.getFirst();
    }

    private List<String> containers(String name) throws Exception {
        return db.sh("docker ps -qf label=com.amazonaws.ecs.container-name=$1", name)
                .lines()
                .toList();
    }

    private String resolve(String name) throws Exception {
        return db.sh("docker exec $1 getent hosts $2 | cut -d' ' -f1", client, name);
    }

    private String containerOf(String name) throws Exception {
        String address = resolve(name);
        for (String each : containers("valkey")) {
            if (db.sh(IN_NETWORK + "hostname -I", each).equals(address)) {
                return each;
            }
        }
        throw new AssertionError("no container has " + address);
    }

    private String call(String name, String command) throws Exception {
        return db.sh("docker exec $1 " + CLI + " -h $2 $3 2>&1 || true", client, name, command);
    }

    private void writeKeys() throws Exception {
        String pairs = IntStream.rangeClosed(keys + 1, keys + 500)
                .mapToObj(n -> "key" + n + ' ' + n)
                .collect(Collectors.joining(" "));
        assertThat(call(host, "mset " + pairs)).isEqualTo("OK");
        keys += 500;
    }

    /** Each call resolves the name again. */
    private void awaitWrite(String cause, Instant begun) throws Exception {
        FAST.value("a write", () -> call(host, "set key1 1"), "OK"::equals);
        System.out.printf(
                "%s: a write succeeded after %d ms%n",
                cause, Duration.between(begun, Instant.now()).toMillis());
        assertThat(call(host, "keys key*").lines()).hasSize(keys);
    }

    private void assertAllNodesHaveTheKeys() throws Exception {
        Databases.SLOW.value(
                "one primary and two replicas with all keys",
                () -> {
                    var found = new ArrayList<String>();
                    for (String each : containers("valkey")) {
                        found.add(db.sh(
                                "for command in role dbsize; do docker exec $1 " + CLI
                                        + " $command 2>&1 | head -n 1; done | xargs",
                                each));
                    }
                    return found.stream().sorted().toList();
                },
                List.of("master " + keys, "slave " + keys, "slave " + keys)::equals);
    }

    private String describe(String name, String path) throws Exception {
        return db.sh(
                "aws elasticache describe-replication-groups --replication-group-id $1 --query \"ReplicationGroups[0].$2\"",
                name,
                path);
    }

    private String primaryName() throws Exception {
        return describe("pair", "NodeGroups[0].NodeGroupMembers[?CurrentRole=='primary'].CacheClusterId");
    }

    /** Waits until it is available and waits for nothing, and until clients have the reader's address. */
    private void awaitSettled(String name) throws Exception {
        Databases.SLOW.value(
                name + " is available",
                () -> (describe(name, "Status")
                        + db.sh(
                                "aws elasticache describe-events --source-identifier $1 --query Events[].Message",
                                name)),
                "available"::equals);
        if (name.equals("pair") && client != null) {
            String reader = describe(name, "NodeGroups[0].ReaderEndpoint.Address");
            FAST.value(
                    "a replica behind the reader endpoint",
                    () -> call(reader, "role"),
                    text -> text.startsWith("slave"));
        }
    }

    private void awaitGone() throws Exception {
        Databases.SLOW.value(
                "the deletion",
                () -> db.sh("aws elasticache describe-cache-clusters --query CacheClusters[].CacheClusterId"),
                String::isEmpty);
    }
}
