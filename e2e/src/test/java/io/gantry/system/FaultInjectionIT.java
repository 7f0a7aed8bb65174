package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.time.Await;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.ServiceConnectClientAlias;
import software.amazon.awssdk.services.ecs.model.ServiceConnectService;
import software.amazon.awssdk.services.ecs.model.Task;

/** Observes from inside real containers what the endpoints and the lab's faults in tasks do. */
@Tag("failover")
class FaultInjectionIT {
    private static final String REGION = "ap-southeast-7";
    private static final String CLUSTER = "faults";
    private static final String SCRIPT =
            "b=/bin/busybox; $b mkdir /site; echo up >/site/index.html; $b head -c 200000 /dev/zero >/site/big; $b httpd -f -p 80 -h /site & trap 'kill $!' TERM; wait";

    private static SharedInstallation shared;
    private static EcsClient ecs;

    /** Takes the experiments' load, which is not under test. */
    private static HttpServer sink;

    @BeforeAll
    static void deploy() throws Exception {
        shared = SharedInstallation.get();
        sink = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        sink.start();
        ecs = shared.client(EcsClient.builder(), 1, REGION);
        String subnet = shared.client(Ec2Client.builder(), 1, REGION)
                .describeSubnets()
                .subnets()
                .getFirst()
                .subnetId();
        ecs.createCluster(r -> r.clusterName(CLUSTER).serviceConnectDefaults(d -> d.namespace("faults")));
        var web = ContainerDefinition.builder()
                .name("web")
                .image(SharedInstallation.IMAGE)
                .command("/bin/busybox", "sh", "-c", SCRIPT)
                .portMappings(
                        PortMapping.builder().name("http").containerPort(80).build())
                .build();
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("awsvpc")
                .enableFaultInjection(true)
                .requiresCompatibilitiesWithStrings("FARGATE")
                .cpu("256")
                .memory("512")
                .containerDefinitions(web));
        for (String name : List.of("back", "front")) {
            var endpoint = ServiceConnectService.builder()
                    .portName("http")
                    .discoveryName(name)
                    .clientAliases(ServiceConnectClientAlias.builder()
                            .dnsName(name)
                            .port(80)
                            .build())
                    .build();
            ecs.createService(r -> r.cluster(CLUSTER)
                    .serviceName(name)
                    .taskDefinition("web")
                    .desiredCount(1)
                    .launchType("FARGATE")
                    .networkConfiguration(n -> n.awsvpcConfiguration(v -> v.subnets(subnet)))
                    .serviceConnectConfiguration(c -> c.enabled(true).services(endpoint)));
        }
        Await.PROCESSES.until("Service Connect", () -> answers("back"));
    }

    @AfterAll
    static void delete() {
        sink.stop(0);
        List.of("back", "front")
                .forEach(name ->
                        ecs.deleteService(r -> r.cluster(CLUSTER).service(name).force(true)));
    }

    @Test
    void aTaskDisturbsItsOwnNetwork() throws Exception {
        String back = address("back");
        String egress = "{'Port':80,'Protocol':'tcp','TrafficType':'egress'}";
        assertThat(call("front", "blackhole-port/start", egress)).isEqualTo("200 {'Status':'running'}");
        assertThat(answers(back)).isFalse();
        assertThat(lossPercent(back)).isZero();

        assertThat(shared.gantry.run("kill", "w1", "w2").code()).isZero();
        assertThat(shared.gantry.run("up").code()).isZero();
        assertThat(call("front", "blackhole-port/status", egress)).isEqualTo("200 {'Status':'running'}");
        assertThat(call("front", "blackhole-port/stop", egress)).isEqualTo("200 {'Status':'stopped'}");
        Await.PROCESSES.until("the egress blackhole's end", () -> answers(back));

        String loss = "{'LossPercent':100,'Sources':['0.0.0.0/0']}";
        String latency = "{'DelayMilliseconds':60000,'JitterMilliseconds':0,'Sources':['" + back + "']}";
        assertThat(call("front", "packet-loss/start", loss)).isEqualTo("200 {'Status':'running'}");
        assertThat(lossPercent(back)).isEqualTo(100);
        assertThat(call("front", "latency/start", latency))
                .startsWith("409")
                .contains("already one network packet loss");
        assertThat(call("back", "packet-loss/status", "")).isEqualTo("200 {'Status':'not-running'}");
        assertThat(call("front", "packet-loss/stop", "")).isEqualTo("200 {'Status':'stopped'}");
        assertThat(lossPercent(back)).isZero();

        if (hasNetem()) {
            assertThat(call("front", "latency/start", latency)).isEqualTo("200 {'Status':'running'}");
            assertThat(lossPercent(back)).isEqualTo(100);
        } else {
            assertThat(call("front", "latency/start", latency))
                    .startsWith("500")
                    .contains("sch_netem");
        }
        assertThat(call("front", "latency/stop", "")).isEqualTo("200 {'Status':'stopped'}");

        String ingress = egress.replace("egress", "ingress");
        assertThat(call("back", "blackhole-port/start", ingress)).isEqualTo("200 {'Status':'running'}");
        assertThat(answers(back)).isFalse();
        replace("back");
        Await.PROCESSES.until("a task without the fault", () -> answers(address("back")));
        assertThat(call("back", "blackhole-port/status", ingress)).isEqualTo("200 {'Status':'not-running'}");
    }

    @Test
    void aCutCoversNewTasksAndEndsWhenTheCommandIsInterrupted() throws Exception {
        var run = experiment("cut", "{kind: cut-path, peer: back, at: 0s, duration: 20m}");
        try {
            Await.PROCESSES.until("the cut", () -> lossPercent(address("back")) == 100);
            assertThat(answers("back")).isFalse();
            replace("back");
            replace("front");
            assertThat(answers(address("back"))).isFalse();
            assertThat(run).isNotDone();
        } finally {
            interrupt("cut");
        }
        Await.PROCESSES.until("the cut's end", () -> answers("back"));
    }

    @Test
    void aPathLosesAndThrottles() throws Exception {
        String back = address("back");
        var lossy = experiment("loss", "{kind: degrade-path, peer: back, loss: 30%, at: 0s, duration: 15s}");
        Await.PROCESSES.until("the loss", () -> lossPercent(back) > 20);
        assertThat(lossPercent(back)).isBetween(15, 85);
        assertPassed(lossy);
        assertThat(lossPercent(back)).isZero();

        // The shell reports the killed download before or after the count.
        String download = "exec 2>/dev/null; $b timeout 4 $b wget -qO- http://" + back + "/big | $b wc -c";
        var slow = experiment("slow", "{kind: degrade-path, peer: back, bandwidth: 80kbit, at: 0s, duration: 15s}");
        Await.PROCESSES.until("the limit", () -> in("front", download).matches("[0-9]{4,5}"));
        assertPassed(slow);
        assertThat(in("front", download)).isEqualTo("200000");

        var delayed = experiment("delay", "{kind: degrade-path, peer: back, delay: 1m, at: 0s, duration: 15s}");
        if (hasNetem()) {
            Await.PROCESSES.until("the delay", () -> lossPercent(back) == 100);
            assertPassed(delayed);
        } else {
            assertThat(delayed.get().output()).contains("lacks the module sch_netem");
            assertThat(delayed.get().code()).isEqualTo(2);
        }
    }

    @Test
    void pressureCountsAgainstTheTaskAndEnds() throws Exception {
        long before = cpuMillis();
        var run = experiment(
                "pressure",
                "{kind: cpu-pressure, processes: 2, at: 0s, duration: 20m}, {kind: memory-pressure, memory: 25%, at: 0s, duration: 20m}");
        try {
            Await.PROCESSES.until("the CPU use", () -> cpuMillis() > before + 3_000 && memoryMib() >= 128);
            assertThat(memoryMib()).isLessThan(160);
            assertThat(run).isNotDone();
        } finally {
            interrupt("pressure");
        }
        Await.PROCESSES.until("the pressure's end", () -> memoryMib() < 32 && stressors() == 0);

        String victim = task("front").taskArn();
        var full = experiment("full", "{kind: memory-pressure, memory: 100%, at: 0s, duration: 10s}");
        if (new ProcessBuilder("sh", "-c", "echo -999 >/proc/self/oom_score_adj")
                        .start()
                        .waitFor()
                == 0) {
            Container killed = Await.PROCESSES.value("the kill", () -> {
                Container container = ecs.describeTasks(r -> r.cluster(CLUSTER).tasks(victim))
                        .tasks()
                        .getFirst()
                        .containers()
                        .getFirst();
                return container.exitCode() == null ? null : container;
            });
            assertThat(killed.reason()).contains("OutOfMemory");
        }
        assertPassed(full);
        Await.PROCESSES.until("the recovery", () -> stressors() == 0 && answers("back"));
    }

    private static CompletableFuture<Result> experiment(String name, String faults) throws IOException {
        Path file = Files.writeString(shared.gantry.directory().resolve("inject-" + name + ".yaml"), """
                name: %s
                service: front
                url: http://127.0.0.1:%d/
                duration: %s
                load: {rate: 1}
                faults: [%s]
                expect: {error-rate: 100%%}
                """.formatted(
                        name, sink.getAddress().getPort(), faults.contains("20m") ? "21m" : "17s", faults));
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return shared.gantry.run(
                                "chaos",
                                "run",
                                file.toString(),
                                "--region",
                                REGION,
                                "--cluster",
                                CLUSTER,
                                "--report",
                                file + ".html");
                    } catch (IOException | InterruptedException failed) {
                        throw new IllegalStateException(failed);
                    }
                },
                task -> Thread.ofPlatform().start(task));
    }

    private static void assertPassed(CompletableFuture<Result> run) throws Exception {
        assertThat(run.get().code()).as(run.get().output()).isZero();
    }

    private static void interrupt(String experiment) {
        ProcessHandle.current()
                .descendants()
                .filter(process -> commandLine(process).contains("inject-" + experiment + ".yaml"))
                .forEach(ProcessHandle::destroy);
    }

    private static String commandLine(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"), StandardCharsets.ISO_8859_1);
        } catch (IOException gone) {
            return "";
        }
    }

    private static long stressors() {
        return ProcessHandle.allProcesses()
                .filter(process -> commandLine(process).contains("\0gantry-stressor\0"))
                .count();
    }

    private static boolean hasNetem() throws Exception {
        return new ProcessBuilder("unshare", "--net", "tc", "qdisc", "add", "dev", "lo", "root", "netem")
                        .start()
                        .waitFor()
                == 0;
    }

    private static Task task(String service) {
        return Await.PROCESSES.value("a task of " + service, () -> {
            List<String> arns =
                    ecs.listTasks(r -> r.cluster(CLUSTER).serviceName(service)).taskArns();
            return arns.isEmpty()
                    ? null
                    : ecs.describeTasks(r -> r.cluster(CLUSTER).tasks(arns)).tasks().stream()
                            .filter(task -> task.lastStatus().equals("RUNNING"))
                            .findFirst()
                            .orElse(null);
        });
    }

    private static void replace(String service) {
        String arn = task(service).taskArn();
        ecs.stopTask(r -> r.cluster(CLUSTER).task(arn));
        assertThat(task(service).taskArn()).isNotEqualTo(arn);
    }

    private static String address(String service) {
        return task(service)
                .containers()
                .getFirst()
                .networkInterfaces()
                .getFirst()
                .privateIpv4Address();
    }

    private static String in(String service, String script, String... arguments) {
        var command = new ArrayList<>(List.of(
                "timeout",
                "60",
                "docker",
                "exec",
                task(service).containers().getFirst().runtimeId(),
                "/bin/busybox",
                "sh",
                "-c",
                "b=/bin/busybox; " + script,
                "sh"));
        command.addAll(List.of(arguments));
        try {
            return new String(
                            new ProcessBuilder(command)
                                    .redirectErrorStream(true)
                                    .start()
                                    .getInputStream()
                                    .readAllBytes(),
                            StandardCharsets.UTF_8)
                    .strip();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The status and the body, once the worker answers and its rate limit admits the call. */
    private static String call(String service, String endpoint, String body) {
        String script = """
                uri=${ECS_AGENT_URI#http://}
                printf 'POST /%s/fault/v1/network-%s HTTP/1.0\\r\\nContent-Length: %s\\r\\n\\r\\n%s' "${uri#*/}" "$1" "${#2}" "$2" >/tmp.request
                $b nc "${uri%%/*}" 80 -e $b sh -c "$b cat /tmp.request; $b cat >/tmp.reply" && $b cat /tmp.reply
                """;
        return Await.PROCESSES.value("an answer to " + endpoint, () -> {
            String reply = in(service, script, endpoint, body.replace('\'', '"'));
            return reply.matches("(?s)HTTP/1.. (200|400|409|500) .*") && !reply.contains("timed out")
                    ? reply.substring(9, 13)
                            + reply.substring(reply.lastIndexOf('\n') + 1).replace('"', '\'')
                    : null;
        });
    }

    private static boolean answers(String host) {
        return in("front", "$b timeout 3 $b wget -qO- http://" + host + "/").equals("up");
    }

    private static int lossPercent(String address) {
        String output = in("front", "$b ping -q -c 60 -i 0.01 -W 1 -w 3 " + address);
        var loss = Pattern.compile("(\\d+)% packet loss").matcher(output);
        assertThat(loss.find()).as(output).isTrue();
        return Integer.parseInt(loss.group(1));
    }

    /** As the container sees it, in either version of cgroups. */
    private static long cpuMillis() {
        return Long.parseLong(
                        in(
                                "front",
                                "cd /sys/fs/cgroup; if [ -f cpu.stat ]; then $b awk '/usage_usec/ { print $2 \"000\" }' cpu.stat; else $b cat cpuacct/cpuacct.usage; fi"))
                / 1_000_000;
    }

    private static long memoryMib() {
        return Long.parseLong(in(
                        "front",
                        "cd /sys/fs/cgroup; $b cat memory.current 2>/dev/null || $b cat memory/memory.usage_in_bytes"))
                >> 20;
    }
}
