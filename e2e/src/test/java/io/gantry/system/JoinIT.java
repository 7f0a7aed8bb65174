package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three machines become a cluster with the commands that {@code gantry init} prints. A fourth has no identity. */
@Tag("hosts")
final class JoinIT {
    private static final String DEFINITION = """
            {"family":"idle","requiresCompatibilities":["FARGATE"],"networkMode":"awsvpc","cpu":"256","memory":"512",
             "containerDefinitions":[{"name":"idle","image":"host","command":["sleep","600"]}]}
            """;
    private static final String COUNTERS = """
            table ip probe {
              chain before { type filter hook input priority -300; udp dport 8703 ip saddr 10.0.0.4 counter; }
              chain after { type filter hook input priority 300; udp dport 8703 ip saddr 10.0.0.4 counter; }
            }
            """;

    /** Prints what a port does with a TLS client that has no certificate. */
    private static final String TLS_PROBE = """
            import socket, ssl, sys
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname = False
            context.verify_mode = ssl.CERT_NONE
            plain = socket.create_connection((sys.argv[1], int(sys.argv[2])), 30)
            try:
                print("data" if context.wrap_socket(plain).recv(1) else "rejected")
            except (ssl.SSLError, ConnectionError):
                print("rejected")
            """;

    private Host first;
    private Host outsider;
    private int tunnels;

    @Test
    void threeMachinesBecomeASecureClusterWithOneCommandEach(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        try (Hosts hosts = Hosts.start(directory, 4)) {
            first = hosts.get(1);
            outsider = hosts.get(4);
            String printed = first.run(setUp(first, "init"));
            assertThat(printed).contains("without systemd");
            Pattern.compile("export (\\w+)=(\\S+)")
                    .matcher(printed)
                    .results()
                    .forEach(each -> first.environment.put(each.group(1), each.group(2)));
            assertThat(first.environment.get("AWS_ENDPOINT_URL")).isEqualTo("https://10.0.0.1:8700");
            String node = joinCommand(printed, "node");
            String worker = joinCommand(printed, "worker");

            assertThat(first.run(setUp(first, worker))).contains("registered as");
            assertThat(hosts.get(2).run(setUp(hosts.get(2), node))).contains("one of 2");
            assertThat(hosts.get(3).run(setUp(hosts.get(3), node))).contains("one of 3");
            for (int number : HostsInstallation.MACHINES) {
                assertThat(hosts.get(number).run(setUp(hosts.get(number), worker)))
                        .contains("registered as arn:aws:ecs:us-east-1:");
                assertFiles(hosts.get(number), List.of(token(node), token(worker)));
            }
            Await.PROCESSES.until(
                    "the first worker knows the later nodes",
                    () -> first.attempt("cat", "var/lib/gantry/worker/nodes.json")
                            .output()
                            .contains("https://10.0.0.3:8700"));
            runTask();
            assertRepeatsChangeNothing(hosts.get(2), node, worker);
            for (int number : HostsInstallation.MACHINES) {
                assertPortsReject(hosts.get(number));
            }
            assertThat(tunnels)
                    .as("only the worker with the task has an open tunnel port")
                    .isEqualTo(1);
            assertBadTokensAreRejected(node, worker);

            first.run(Host.gantry("workers", "revoke", "ip-10-0-0-3"));
            assertFails(hosts.get(3), worker, "revoked");
            Await.PROCESSES.until(
                    "the worker logs why it is rejected",
                    () -> hosts.get(3)
                                    .attempt("grep", "-q", "revoked", "var/log/gantry/worker.log")
                                    .code()
                            == 0);
            assertThat(registeredWorkers()).isEqualTo("2");
            assertLeavesAndJoinsAgain(hosts.get(3), worker);
        }
    }

    private void assertLeavesAndJoinsAgain(Host third, String worker) {
        Path trust = third.directory.resolve("etc/docker/certs.d");
        assertThat(trust.resolve("10.0.0.1:8700/gantry.crt")).exists();
        assertThat(third.run(setUp(third, "leave --force"))).contains("no member any more");
        assertThat(trust).isEmptyDirectory();
        assertThat(third.attempt("pgrep", "java").output()).isEmpty();
        assertThat(first.run(Host.gantry("members", "list"))).doesNotContain("10.0.0.3");

        assertThat(third.run(setUp(third, worker + " --no-host-changes"))).contains("registered as");
        assertThat(trust).isEmptyDirectory();
    }

    static String[] setUp(Host host, String arguments) {
        List<String> all = new ArrayList<>(List.of(arguments.split(" ")));
        all.addAll(List.of("--root", host.directory.toString()));
        return Host.gantry(all.toArray(String[]::new));
    }

    static String joinCommand(String printed, String role) {
        Matcher command =
                Pattern.compile("gantry (join \\S+ --token " + role + "\\S+)").matcher(printed);
        assertThat(command.find()).as(printed).isTrue();
        return command.group(1);
    }

    private static String token(String command) {
        return command.substring(command.lastIndexOf(' ') + 1);
    }

    private String aws(String arguments) {
        return first.run(("aws --output text " + arguments).split(" "));
    }

    private String registeredWorkers() {
        return aws("ecs describe-clusters --query clusters[].registeredContainerInstancesCount");
    }

