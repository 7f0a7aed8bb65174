package io.gantry.system;

import static io.gantry.system.HostsInstallation.MACHINES;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Fargate tasks on three machines, used from a fourth with the AWS CLI and curl. */
@Tag("hosts")
final class ThreeHostsIT {
    private static final Path PEER = Path.of("src/test/clients/peer.py").toAbsolutePath();
    private static final String DEFINITION = """
            {"family":"peer","requiresCompatibilities":["FARGATE"],"networkMode":"awsvpc",
             "cpu":"256","memory":"512","containerDefinitions":[{"name":"peer","image":"host",
             "command":["python3","-S","%s"],"portMappings":[{"containerPort":80}],
             "secrets":[{"name":"GREETING","valueFrom":"/greeting"}],
             "logConfiguration":{"logDriver":"awslogs","options":{"awslogs-group":"peers",
              "awslogs-region":"us-east-1","awslogs-stream-prefix":"ecs","awslogs-create-group":"true"}}}],
             "executionRoleArn":"arn:aws:iam::000000000000:role/execution"}
            """.formatted(PEER);

    private Hosts hosts;
    private Host client;

    private record Peer(String privateIp, String publicIp) {}

    @Test
    void tasksReachEachOtherAsGroupsAllowThroughALeaderKillAndWorkerRestarts(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws IOException {
        try (Hosts started = Hosts.start(directory, 4)) {
            hosts = started;
            client = hosts.get(4);
            var installation = new HostsInstallation(hosts);
            installation.configureClient(client, 1);
            aws("ecs register-task-definition --cli-input-json " + DEFINITION.replaceAll("\\s", ""));
            aws("ssm put-parameter --name /greeting --type SecureString --value hello");
            String web = createGroup("web");
            String other = createGroup("other");
            changeRule("authorize", web, web);
            awaitWorkers(3);
            List<Peer> peers = createService("web", web, MACHINES);
            Peer outsider = createService("other", other, List.of(1)).getFirst();
            String tasks = runningTasks("web");

            for (int from = 0; from < 3; from++) {
                assertAllowed(peers.get(from), peers.get((from + 1) % 3));
                assertAllowed(peers.get(from), peers.get((from + 2) % 3));
                assertDenied(outsider, peers.get(from));
                assertDenied(peers.get(from), outsider);
                ask(peers.get(from), "watch/" + peers.get((from + 1) % 3).privateIp());
            }
            // Only the client's address may call port 80. Exit code 28 is curl's timeout.
            assertThat(hosts.get(2)
                            .attempt("curl", "-sm1", peers.getFirst().publicIp())
                            .code())
                    .isEqualTo(28);

            int leader = installation.leader();
            installation.nodes.get(leader).kill();
            assertTrafficContinues(peers);
            int successor = installation.leader();
            assertThat(successor).isNotEqualTo(leader);
            installation.configureClient(client, successor);
            changeRule("authorize", web, other);
            peers.forEach(peer -> assertAllowed(outsider, peer));

            installation.workers.get(2).kill();
            installation.workers.get(3).stop();
            changeRule("revoke", web, other);
            assertTrafficContinues(peers);
            installation.startWorker(2);
            installation.startWorker(3);
            for (Peer peer : peers) {
                Await.PROCESSES.until(
                        "the rule is revoked", () -> call(outsider, peer).equals("timeout"));
            }
            Peer late = createService("late", web, List.of(2)).getFirst();
            peers.forEach(peer -> assertAllowed(peer, late));
            installation.startNode(leader);
            installation.awaitReady(leader);
            assertTrafficContinues(peers);
            assertThat(runningTasks("web")).isEqualTo(tasks);
            assertEachTaskLoggedItsSecretOnce(5);

            for (String service : List.of("web", "other", "late")) {
                aws("ecs delete-service --force --service " + service);
            }
            MACHINES.forEach(number -> awaitNoNetworkState(hosts.get(number)));
        }
    }

    private String aws(String arguments) {
        return client.run(("aws --output text " + arguments).split(" "));
    }

    private void awaitWorkers(int count) {
        Await.PROCESSES.until(
                "the workers have registered",
                () -> aws("ecs describe-clusters --query clusters[].registeredContainerInstancesCount")
                        .equals(String.valueOf(count)));
    }

    private String createGroup(String name) {
        String group = aws("ec2 create-security-group --query GroupId --description test --group-name " + name);
        aws("ec2 authorize-security-group-ingress --protocol tcp --port 80 --group-id %s --cidr %s/32"
                .formatted(group, client.address));
        return group;
    }

    private void changeRule(String verb, String group, String source) {
        aws("ec2 %s-security-group-ingress --protocol tcp --port 5432 --group-id %s --source-group %s"
                .formatted(verb, group, source));
    }

    /** A service with one task on each of the machines, whose tasks are returned in that order. */
    private List<Peer> createService(String name, String group, List<Integer> machines) {
        String zones =
                String.join(",", machines.stream().map(HostsInstallation::zone).toList());
        String subnets =
                aws("ec2 describe-subnets --query Subnets[].SubnetId --filters Name=availability-zone,Values=" + zones);
        aws(
                "ecs create-service --launch-type FARGATE --task-definition peer --service-name %s --desired-count %d --network-configuration awsvpcConfiguration={subnets=[%s],securityGroups=[%s],assignPublicIp=ENABLED}"
                        .formatted(name, machines.size(), subnets.replace('\t', ','), group));
        Await.PROCESSES.until(
                name + " runs",
                () -> aws("ecs describe-services --query services[0].runningCount --services " + name)
                        .equals(String.valueOf(machines.size())));
        List<Peer> peers = new ArrayList<>();
        String interfaces = aws(
                "ecs describe-tasks --query tasks[].attachments[].details[?name=='networkInterfaceId'].value --tasks "
                        + runningTasks(name));
        aws("ec2 describe-network-interfaces --query sort_by(NetworkInterfaces,&AvailabilityZone)[].[PrivateIpAddress,Association.PublicIp] --network-interface-ids "
                        + interfaces.replaceAll("\\s+", " "))
                .lines()
                .map(line -> line.split("\t", -1))
                .forEach(columns -> peers.add(new Peer(columns[0], columns[1])));
        assertThat(peers).hasSameSizeAs(machines);
        for (int index = 0; index < peers.size(); index++) {
            assertThat(hosts.get(machines.get(index)).run("ip", "-all", "netns", "exec", "ip", "-4", "-o", "address"))
                    .contains(" " + peers.get(index).privateIp() + "/");
        }
        return peers;
    }

    private String runningTasks(String service) {
        return aws("ecs list-tasks --query sort(taskArns) --service-name " + service)
                .replace('\t', ' ');
    }

    private String ask(Peer peer, String request) {
        // A task is RUNNING before its program listens.
        return client.run("curl", "-fsm20", "--retry", "5", "--retry-connrefused", peer.publicIp() + "/" + request);
    }

    private String call(Peer from, Peer to) {
        return ask(from, "call/" + to.privateIp());
    }

    /** Rules take effect asynchronously. The answer is the two addresses as the receiver saw them. */
    private void assertAllowed(Peer from, Peer to) {
        String expected = from.privateIp() + " " + to.privateIp();
        Await.PROCESSES.until(from + " reaches " + to, () -> call(from, to).equals(expected));
    }

    private void assertDenied(Peer from, Peer to) {
        assertThat(call(from, to)).as("%s calls %s", from, to).isEqualTo("timeout");
    }

    /** No exchange has failed since the watch began, and further ones succeed. */
    private void assertTrafficContinues(List<Peer> peers) {
        for (Peer peer : peers) {
            int before = exchanges(peer);
            Await.PROCESSES.until(peer + " makes progress", () -> exchanges(peer) > before + 5);
        }
    }

    private int exchanges(Peer peer) {
        String answer = ask(peer, "watched/");
        assertThat(answer).as("exchanges of %s", peer).containsOnlyDigits();
        return Integer.parseInt(answer);
    }

    private void assertEachTaskLoggedItsSecretOnce(int tasks) {
        String query = "logs filter-log-events --log-group-name peers --query events[].message";
        Await.PROCESSES.until("all have logged", () -> aws(query).split("\t", -1).length >= tasks);
        assertThat(aws(query).split("\t", -1)).hasSize(tasks).containsOnly("hello");
    }

    /** The table that counts the probes of other workers does not belong to tasks. */
    private static void awaitNoNetworkState(Host host) {
        Await.PROCESSES.until(
                "no namespace, device or rule is left on " + host.address,
                () -> host.run("ip", "netns", "list").isEmpty()
                        && !host.run("ip", "link").contains("gvpc")
                        && host.run("nft", "list", "tables")
                                .lines()
                                .filter(table -> table.contains("gantry_8703"))
                                .allMatch("table ip gantry_8703_probes"::equals));
    }
}
