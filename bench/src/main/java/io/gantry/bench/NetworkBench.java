package io.gantry.bench;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the network mode awsvpc costs. */
@Command(
        name = "network",
        description = {
            "Measure awsvpc networking.",
            "Reports task startup compared with bridge mode, the delay of a security group change, and throughput between tasks compared with a veth pair."
        })
final class NetworkBench implements Callable<Integer> {
    private static final int HTTP_PORT = 80;
    private static final List<String> COMMAND = List.of(
            "/bin/busybox", "sh", "-c", "trap 'exit 0' TERM; /bin/busybox httpd -f -p " + HTTP_PORT + " & wait");
    private static final double RULE_GOAL_MILLIS = 1_000;

    /** Short, because a dropped SYN is repeated only after a second. */
    private static final Duration ALLOWED_TIMEOUT = Duration.ofMillis(100);

    /** Long, so that a slow probe does not count as a denied one. */
    private static final Duration DENIED_TIMEOUT = Duration.ofSeconds(2);

    @Mixin
    private Options options = new Options();

    @Option(names = "--tasks", paramLabel = "N", description = "tasks to start at once (default: ${DEFAULT-VALUE})")
    private int count = 50;

    @Override
    public Integer call() throws Exception {
        if (count < 1 || options.runs() < 1 || options.time().toSeconds() < 1) {
            throw new Unprepared("--tasks, --runs and --seconds must be at least 1.");
        }
        try (Scratch scratch = options.scratch()) {
            var engine = new ContainerEngine(scratch);
            Report report = options.report("network", "bridge tasks, a veth pair");
            Api api = LocalInstallation.start(scratch, "quickstart", 1, 2, "docker")
                    .api();
            JsonArray instances = enforcingInstances(api);
            api.ask(new ApiRequest("DeleteService", JsonObject.of("service", "hello", "force", true)));
            var tasks = new Tasks(api);
            for (String mode : List.of("awsvpc", "bridge")) {
                tasks.register(mode, mode, JsonObject.of("image", "gantry-sample:latest", "command", COMMAND));
            }
            var client = new AwsClient(api);
            List<String> subnets = client.ec2("DescribeSubnets", "subnetId");
            String group = client.ec2("CreateSecurityGroup&GroupName=bench&GroupDescription=bench", "groupId")
                    .getFirst();
            client.ec2("Authorize" + ingress(group, Namespace.IPERF_PORT), "return");
            var network = Map.of("awsvpcConfiguration", Map.of("subnets", subnets, "securityGroups", List.of(group)));
            var awsvpc = JsonObject.of("taskDefinition", "awsvpc", "networkConfiguration", network);
            start(report, tasks, awsvpc);

            var ends = new ArrayList<Namespace>();
            for (int instance : List.of(0, 0, 1)) {
                String task = tasks.launch(
                        "StartTask", awsvpc.copy().put("containerInstances", List.of(instances.getString(instance))));
                tasks.await("RUNNING", List.of(task));
                ends.add(namespace(scratch, engine, tasks.describe(task)));
            }
            changeRules(report, client, group, ends.get(0), ends.get(1));
            throughput(report, ends, Namespace.vethPair(scratch));
            report.end();
        }
        return 0;
    }

    private static JsonArray enforcingInstances(Api api) throws IOException {
        var emulated = JsonObject.of(
                "targetType",
                "container-instance",
                "attributeName",
                "gantry.network.mode",
                "attributeValue",
                "emulated");
        if (!api.ask(new ApiRequest("ListAttributes", emulated))
                .getJsonArray("attributes")
                .isEmpty()) {
            throw new Unprepared("This needs root and the packages iproute2, nftables, conntrack and iperf3.");
        }
        return api.ask(new ApiRequest("ListContainerInstances", new JsonObject()))
                .getJsonArray("containerInstanceArns");
    }

