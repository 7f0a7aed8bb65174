package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A load balancer's address on a LAN of three machines and a client. Needs keepalived. */
@Tag("hosts")
final class BalancerFailoverIT {
    private static final String ADDRESS = "10.0.0.97";

    private Hosts hosts;
    private Host client;

    @Test
    void theAddressMovesWithoutAControlPlane(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        try (Hosts started = Hosts.start(directory, 4)) {
            hosts = started;
            client = hosts.get(4);
            for (int number : HostsInstallation.MACHINES) {
                hosts.get(number).environment.put("GANTRY_BALANCER_RANGE", "10.0.0.96/28");
            }
            var installation = new HostsInstallation(hosts);
            installation.configureClient(client, 1);
            Await.PROCESSES.until(
                    "three workers",
                    () -> client.attempt(
                                    "aws",
                                    "ecs",
                                    "list-container-instances",
                                    "--query",
                                    "length(containerInstanceArns)")
                            .output()
                            .strip()
                            .equals("3"));
            createBalancer();
            Await.PROCESSES.until("an answer", this::answers);
            Await.PROCESSES.until(
                    "two nodes",
                    () -> HostsInstallation.MACHINES.stream()
                                    .filter(this::runsVrrp)
                                    .count()
                            == 2);
            Await.PROCESSES.until("one holder", () -> holders().size() == 1);

            int first = holders().getFirst();
            hosts.get(first).run("sh", "-c", "kill -KILL $(cat worker/data-plane/lock)");
            Await.PROCESSES.until("the other node", () -> !holders().contains(first) && answers());
            Await.PROCESSES.until("the restarted node", () -> runsVrrp(first));

            installation.nodes.values().forEach(node -> node.kill());
            assertThat(answers()).isTrue();
            assertThat(holders()).hasSize(1);
            hosts.get(holders().getFirst()).run("ip", "link", "set", "eth0", "down");
            long start = System.nanoTime();
            Await.PROCESSES.until("the failover", this::answers);
            System.out.printf("The address answered again after %d ms%n", (System.nanoTime() - start) / 1_000_000);
        }
    }

    private void createBalancer() {
        String group = aws("ec2 create-security-group --group-name front --description front --query GroupId");
        aws("ec2 authorize-security-group-ingress --protocol tcp --port 80 --cidr 10.0.0.4/32 --group-id " + group);
        String subnets = aws("ec2 describe-subnets --query Subnets[:2].SubnetId");
        String[] balancer =
                aws("elbv2 create-load-balancer --name shop --query LoadBalancers[0].[LoadBalancerArn,DNSName] --security-groups "
                                + group
                                + " --subnets "
                                + subnets)
                        .split("\\s+", -1);
        assertThat(balancer[1]).isEqualTo(ADDRESS);
        aws("elbv2 create-listener --protocol HTTP --port 80 --default-actions"
                + " Type=fixed-response,FixedResponseConfig={StatusCode=200,ContentType=text/plain,MessageBody=shop}"
                + " --load-balancer-arn "
                + balancer[0]);
    }

    private String aws(String arguments) {
        return client.run(("aws --output text " + arguments).split("\\s+", -1)).strip();
    }

    private boolean answers() {
        return client.attempt("curl", "-s", "--connect-timeout", "0.3", "-m", "10", ADDRESS)
                .output()
                .strip()
                .equals("shop");
    }

    private boolean runsVrrp(int number) {
        return hosts.get(number)
                        .attempt("sh", "-c", "kill -0 $(cat worker/data-plane/vrrp.pid)")
                        .code()
                == 0;
    }

    private List<Integer> holders() {
        return HostsInstallation.MACHINES.stream()
                .filter(number -> hosts.get(number).run("ip", "-4", "address").contains(ADDRESS + '/'))
                .toList();
    }
}
