package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Firewalls that Gantry knows nothing of. Host 1 is a node, 3 a worker, and 2 both. */
@Tag("hosts")
final class DoctorIT {
    private static final String FIREWALL = """
            table ip wall {
              chain input {
                type filter hook input priority 10
                ip daddr 10.0.0.2 ip saddr 10.0.0.1 tcp dport { 8701, 8702 } tcp flags syn drop
                ip daddr 10.0.0.2 ip saddr 10.0.0.3 tcp dport 8700 drop
                ip daddr 10.0.0.3 udp dport 8703 drop
                ip protocol 112 drop
                iifname eth0 tcp dport 61080 drop
                iifname "gvpc*" tcp dport 51679 reject
              }
            }
            """;

    private static final List<String> FINDINGS = List.of(
            "node ip-10-0-0-2: TCP 8700 (the API) is not reachable from 10.0.0.3",
            "node ip-10-0-0-2: TCP 8701 (Raft) is not reachable from 10.0.0.1",
            "node ip-10-0-0-2: TCP 8702 (Hazelcast) is not reachable from 10.0.0.1",
            "worker ip-10-0-0-3: UDP 8703 (VXLAN) from 10.0.0.2 does not arrive",
            "worker ip-10-0-0-2: VRRP from 10.0.0.3 does not arrive",
            "worker ip-10-0-0-3: VRRP from 10.0.0.2 does not arrive",
            "worker ip-10-0-0-2, worker ip-10-0-0-3: more than one worker holds the balancer address 10.0.0.97",
            "the load balancer at 10.0.0.97:80 is not reachable from 10.0.0.1",
            "tasks in network mode awsvpc do not reach the credentials endpoint");

    private Host first;

    @Test
    void eachBlockedPathIsNamedUntilItIsOpened(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        try (Hosts hosts = Hosts.start(directory, 3)) {
            first = hosts.get(1);
            List<Host> workers = List.of(hosts.get(2), hosts.get(3));
            install(workers);
            for (Host host : workers) {
                Path rules = Files.writeString(host.directory.resolve("wall.nft"), FIREWALL);
                host.run("nft", "-f", rules.toString());
            }
            deploy();

            Await.PROCESSES.value(
                    "all findings", this::status, printed -> FINDINGS.stream().allMatch(printed::contains));
            assertThat(status()).doesNotContain("ip-10-0-0-2: UDP", "node ip-10-0-0-1: ");
            var worker = workers.getLast().attempt(gantry(workers.getLast(), "doctor"));
            assertThat(worker.output())
                    .contains(
                            "nodes: the node at 10.0.0.2:8700 is not reachable",
                            "admit UDP 8703 from 10.0.0.2 in your firewall",
                            "vrrp: VRRP from 10.0.0.2")
                    .doesNotContain("Raft");
            assertThat(worker.code()).isEqualTo(1);
            assertThat(workers.getFirst()
                            .attempt(gantry(workers.getFirst(), "doctor"))
                            .output())
                    .contains("admit TCP 8701 from 10.0.0.1 in your firewall");

            // It also removes the rules that count the probes.
            workers.forEach(host -> host.run("nft", "flush", "ruleset"));
            Await.PROCESSES.until("no error", () -> !status().contains("\nerror "));
            assertThat(workers.getFirst().run(gantry(workers.getFirst(), "doctor")))
                    .containsPattern("\nok .*clock.*nodes, ports.*tunnel, vrrp");

            Host stopped = workers.getLast();
            stopped.run("pkill", "-f", "worker --confi[g] " + stopped.directory);
            Await.PROCESSES.until(
                    "the finding about the stopped worker",
                    () -> stopped.attempt(gantry(stopped, "doctor"))
                            .output()
                            .contains("nodes: the worker is not connected"));
        }
    }

    private void install(List<Host> workers) {
        String printed = first.run(gantry(first, "init --balancer-range 10.0.0.96/28"));
        Pattern.compile("export (\\w+)=(\\S+)")
                .matcher(printed)
                .results()
                .forEach(each -> first.environment.put(each.group(1), each.group(2)));
        workers.getFirst().run(gantry(workers.getFirst(), joinCommand(printed, "node")));
        for (Host host : workers) {
            // These hosts have no cgroups.
            assertThat(host.run(gantry(host, joinCommand(printed, "worker"))))
                    .contains("cgroups: /sys/fs/cgroup lacks the controllers cpu, memory, pids");
        }
        assertThat(first.run(Host.gantry("workers"))).contains(" ip-10-0-0-2 ", " ip-10-0-0-3 ");
        first.waiveMissingWireGuard("");
    }

    private void deploy() {
        String subnets = aws("ec2 describe-subnets --query Subnets[:2].SubnetId");
        String balancer = aws(
                "elbv2 create-load-balancer --name shop --query LoadBalancers[0].LoadBalancerArn --subnets " + subnets);
        aws(
                "elbv2 create-listener --protocol HTTP --port 80 --default-actions Type=fixed-response,FixedResponseConfig={StatusCode=200,ContentType=text/plain} --load-balancer-arn "
                        + balancer);
        aws(
                "ecs register-task-definition --family idle --network-mode awsvpc --container-definitions name=idle,image=host,memory=32,command=sleep,600");
        aws("ecs run-task --task-definition idle --network-configuration awsvpcConfiguration={subnets=[%s]}"
                .formatted(subnets.split("\\s+", -1)[0]));
    }

    /** Waits first, as findings change only every few seconds. */
    private String status() {
        first.run("sleep", "4");
        return first.run(Host.gantry("status"));
    }

    private String aws(String arguments) {
        return first.run(("aws --output text " + arguments).split("\\s+", -1));
    }

    private static String[] gantry(Host host, String arguments) {
        return Host.gantry((arguments + " --root " + host.directory).split(" ", -1));
    }

    private static String joinCommand(String printed, String role) {
        Matcher command =
                Pattern.compile("gantry (join \\S+ --token " + role + ".*)").matcher(printed);
        assertThat(command.find()).as(printed).isTrue();
        return command.group(1);
    }
}
