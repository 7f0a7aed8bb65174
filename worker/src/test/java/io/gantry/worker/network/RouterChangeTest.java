package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Group;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.model.VpcNetwork.Rule;
import io.gantry.common.patch.KeyedList;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applies random changes to one worker, and reads the result from the kernel. */
@Tag("not-quick")
class RouterChangeTest {
    private static final int GROUPS = 4;
    private static final List<String> WORKERS =
            List.of(Testbed.W1, Testbed.W1, Testbed.W2, Testbed.W3, "192.0.2.4:61063", "");
    private static final Pattern RULE = Pattern.compile("saddr @(members\\d+) tcp dport 100(\\d)");
    private static final Pattern ADDRESS = Pattern.compile("10\\.0\\.1\\.\\d+");
    private static final HostRules.Services SERVICES = new HostRules.Services(Testbed.ENDPOINT_PORT, null);
    private static final String ROUTER = "gantry-61003-vpc104";

    private final Testbed bed = new Testbed();
    private final Random random = new Random(1);
    private KeyedList<Interface> interfaces =
            KeyedList.<Interface>empty().with("own", eni("own", Testbed.W1, 4, List.of()));

    @BeforeEach
    void start() throws IOException {
        String obstacle = HostNetwork.unsupportedReason();
        assumeTrue(obstacle == null, "awsvpc cannot be enforced here: " + obstacle);
        bed.start();
    }

    @AfterEach
    void stop() throws IOException {
        bed.close();
    }

    private static Interface eni(String id, String worker, int host, List<String> groups) {
        return new Interface(id, id, worker, "10.0.1." + host, "10.0.1.0/24", null, true, groups);
    }

    /** A group admits the next one, at a port that names it. */
    private VpcNetwork vpc() {
        List<Group> groups = IntStream.range(0, GROUPS)
                .mapToObj(i -> {
                    int next = (i + 1) % GROUPS;
                    return new Group(
                            "g" + i, List.of(new Rule(6, 1000 + next, 1000 + next, null, "g" + next)), List.of());
                })
                .toList();
        return new VpcNetwork("vpc-104", 104, List.of("10.0.0.0/16"), interfaces, groups);
    }

    /** Stops the task at an address, gives it other groups, or starts another one there. */
    private void change(String id) {
        int host = 10 + random.nextInt(12);
        List<String> groups = random.ints(1 + random.nextInt(2), 0, GROUPS)
                .distinct()
                .mapToObj(i -> "g" + i)
                .toList();
        Interface old = interfaces.stream()
                .filter(eni -> eni.privateIp().equals("10.0.1." + host))
                .findFirst()
                .orElse(null);
        int kind = random.nextInt(3);
        if (old != null) {
            interfaces = interfaces.with(old.id(), kind == 0 ? eni(old.id(), old.tunnel(), host, groups) : null);
        }
        if (old == null || kind == 1) {
            interfaces = interfaces.with(id, eni(id, WORKERS.get(random.nextInt(WORKERS.size())), host, groups));
        }
    }

    private List<String> addresses(Predicate<Interface> selected) {
        return interfaces.stream().filter(selected).map(Interface::privateIp).toList();
    }

    private static List<String> addressesIn(String text) {
        return ADDRESS.matcher(text).results().map(MatchResult::group).toList();
    }

    @Test
    void routesNeighboursAndSetsFollowEachChange() throws IOException {
        IndexedVpc index = IndexedVpc.of(vpc());
        Shell router = Shell.in(ROUTER);
        int checkedSets = 0;
        for (int step = 0; step < 60; step++) {
            for (int i = random.nextInt(3); i >= 0; i--) {
                change("eni-" + step + '-' + i);
            }
            index = index.with(vpc());
            assertThat(bed.worker(Testbed.W1).reconcile(List.of(index), SERVICES))
                    .as("step %d", step)
                    .isEmpty();

            Predicate<Interface> remote =
                    eni -> !eni.tunnel().isEmpty() && !eni.tunnel().equals(Testbed.W1);
            assertThat(addressesIn(router.run("", "ip", "route", "show", "dev", "vx0")))
                    .containsExactlyInAnyOrderElementsOf(addresses(remote));
            String neighbours = router.run("", "ip", "neigh", "show", "dev", "vx0");
            String peers = router.run("", "bridge", "fdb", "show", "dev", "vx0");
            assertThat(addressesIn(neighbours)).containsExactlyInAnyOrderElementsOf(addresses(remote));
            interfaces.stream().filter(remote).forEach(eni -> {
                Tunnel tunnel = Tunnel.parse(eni.tunnel());
                assertThat(neighbours).contains(eni.privateIp() + " lladdr " + tunnel.mac());
                assertThat(peers).contains(tunnel.mac() + " dst " + tunnel.address());
            });
            String table = router.run("", "nft", "list", "table", "ip", "vpc");
            for (MatchResult rule : RULE.matcher(table).results().toList()) {
                int start = table.indexOf("set " + rule.group(1) + " {");
                assertThat(addressesIn(table.substring(start, table.indexOf("\n\t}", start))))
                        .as("step %d", step)
                        .containsExactlyInAnyOrderElementsOf(
                                addresses(eni -> eni.groups().contains("g" + rule.group(2))));
                checkedSets++;
            }
        }
        assertThat(checkedSets).isGreaterThan(60);
    }
}
