package io.gantry.worker.network;

import static io.gantry.worker.network.Testbed.W1;
import static io.gantry.worker.network.Testbed.W1B;
import static io.gantry.worker.network.Testbed.W2;
import static io.gantry.worker.network.Testbed.W3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.VpcNetwork.Group;
import io.gantry.common.model.VpcNetwork.Interface;
import io.gantry.common.model.VpcNetwork.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Sends real packets between three hosts. The tests that change the VPCs come last. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("not-quick")
class DataPlaneTest {
    private static final Rule ALL = new Rule(-1, -1, -1, "0.0.0.0/0", null);
    private static final Group WEB = new Group(
            "web",
            List.of(
                    new Rule(6, 79, 81, null, "client"),
                    new Rule(1, 8, -1, null, "client"),
                    new Rule(1, 3, 4, "10.0.0.0/8", null),
                    new Rule(50, -1, -1, "10.0.0.0/8", null),
                    new Rule(6, 80, 80, "::/0", null),
                    new Rule(6, 80, 80, null, "without-members"),
                    new Rule(6, 80, 80, "192.0.2.100/32", null)),
            List.of(ALL));
    private static final List<Group> GROUPS = List.of(
            new Group("client", List.of(), List.of(ALL)),
            WEB,
            new Group("db", List.of(new Rule(6, 5432, 5432, null, "web")), List.of(ALL)),
            new Group("open", List.of(ALL), List.of()));
    private static final Interface ANY = eni("any", W2, "10.0.1.17", "127.77.2.17", true, "open");
    private static final List<Interface> TASKS = List.of(
            eni("client", W1, "10.0.1.10", null, true, "client"),
            eni("near", W1, "10.0.1.11", "127.77.1.11", true, "web", "db"),
            eni("sibling", W1B, "10.0.1.13", null, true, "web"),
            eni("web", W2, "10.0.1.12", "192.0.2.212", true, "web"),
            eni("db", W3, "10.0.1.14", null, false, "db"),
            eni("nlb", W3, "10.0.1.99", null, false, "db"),
            ANY);
    private static final VpcNetwork A = vpc(101, TASKS, GROUPS)
            .withBalancers(List.of(
                    new VpcNetwork.Balancer("127.77.0.1", List.of("web", "near"), false),
                    new VpcNetwork.Balancer("127.77.0.2", List.of("web", "any"), false),
                    new VpcNetwork.Balancer("127.77.0.3", List.of("nlb"), true)));
    private static final VpcNetwork B = vpc(
                    102,
                    List.of(
                            eni("b-client", W1, "10.0.1.10", null, true, "client"),
                            eni("b-web", W2, "10.0.1.12", null, true, "open")),
                    GROUPS)
            .withBalancers(List.of(
                    new VpcNetwork.Balancer("127.77.0.4", List.of("b-web"), false),
                    new VpcNetwork.Balancer("192.0.2.100", List.of(), false)));

    private static Testbed bed;

    private static Interface eni(
            String task, String worker, String address, String publicIp, boolean egress, String... groups) {
        return new Interface("eni-" + task, task, worker, address, "10.0.1.0/24", publicIp, egress, List.of(groups));
    }

    private static VpcNetwork vpc(int vni, List<Interface> interfaces, List<Group> groups) {
        return new VpcNetwork("vpc-" + vni, vni, List.of("10.0.0.0/16"), List.copyOf(interfaces), groups);
    }

    @BeforeAll
    static void start() throws Exception {
        String obstacle = HostNetwork.unsupportedReason();
        assumeTrue(obstacle == null, "awsvpc cannot be enforced here: " + obstacle);
        bed = new Testbed();
        bed.start();
        bed.apply(A, B);
        bed.serve("h100", "0.0.0.0");
        bed.serve("h3", "127.0.0.1");
    }

    @AfterAll
    static void stop() throws Exception {
        if (bed != null) {
            bed.close();
        }
    }

    @Test
    void tasksReachEachOtherWithTheirOwnAddresses() throws Exception {
        assertThat(bed.call("client", "tcp:10.0.1.11:80")).isEqualTo("near 10.0.1.10");
        assertThat(bed.call("client", "tcp:10.0.1.13:80")).isEqualTo("sibling 10.0.1.10");
        assertThat(bed.call("client", "tcp:10.0.1.12:80")).isEqualTo("web 10.0.1.10");
        assertThat(bed.call("web", "tcp:10.0.1.14:5432")).isEqualTo("db 10.0.1.12");
        assertThat(bed.call("web", "tcp:10.0.1.11:5432")).isEqualTo("near 10.0.1.12");
    }

    @Test
    void securityGroupsDenyOtherPortsProtocolsSourcesAndEgress() throws Exception {
        assertThat(bed.isDenied("client", "tcp:10.0.1.12:5432")).isTrue();
        assertThat(bed.isDenied("client", "tcp:10.0.1.11:5432")).isTrue();
        assertThat(bed.isDenied("client", "udp:10.0.1.13:80")).isTrue();
        assertThat(bed.isDenied("client", "tcp:10.0.1.14:5432")).isTrue();
        assertThat(bed.isDenied("any", "tcp:192.0.2.100:80")).isTrue();
    }