    private static void assertFiles(Host host, List<String> tokens) throws IOException {
        for (String service : List.of("control-plane", "worker")) {
            assertThat(host.directory.resolve("etc/systemd/system/gantry-" + service + ".service"))
                    .content()
                    .contains("ExecStart=" + Host.gantry(service)[0] + ' ' + service);
        }
        Path key = host.directory.resolve("etc/gantry/worker-credentials");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                .isEqualTo("rw-------");
        assertThat(key)
                .content()
                .isNotEqualTo(
                        Files.readString(host.directory.resolve("var/lib/gantry/control-plane/root-credentials")));
        for (String token : tokens) {
            // Exit code 1 is grep's for no match.
            assertThat(host.attempt("grep", "-rl", token.split("\\.", -1)[1], "etc", "var")
                            .code())
                    .as("no file holds a token's secret")
                    .isEqualTo(1);
        }
    }

    private void runTask() {
        assertThat(registeredWorkers()).isEqualTo("3");
        first.waiveMissingWireGuard("");
        aws("ecs register-task-definition --cli-input-json " + DEFINITION.replaceAll("\\s", ""));
        String subnet = aws("ec2 describe-subnets --query Subnets[0].SubnetId");
        String task = aws(
                "ecs run-task --task-definition idle --launch-type FARGATE --query tasks[0].taskArn --network-configuration awsvpcConfiguration={subnets=[%s]}"
                        .formatted(subnet));
        Await.PROCESSES.until(
                "the task runs",
                () -> aws("--endpoint-url https://10.0.0.3:8700 ecs describe-tasks --query tasks[0].lastStatus --tasks "
                                + task)
                        .equals("RUNNING"));
    }

    private void assertRepeatsChangeNothing(Host second, String node, String worker) {
        String[] checksums = {
            "bash", "-c", "sha256sum etc/gantry/* var/lib/gantry/*.pid var/lib/gantry/control-plane/tls/*"
        };
        String before = first.run(checksums) + second.run(checksums);
        assertThat(joinCommand(first.run(setUp(first, "init")), "node"))
                .contains("10.0.0.2:8700")
                .doesNotContain(token(node));
        assertThat(second.run(setUp(second, node))).contains("one of 3");
        second.run(setUp(second, worker));
        assertFails(second, withOtherPin(worker), "belongs to an existing installation");
        assertThat(first.run(checksums) + second.run(checksums)).isEqualTo(before);
    }

    private void assertPortsReject(Host host) throws IOException {
        String api = host.address + ":8700";
        assertThat(outsider.run("curl", "-s", "http://" + api + "/status")).contains("requires HTTPS");
        for (String path : List.of("/status", "/metrics")) {
            assertThat(outsider.run("curl", "-sk", "https://" + api + path)).contains("status-token");
        }
        for (String path : List.of("/", "/gantry/create-join-token", "/gantry/snapshot", "/gantry/join")) {
            String reply = outsider.run(
                    "curl",
                    "-sk",
                    "-w",
                    " %{http_code}",
                    "-d",
                    "{}",
                    "-H",
                    "Content-Type: application/x-amz-json-1.1",
                    "-H",
                    "X-Amz-Target: AmazonEC2ContainerServiceV20141113.ListClusters",
                    "https://" + api + path);
            assertThat(reply).as(path).containsPattern("(MissingAuthenticationToken|AccessDenied).* 40[03]$");
        }
        for (String port : List.of("8701", "8702")) {
            assertThat(outsider.run("python3", "-c", TLS_PROBE, host.address, port))
                    .isEqualTo("rejected");
            // curl's codes for a connection that was closed, reset, or answered with a TLS alert.
            assertThat(outsider.attempt("curl", "-sm30", "http://" + host.address + ':' + port)
                            .code())
                    .isIn(52, 56, 1);
        }
        if (host.run("ss", "-Hlun", "sport = :8703").isEmpty()) {
            return;
        }
        tunnels++;
        host.run(
                "nft",
                "-f",
                Files.writeString(host.directory.resolve("probe.nft"), COUNTERS).toString());
        outsider.run("bash", "-c", "echo probe >/dev/udp/" + host.address + "/8703");
        Await.PROCESSES.until(
                "the packet arrives",
                () -> host.run("nft", "list", "chain", "ip", "probe", "before").contains("packets 1 "));
        assertThat(host.run("nft", "list", "chain", "ip", "probe", "after")).contains("packets 0 ");
    }

    private void assertBadTokensAreRejected(String node, String worker) {
        String expired = joinCommand(first.run(Host.gantry("token", "worker", "--expires", "1s")), "worker");
        Instant expiry = Instant.now().plusSeconds(1);
        Await.PROCESSES.until("the token expires", () -> Instant.now().isAfter(expiry));
        assertFails(outsider, expired, "The join token expired at");
        assertFails(outsider, worker.replace("worker.", "node."), "cannot join a node");
        assertFails(outsider, node.replace(token(node).split("\\.", -1)[1], "0".repeat(32)), "is not valid");
        assertFails(outsider, withOtherPin(node), "The token was not sent");
        assertFails(outsider, node.substring(0, node.length() - 1), "incomplete");
        assertThat(outsider.directory.resolve("etc")).doesNotExist();
    }

    private static String withOtherPin(String command) {
        return command.substring(0, command.lastIndexOf('.') + 1) + "0".repeat(64);
    }

    private static void assertFails(Host host, String arguments, String message) {
        Result result = host.attempt(setUp(host, arguments));
        assertThat(result.output()).contains(message);
        assertThat(result.code()).isEqualTo(1);
    }
}
