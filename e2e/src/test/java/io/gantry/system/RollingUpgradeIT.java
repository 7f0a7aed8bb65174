package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.gantry.common.time.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;

/**
 * Upgrades the real release 0.4.0 one process at a time, and rolls a node and a worker back on the way. Meanwhile
 * clients call a Fargate service through a balancer and through Service Connect, a database, a queue and the API. Each
 * mix of releases replaces the service's tasks.
 */
@Tag("upgrades")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class RollingUpgradeIT extends BalancedSite {
    private static final String CALLER = "caller";
    private static final int CALLER_PORT = 81;
    private static final String RELAY = """
            $b mkdir /site/cgi-bin
            $b cat >/site/cgi-bin/back <<'END'
            #!/bin/busybox sh
            answer=$(/bin/busybox wget -qO- http://back/ 2>&1)
            /bin/busybox printf 'Content-Length: %d\\r\\n\\r\\n%s' ${#answer} "$answer"
            END
            $b chmod +x /site/cgi-bin/back;""";

    private UpgradeInstallation site;

    @Test
    void noRequestFails() throws Exception {
        try (var installation = new UpgradeInstallation("0.4.0")) {
            site = installation;
            site.buildImages("postgres");
            site.quickstartOldRelease("docker");
            ecs = site.ecs("n1");
            ec2 = site.client(Ec2Client.builder(), "n1");
            elb = site.client(ElasticLoadBalancingV2Client.builder(), "n1");
            var database = new SqlLoad(site);
            try (var calls = new ApiLoad(site)) {
                createCaller(create("ECS"));
                Await.PROCESSES.value("an answer by both ways", this::get, "one"::equals);
                database.start();
                calls.start();

                assertAll(this::upgrade, calls::verify, database::verify);
            }
        }
    }

    private void upgrade() throws Exception {
        underLoad("the upgrade of one node and one worker", () -> {
            restart(site::current, "n1");
            restartWorkers(site::current, "w1");
            deploy("two");
        });
        underLoad("their rollback", () -> {
            restartWorkers(site::old, "w1");
            restart(site::old, "n1");
            assertThat(site.status("n1").path("release").asString()).startsWith("0.4.0");
        });
        underLoad("the upgrade of the nodes", () -> {
            restart(site::current, "n1", "n2");
            assertThat(site.levels()).containsOnly(4);
            restart(site::current, "n3");
            site.awaitCurrentLevel();
            deploy("three");
        });
        underLoad("the upgrade of the workers", () -> {
            restartWorkers(site::current, "w1", "w2");
            deploy("one");
        });
    }

    /** The answer of the service through the caller, unless a direct request has failed. */
    @Override
    String get() {
        String direct = super.get();
        return direct.startsWith("failed") ? direct : get(address, CALLER_PORT, "/cgi-bin/back");
    }

    private void restart(UpgradeInstallation.Launcher release, String... members) throws Exception {
        for (String member : members) {
            RecordedQueue.log("restarting " + member);
            System.out.print(release.run("restart", member));
        }
    }

    /** Also waits until their data planes have been replaced. */
    private void restartWorkers(UpgradeInstallation.Launcher release, String... workers) throws Exception {
        List<Path> replaced = Stream.of(workers)
                .map(worker -> site.home().resolve("data/" + worker + "/data-plane"))
                .flatMap(main -> Stream.of(main.resolve("desired.json"), main.resolve("alternate/desired.json")))
                .filter(Files::exists)
                .toList();
        assertThat(replaced).hasSameSizeAs(workers);
        restart(release, workers);
        Await.seconds(300)
                .until("the end of the old data planes", () -> replaced.stream().noneMatch(Files::exists));
    }

    /** The caller shares the balancer's security group, which is the only one that the service admits. */
    private void createCaller(LoadBalancer balancer) {
        ecs.updateCluster(r -> r.cluster(NAME).serviceConnectDefaults(d -> d.namespace("shop")));
        ecs.updateService(r -> r.cluster(NAME)
                .service(NAME)
                .serviceConnectConfiguration(c -> c.enabled(true)
                        .services(s -> s.portName("http")
                                .clientAliases(a -> a.dnsName("back").port(80)))));
        awaitDeployed(NAME);
        ec2.authorizeSecurityGroupIngress(r -> r.groupId(front)
                .ipPermissions(
                        FROM_LOOPBACK.copy(p -> p.fromPort(CALLER_PORT).toPort(CALLER_PORT)),
                        IpPermission.builder()
                                .ipProtocol("-1")
                                .userIdGroupPairs(g -> g.groupId(front))
                                .build()));
        String group = createGroup(CALLER);
        listen(balancer, CALLER_PORT, group);
        List<String> subnets =
                service(NAME).networkConfiguration().awsvpcConfiguration().subnets();
        ecs.createService(r -> r.cluster(NAME)
                .serviceName(CALLER)
                .taskDefinition(register(CALLER, CALLER, RELAY))
                .desiredCount(2)
                .launchType("FARGATE")
                .healthCheckGracePeriodSeconds(60)
                .networkConfiguration(
                        n -> n.awsvpcConfiguration(v -> v.subnets(subnets).securityGroups(front)))
                .serviceConnectConfiguration(c -> c.enabled(true))
                .loadBalancers(b -> b.targetGroupArn(group).containerName("web").containerPort(8080)));
        awaitDeployed(CALLER);
    }

    private void deploy(String version) {
        ecs.updateService(r -> r.cluster(NAME).service(NAME).taskDefinition(register(version)));
        awaitDeployed(NAME);
        assertThat(get()).isEqualTo(version);
    }

    private void awaitDeployed(String name) {
        Await.seconds(300)
                .value(
                        "the deployment of " + name,
                        () -> service(name).deployments(),
                        all -> all.size() == 1
                                && "COMPLETED".equals(all.getFirst().rolloutStateAsString()));
    }

    private Service service(String name) {
        return ecs.describeServices(r -> r.cluster(NAME).services(name))
                .services()
                .getFirst();
    }
}