    @Test
    void tasksReachTheBalancersOfTheirVpcByAddress() throws Exception {
        assertThat(bed.call("client", "tcp:127.77.0.1:80")).isEqualTo("near 10.0.1.10");
        assertThat(List.of(bed.call("client", "tcp:127.77.0.2:80"), bed.call("client", "tcp:127.77.0.2:80")))
                .containsExactlyInAnyOrder("web 10.0.1.10", "any 10.0.1.10");
        assertThat(bed.call("client", "udp:127.77.0.3:53")).isEqualTo("nlb 10.0.1.10");
        assertThat(bed.call("b-client", "tcp:127.77.0.4:80")).isEqualTo("b-web 10.0.1.10");
        assertThat(bed.isDenied("client", "tcp:127.77.0.1:5432"))
                .as("inbound rules")
                .isTrue();
        assertThat(bed.isDenied("any", "tcp:127.77.0.3:80"))
                .as("outbound rules")
                .isTrue();
        assertThat(bed.isDenied("b-client", "tcp:127.77.0.1:80"))
                .as("another VPC")
                .isTrue();
        assertThat(bed.isDenied("b-client", "tcp:192.0.2.100:80"))
                .as("internal")
                .isTrue();
    }

    @Test
    void vpcsWithTheSameRangeAreIsolated() throws Exception {
        assertThat(bed.call("b-client", "tcp:10.0.1.12:80")).isEqualTo("b-web 10.0.1.10");
        assertThat(bed.call("client", "tcp:10.0.1.17:80")).isEqualTo("any 10.0.1.10");
        assertThat(bed.isDenied("b-client", "tcp:10.0.1.17:80")).isTrue();
    }

    @Test
    void egressNeedsARouteButMetadataAndDnsDoNot() throws Exception {
        assertThat(bed.call("client", "tcp:192.0.2.100:80")).isEqualTo("h100 192.0.2.1");
        assertThat(bed.isDenied("db", "tcp:192.0.2.100:80")).isTrue();
        assertThat(bed.call("db", "udp:10.0.0.2:53")).isEqualTo("h100 192.0.2.3");
        assertThat(bed.call("any", "tcp:169.254.169.253:53")).isEqualTo("h100 192.0.2.2");
        assertThat(bed.call("db", "tcp:169.254.170.2:80")).startsWith("h3 ");
        assertThat(bed.isDenied("db", "tcp:169.254.170.2:5432")).isTrue();
    }