    /** The rest of an Authorize or Revoke action for a port, between members of the group. */
    private static String ingress(String group, int port) {
        return "SecurityGroupIngress&GroupId="
                + group
                + String.join(
                        "&IpPermissions.1.",
                        "",
                        "IpProtocol=tcp",
                        "FromPort=" + port,
                        "ToPort=" + port,
                        "Groups.1.GroupId=" + group);
    }

    private static Namespace namespace(Scratch scratch, ContainerEngine engine, JsonObject task) {
        JsonObject container = task.getJsonArray("containers").getJsonObject(0);
        Long pid = engine.client()
                .inspectContainerCmd(container.getString("runtimeId"))
                .exec()
                .getState()
                .getPidLong();
        String address =
                container.getJsonArray("networkInterfaces").getJsonObject(0).getString("privateIpv4Address");
        return new Namespace(scratch, Objects.requireNonNull(pid), address);
    }

    private void start(Report report, Tasks tasks, JsonObject awsvpc) throws Exception {
        var bridge = JsonObject.of("taskDefinition", "bridge");
        // Warms up the JVMs and builds the pause image.
        startSeconds(tasks, awsvpc);
        var ours = new ArrayList<Double>();
        var theirs = new ArrayList<Double>();
        for (int run = 0; run < options.runs(); run++) {
            theirs.add(startSeconds(tasks, bridge));
            ours.add(startSeconds(tasks, awsvpc));
        }
        report.add(count + " awsvpc tasks RUNNING, beside bridge", "s", ours, theirs);
    }

    private double startSeconds(Tasks tasks, JsonObject request) throws Exception {
        long began = System.nanoTime();
        var started = new ArrayList<String>();
        for (int i = 0; i < count; i++) {
            started.add(tasks.launch("RunTask", request));
        }
        tasks.await("RUNNING", started);
        double seconds = Measured.millisSince(began) / 1e3;
        tasks.stop(started);
        return seconds;
    }

    private void changeRules(Report report, AwsClient client, String group, Namespace from, Namespace to)
            throws Exception {
        if (from.connects(to, HTTP_PORT, DENIED_TIMEOUT)) {
            throw new IllegalStateException("a port that no rule allows is reachable");
        }
        var allowed = new ArrayList<Double>();
        var denied = new ArrayList<Double>();
        for (int run = 0; run < options.runs(); run++) {
            long began = System.nanoTime();
            client.ec2("Authorize" + ingress(group, HTTP_PORT), "return");
            Poll.until("an allowed connection", () -> from.connects(to, HTTP_PORT, ALLOWED_TIMEOUT));
            allowed.add(Measured.millisSince(began));
            began = System.nanoTime();
            client.ec2("Revoke" + ingress(group, HTTP_PORT), "return");
            Poll.until("a denied connection", () -> !from.connects(to, HTTP_PORT, DENIED_TIMEOUT));
            // The last probe was denied when it began, and then waited for its timeout.
            denied.add(Measured.millisSince(began) - DENIED_TIMEOUT.toMillis());
        }
        report.add("new rule in force, beside the goal", "ms", allowed, List.of(RULE_GOAL_MILLIS));
        report.add("revocation in force, beside the goal", "ms", denied, List.of(RULE_GOAL_MILLIS));
    }

    /** The first two tasks share a worker; the third has another. */
    private void throughput(Report report, List<Namespace> tasks, List<Namespace> veth) throws Exception {
        var local = new ArrayList<Double>();
        var tunneled = new ArrayList<Double>();
        var plain = new ArrayList<Double>();
        for (int run = 0; run < options.runs(); run++) {
            local.add(tasks.get(0).throughput(tasks.get(1), options.time()));
            tunneled.add(tasks.get(0).throughput(tasks.get(2), options.time()));
            plain.add(veth.get(0).throughput(veth.get(1), options.time()));
        }
        report.add("TCP on one worker, beside veth", "Gbit/s", local, plain);
        report.add("TCP between two workers, beside veth", "Gbit/s", tunneled, plain);
    }
}
