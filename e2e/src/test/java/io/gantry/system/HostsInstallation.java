package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.system.Host.Daemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * "Three machines" of deploy/README.md on hosts 1 to 3, from the package's own example files and manual. It differs in
 * its paths, in the process engine, and in that no systemd runs.
 */
final class HostsInstallation {
    static final List<Integer> MACHINES = List.of(1, 2, 3);
    private static final Pattern MANUAL_SETTINGS =
            Pattern.compile("(?s)cat >>/etc/gantry/worker.yaml <<EOF\n(.*?)EOF\n");

    private final Hosts hosts;
    final Map<Integer, Daemon> nodes = new HashMap<>();
    final Map<Integer, Daemon> workers = new HashMap<>();

    /** Returns when the nodes are ready and the workers have been started. */
    HostsInstallation(Hosts hosts) throws IOException {
        this.hosts = hosts;
        for (int number : MACHINES) {
            configure(
                    number,
                    "control-plane.yaml",
                    example("conf/control-plane.yaml").replace("node-id: n1", "node-id: n" + number));
            startNode(number);
        }
        MACHINES.forEach(this::awaitReady);
        for (int number : MACHINES) {
            Files.copy(credentials(), hosts.get(number).directory.resolve("credentials"));
            configure(
                    number, "worker.yaml", example("conf/worker.yaml") + "engine: process\n" + networkSettings(number));
            startWorker(number);
        }
    }

    /** The manual's lines for the first machine, changed as it says for the others. */
    private static String networkSettings(int number) throws IOException {
        Matcher settings = MANUAL_SETTINGS.matcher(example("README.md"));
        assertThat(settings.find()).as("the manual turns awsvpc on").isTrue();
        return settings.group(1)
                .replace("10.0.0.1\n", "10.0.0." + number + "\n")
                .replace("10.0.0.192/28", "10.0.0." + (176 + 16 * number) + "/28")
                .replace("us-east-1a", zone(number));
    }

    static String zone(int number) {
        return "us-east-1" + "abc".charAt(number - 1);
    }

    private static String example(String file) throws IOException {
        return Files.readString(PackedProgram.directory().resolve(file));
    }

    private void configure(int number, String file, String text) throws IOException {
        Path directory = hosts.get(number).directory;
        Files.writeString(
                directory.resolve(file),
                text.replace("/var/lib/gantry", directory.toString()).replace("/etc/gantry", directory.toString()));
    }

    /** The root key pair, as an AWS credentials file. */
    Path credentials() {
        return hosts.get(1).directory.resolve("control-plane/root-credentials");
    }

    String endpoint(int number) {
        return "http://" + hosts.get(number).address + ":8700";
    }

    /** Points the AWS clients of a host at a node. */
    void configureClient(Host client, int node) {
        client.environment.put("AWS_ENDPOINT_URL", endpoint(node));
        client.environment.put("AWS_DEFAULT_REGION", "us-east-1");
        client.environment.put("AWS_SHARED_CREDENTIALS_FILE", credentials().toString());
    }

    void startNode(int number) throws IOException {
        nodes.put(number, start(number, "control-plane"));
    }

    void startWorker(int number) throws IOException {
        workers.put(number, start(number, "worker"));
    }

    private Daemon start(int number, String role) throws IOException {
        return hosts.get(number).start(role, Host.gantry(role, "--config", role + ".yaml"));
    }

    void awaitReady(int number) {
        Await.PROCESSES.until(
                "n" + number + " is ready",
                () -> hosts.get(number)
                                .attempt("curl", "-fs", endpoint(number) + "/readyz")
                                .code()
                        == 0);
    }

    /** Waits for a node that says that it leads. */
    int leader() {
        return Await.PROCESSES.value(
                "a leader",
                () -> MACHINES.stream().filter(this::leads).findFirst().orElse(null));
    }

    private boolean leads(int number) {
        String status = hosts.get(number)
                .attempt("curl", "-s", endpoint(number) + "/status")
                .output();
        return Pattern.compile("(?i)\"role\" *: *\"leader\"").matcher(status).find();
    }
}