    @Test
    void publicAddressesAreSubjectToSecurityGroups() throws Exception {
        assertThat(bed.call("h100", "tcp:192.0.2.212:80")).isEqualTo("web 192.0.2.100");
        assertThat(bed.isDenied("h100", "tcp:192.0.2.212:5432")).isTrue();
        assertThat(bed.isDenied("h3", "tcp:192.0.2.212:80")).isTrue();
        assertThat(bed.call("h2", "tcp:127.77.2.17:80")).startsWith("any 169.254.");
        assertThat(bed.isDenied("h1", "tcp:127.77.1.11:80")).isTrue();
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void aNetworkAclWithoutEntriesCutsOffItsSubnet() throws Exception {
        bed.apply(A.withAcls(List.of(new VpcNetwork.SubnetAcl("10.0.1.0/24", false, true))), B);
        assertThat(bed.isDenied("h100", "tcp:192.0.2.212:80")).isTrue();
        assertThat(bed.isDenied("client", "tcp:192.0.2.100:80")).as("replies").isTrue();
        assertThat(bed.call("client", "tcp:10.0.1.12:80")).isEqualTo("web 10.0.1.10");
        assertThat(bed.call("db", "udp:10.0.0.2:53")).isEqualTo("h100 192.0.2.3");
        assertThat(bed.call("db", "tcp:169.254.170.2:80")).startsWith("h3 ");
        bed.apply(A, B);
        assertThat(bed.call("client", "tcp:192.0.2.100:80")).isEqualTo("h100 192.0.2.1");
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void trafficGoesOnWhileNewWorkersAdoptTheRouters() throws Exception {
        // UDP is not retransmitted, so one lost packet fails the test.
        Process client = bed.connect("client", "udp:10.0.1.17:5432", 10);
        assertThat(Testbed.ask(client)).isEqualTo("any 10.0.1.10");
        var restart = new FutureTask<Void>(() -> {
            bed.restartWorkers();
            bed.apply(A, B);
            return null;
        });
        Thread.ofPlatform().start(restart);
        while (!restart.isDone()) {
            assertThat(Testbed.ask(client)).isEqualTo("any 10.0.1.10");
            Thread.sleep(2);
        }
        restart.get();
        client.destroyForcibly().waitFor();
        assertThat(bed.call("h100", "tcp:192.0.2.212:80")).isEqualTo("web 192.0.2.100");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void aRevokedRuleStopsNewConnectionsOnly() throws Exception {
        Process open = bed.connect("client", "tcp:10.0.1.12:80", 10);
        assertThat(Testbed.ask(open)).isEqualTo("web 10.0.1.10");
        List<Group> groups = new ArrayList<>(GROUPS);
        groups.set(groups.indexOf(WEB), new Group("web", List.of(), List.of(ALL)));

        bed.apply(vpc(101, TASKS, groups), B);

        assertThat(bed.isDenied("client", "tcp:10.0.1.12:80")).isTrue();
        assertThat(Testbed.ask(open)).isEqualTo("web 10.0.1.10");
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void aReusedAddressInheritsNoFlows() throws Exception {
        assertThat(bed.call("client", "udp:10.0.1.17:80")).isEqualTo("any 10.0.1.10");
        List<Interface> tasks = new ArrayList<>(TASKS);
        int index = tasks.indexOf(ANY);

        tasks.set(index, eni("next", W2, "10.0.1.17", null, true, "web"));
        bed.apply(vpc(101, tasks, GROUPS), B);
        assertThat(bed.isDenied("client", "udp:10.0.1.17:80")).isTrue();
        assertThat(bed.call("client", "tcp:10.0.1.17:80")).isEqualTo("next 10.0.1.10");

        tasks.set(index, eni("moved", W3, "10.0.1.17", null, true, "web"));
        bed.apply(vpc(101, tasks, GROUPS), B);
        assertThat(bed.call("client", "tcp:10.0.1.17:80")).isEqualTo("moved 10.0.1.10");
    }

    @Test
    @Order(Order.DEFAULT + 4)
    void aBurstOfInterfacesDeletesOnlyTheFlowsOfReusedAddresses() throws Exception {
        assertThat(bed.call("client", "tcp:10.0.1.17:80")).isEqualTo("moved 10.0.1.10");
        assertThat(bed.call("web", "tcp:10.0.1.11:5432")).isEqualTo("near 10.0.1.12");
        assertThat(bed.call("client", "tcp:10.0.1.13:80")).isEqualTo("sibling 10.0.1.10");
        Shell router = Shell.in(new NetworkNames(Tunnel.parse(W1).port()).router(A));
        assertThat(router.run("", "conntrack", "-L")).contains("=10.0.1.17 ", "=10.0.1.12 ", "=10.0.1.13 ");

        List<Interface> tasks = new ArrayList<>(TASKS);
        tasks.removeIf(eni -> List.of("any", "web").contains(eni.task()));
        IntStream.concat(IntStream.of(12, 17), IntStream.range(100, 200))
                .forEach(host -> tasks.add(eni("new" + host, W3, "10.0.1." + host, null, true, "web")));
        assertThat(bed.worker(W1)
                        .reconcile(
                                List.of(IndexedVpc.of(vpc(101, tasks, GROUPS))),
                                new HostRules.Services(Testbed.ENDPOINT_PORT, "192.0.2.100")))
                .isEmpty();

        assertThat(router.run("", "conntrack", "-L"))
                .contains("=10.0.1.13 ")
                .doesNotContain("=10.0.1.17 ", "=10.0.1.12 ");
    }

    @Test
    @Order(Order.DEFAULT + 5)
    void workersWithLoopbackTunnelsReachEachOther() throws Exception {
        bed.apply(vpc(
                103,
                List.of(
                        eni("first", Testbed.LOOPBACK1, "10.0.1.10", null, true, "client"),
                        eni("second", Testbed.LOOPBACK2, "10.0.1.11", null, true, "web"),
                        eni("lan", W2, "10.0.1.12", "192.0.2.212", true, "web")),
                GROUPS));

        assertThat(bed.call("first", "tcp:10.0.1.11:80")).isEqualTo("second 10.0.1.10");
        assertThat(bed.isDenied("first", "tcp:10.0.1.11:5432")).isTrue();
    }

    @Test
    @Order(Order.DEFAULT + 6)
    void nothingIsLeftAfterTheLastTask() throws Exception {
        Shell host = bed.shell("h2");
        assertThat(host.run("", "ip", "neigh", "show", "proxy")).contains("192.0.2.212");

        bed.apply();

        assertThat(host.run("", "ip", "netns", "list")).doesNotContain("gantry-610");
        assertThat(host.run("", "ip", "-oneline", "link").lines()).hasSize(2);
        assertThat(host.run("", "ip", "neigh", "show", "proxy")).isEmpty();
        assertThat(host.run("", "ip", "route", "show", "table", "all")).doesNotContain("via");
        assertThat(host.run("", "nft", "list", "ruleset")).doesNotContainIgnoringCase("gantry");
        assertThat(host.run("", "iptables", "-S")).doesNotContain("GANTRY");
    }
}
