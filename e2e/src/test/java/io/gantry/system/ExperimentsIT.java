package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.fis.FisClient;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateActionInput;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateStopConditionInput;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateTargetInput;
import software.amazon.awssdk.services.fis.model.ExperimentState;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ResourceRecord;

/** Starts experiments through the API of FIS, and observes from inside real containers what the workers inject. */
@Tag("failover")
class ExperimentsIT {
    private static final String REGION = "mx-central-1";
    private static final String CLUSTER = "experiments";
    private static final String LONG = "PT20M";
    private static final String SCRIPT =
            "b=/bin/busybox; $b mkdir /site; echo up >/site/index.html; $b httpd -f -p 80 -h /site & trap exit TERM; while :; do $b sleep 3600 & wait $!; done";

    private static SharedInstallation shared;
    private static EcsClient ecs;
    private static FisClient fis;
    private static List<Subnet> subnets;
    private static Task front;
    private static Task back;

    @BeforeAll
    static void register() throws Exception {
        shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, REGION);
        fis = shared.client(FisClient.builder(), 1, REGION);
        subnets =
                shared.client(Ec2Client.builder(), 1, REGION).describeSubnets().subnets();
        ecs.createCluster(r -> r.clusterName(CLUSTER));
        ecs.registerTaskDefinition(r -> r.family("target")
                .networkMode("awsvpc")
                .requiresCompatibilitiesWithStrings("FARGATE")
                .cpu("256")
                .memory("512")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("web")
                        .image(SharedInstallation.IMAGE)
                        .command("/bin/busybox", "sh", "-c", SCRIPT)
                        .build()));
    }

    @BeforeEach
    void runTasks() {
        front = run(0);
        back = run(1);
        Await.PROCESSES.until("both servers", () -> answers(front, back) && answers(back, front));
    }

    @AfterEach
    void stopTasks() {
        List.of(front, back)
                .forEach(task -> ecs.stopTask(r -> r.cluster(CLUSTER).task(task.taskArn())));
    }

    @Test
    void cpuStressCountsAgainstTheTaskAndEnds() throws Exception {
        assertThat(cpuPercent()).isLessThan(5);
        String full = running(onFront("aws:ecs:task-cpu-stress", "duration", LONG));
        // The task's limit is a quarter of a processor.
        assertThat(cpuPercent()).isBetween(10L, 35L);
        stop(full);
        assertThat(stressors()).isZero();

        String part = running(onFront("aws:ecs:task-cpu-stress", "duration", "PT8S", "workers", "1", "percent", "10"));
        assertThat(cpuPercent()).isBetween(3L, 19L);
        assertEnds(part, "completed");
        assertThat(stressors()).isZero();
        assertThat(cpuPercent()).isLessThan(5);
    }

    @Test
    void ioStressWritesInTheTaskAndLeavesNothing() throws Exception {
        String files = in(front, "$b ls -A /");
        long before = writtenMib();
        String id = running(onFront("aws:ecs:task-io-stress", "duration", LONG, "workers", "2", "percent", "0.2"));
        // Many times the file's size, which is about 40 MiB, and more than the probes themselves cause.
        Await.PROCESSES.until("the writes", () -> {
            Thread.sleep(2_000);
            return writtenMib() > before + 600;
        });
        stop(id);
        assertThat(stressors()).isZero();
        long after = writtenMib();
        Thread.sleep(1_000);
        assertThat(writtenMib()).isLessThanOrEqualTo(after + 32);
        assertThat(in(front, "$b ls -A /")).isEqualTo(files);
    }

    @Test
    void aProcessIsKilledByItsName() {
        in(front, "$b cp $b /sleep; /sleep 3600 >/dev/null 2>&1 &");
        String count = "$b ps | $b grep -c ' [/]sleep 3600'";
        Await.PROCESSES.until("the process", () -> in(front, count).equals("1"));
        assertEnds(onFront("aws:ecs:task-kill-process", "processName", "sleep"), "completed");
        assertThat(in(front, count)).isEqualTo("0");
        assertThat(answers(back, front)).isTrue();

        assertThat(assertEnds(onFront("aws:ecs:task-kill-process", "processName", "$(reboot)"), "failed"))
                .contains("no process named $(reboot)");

        assertEnds(onFront("gantry:ecs:kill-task"), "completed");
        assertThat(stopped(front).containers().getFirst().exitCode()).isEqualTo(137);
    }

    @Test
    void blackholesBlockOnePortAndEndSeparately() {
        String egress = running(blackhole("egress", LONG));
        assertThat(answers(front, back)).isFalse();
        assertThat(answers(back, front)).isTrue();
        assertThat(lossPercent(front, back)).isZero();

        String ingress = running(blackhole("ingress", LONG));
        assertThat(answers(back, front)).isFalse();
        stop(egress);
        assertThat(answers(front, back)).isTrue();
        assertThat(answers(back, front)).isFalse();
        stop(ingress);
        assertThat(answers(back, front)).isTrue();
    }

    @Test
    void packetsToTheSourcesAreLost() {
        String action = "aws:ecs:task-network-packet-loss";
        String other = running(onFront(action, "duration", LONG, "lossPercent", "100", "sources", "192.0.2.0/24"));
        assertThat(lossPercent(front, back)).isZero();
        String name = "back.experiments.test";
        Route53Client dns = shared.client(Route53Client.builder(), 1, "us-east-1");
        String zone = dns.createHostedZone(r -> r.name("experiments.test")
                        .callerReference(other)
                        .vpc(v -> v.vpcId(subnets.getFirst().vpcId()).vpcRegion(REGION)))
                .hostedZone()
                .id();
        Change record = Change.builder()
                .action("CREATE")
                .resourceRecordSet(s -> s.name(name)
                        .type("A")
                        .ttl(1L)
                        .resourceRecords(
                                ResourceRecord.builder().value(address(back)).build()))
                .build();
        dns.changeResourceRecordSets(r -> r.hostedZoneId(zone).changeBatch(b -> b.changes(record)));
        Await.PROCESSES.until("the name", () -> in(front, "$b nslookup " + name).contains(address(back)));
        assertThat(assertEnds(onFront(action, "duration", LONG, "sources", "no.experiments.test"), "failed"))
                .contains("no.experiments.test has no IPv4 address");
        String half = running(onFront(action, "duration", LONG, "lossPercent", "50", "sources", name));
        assertThat(lossPercent(front, back)).isBetween(20, 80);
        stop(half);
        assertThat(lossPercent(front, back)).isZero();
        stop(other);
    }

    @Test
    void latencyIsInjectedOrItsFailureNamesTheModule() throws Exception {
        String id = onFront("aws:ecs:task-network-latency", "duration", LONG, "delayMilliseconds", "10000");
        if (new ProcessBuilder("unshare", "--net", "tc", "qdisc", "add", "dev", "lo", "root", "netem")
                        .start()
                        .waitFor()
                == 0) {
            running(id);
            assertThat(lossPercent(front, back)).isEqualTo(100);
            stop(id);
        } else {
            assertThat(assertEnds(id, "failed")).contains(front.taskArn(), "sch_netem");
        }
        assertThat(lossPercent(front, back)).isZero();
    }

    @Test
    void aSubnetIsCutOffInBothDirections() {
        Task neighbour = run(0);
        try {
            String id = running(start(
                    "aws:network:disrupt-connectivity",
                    "Subnets",
                    "aws:ec2:subnet",
                    subnets.getFirst().subnetArn(),
                    "duration",
                    LONG,
                    "scope",
                    "all"));
            long received = echoRequests(front) + echoRequests(back);
            assertThat(lossPercent(front, back)).isEqualTo(100);
            assertThat(lossPercent(back, front)).isEqualTo(100);
            assertThat(echoRequests(front) + echoRequests(back)).isEqualTo(received);
            assertThat(lossPercent(front, neighbour)).isZero();
            stop(id);
            assertThat(lossPercent(back, front)).isZero();
            assertThat(echoRequests(front) + echoRequests(back)).isGreaterThan(received);
        } finally {
            ecs.stopTask(r -> r.cluster(CLUSTER).task(neighbour.taskArn()));
        }
    }

    @Test
    void faultsEndOnTimeWithoutTheNodesAndTheWorkers() throws Exception {
        Instant earliest = Instant.now().plusSeconds(25);
        String network = running(blackhole("egress", "PT25S"));
        String cpu = running(onFront("aws:ecs:task-cpu-stress", "duration", "PT25S"));
        Instant latest = Instant.now().plusSeconds(26);
        try {
            for (String name : List.of("n1", "n2", "n3", "w1", "w2")) {
                shared.gantry.signal(name, "KILL");
            }
            assertThat(stressors()).isPositive();
            assertThat(answers(front, back)).isFalse();
            Await.PROCESSES.until("the blackhole's end", () -> {
                boolean due = Instant.now().isAfter(latest);
                boolean open = answers(front, back);
                assertThat(open || !due).as("it ends by its deadline").isTrue();
                return open;
            });
            assertThat(Instant.now()).isAfter(earliest);
            Thread.sleep(Math.max(0, Duration.between(Instant.now(), latest).toMillis()));
            assertThat(stressors()).isZero();
        } finally {
            assertThat(shared.gantry.run("up").code()).isZero();
        }
        assertEnds(network, "completed");
        assertEnds(cpu, "completed");
    }

    @Test
    void aRestartedWorkerKeepsItsFaultsAndCanStopThem() throws Exception {
        String network = running(onFront("aws:ecs:task-network-packet-loss", "duration", LONG, "lossPercent", "100"));
        String cpu = running(onFront("aws:ecs:task-cpu-stress", "duration", LONG));
        long before = stressors();
        assertThat(shared.gantry.run("kill", "w1", "w2").code()).isZero();
        assertThat(shared.gantry.run("up").code()).isZero();
        assertThat(lossPercent(front, back)).isEqualTo(100);
        assertThat(stressors()).isEqualTo(before);
        stop(running(network));
        stop(running(cpu));
        assertThat(lossPercent(front, back)).isZero();
        assertThat(stressors()).isZero();
    }

    @Test
    void aLostWorkerKillsItsTasksAndReturns() throws Exception {
        String region = "us-east-1";
        EcsClient home = shared.client(EcsClient.builder(), 1, region);
        FisClient regional = fis;
        fis = shared.client(FisClient.builder(), 1, region);
        try {
            List<String> workers = home.listContainerInstances().containerInstanceArns();
            LongSupplier connected = () ->
                    home.describeContainerInstances(r -> r.containerInstances(workers)).containerInstances().stream()
                            .filter(worker -> worker.agentConnected())
                            .count();
            String all = String.join(",", workers);
            String stopped = running(start("gantry:worker:lose", "Workers", "gantry:worker", all, "duration", LONG));
            Await.PROCESSES.until("the silence", () -> connected.getAsLong() == 0);
            Await.PROCESSES.until("the kill", () -> !in(front, "echo alive").equals("alive"));
            stop(stopped);
            assertThat(connected.getAsLong()).isEqualTo(workers.size());
            assertThat(stopped(back).containers().getFirst().exitCode()).isEqualTo(137);

            Instant earliest = Instant.now().plusSeconds(25);
            String timed = running(start("gantry:worker:lose", "Workers", "gantry:worker", all, "duration", "PT25S"));
            Await.PROCESSES.until("the silence", () -> connected.getAsLong() == 0);
            Thread.sleep(3_000);
            assertThat(shared.gantry.run("kill", "w1", "w2").code()).isZero();
            shared.gantry.run("up");
            Await.PROCESSES.until("the return", () -> connected.getAsLong() > 0);
            assertThat(Instant.now()).isAfter(earliest);
            assertEnds(timed, "completed");
            Await.PROCESSES.until("all workers", () -> connected.getAsLong() == workers.size());
            List<String> services = home.listServices().serviceArns();
            Await.PROCESSES.until(
                    "the sample's recovery",
                    () -> home.describeServices(r -> r.services(services.getFirst())).services().stream()
                            .allMatch(service -> service.runningCount().equals(service.desiredCount())));
        } finally {
            fis = regional;
        }
        stopTasks();
        runTasks();
    }

    private static String blackhole(String direction, String duration) {
        return onFront(
                "aws:ecs:task-network-blackhole-port",
                "duration",
                duration,
                "port",
                "80",
                "protocol",
                "tcp",
                "trafficType",
                direction);
    }

    private static String onFront(String action, String... parameters) {
        return start(action, "Tasks", "aws:ecs:task", front.taskArn(), parameters);
    }

    private static String start(String action, String key, String type, String arns, String... parameters) {
        var values = new HashMap<String, String>();
        for (int i = 0; i < parameters.length; i += 2) {
            values.put(parameters[i], parameters[i + 1]);
        }
        String template = fis.createExperimentTemplate(r -> r.description(action)
                        .roleArn("arn:aws:iam::000000000000:role/experiments")
                        .stopConditions(CreateExperimentTemplateStopConditionInput.builder()
                                .source("none")
                                .build())
                        .targets(Map.of(
                                "target",
                                CreateExperimentTemplateTargetInput.builder()
                                        .resourceType(type)
                                        .resourceArns(arns.split(",", -1))
                                        .selectionMode("ALL")
                                        .build()))
                        .actions(Map.of(
                                "fault",
                                CreateExperimentTemplateActionInput.builder()
                                        .actionId(action)
                                        .parameters(values)
                                        .targets(Map.of(key, "target"))
                                        .build())))
                .experimentTemplate()
                .id();
        return fis.startExperiment(r -> r.experimentTemplateId(template))
                .experiment()
                .id();
    }

    /** Waits until the workers have confirmed the fault. */
    private static String running(String id) {
        Await.PROCESSES.until("the fault", () -> {
            var experiment = fis.getExperiment(r -> r.id(id)).experiment();
            assertThat(experiment.endTime()).as("%s", experiment.state()).isNull();
            return "running".equals(experiment.actions().get("fault").state().statusAsString());
        });
        return id;
    }

    private static void stop(String id) {
        fis.stopExperiment(r -> r.id(id));
        assertEnds(id, "stopped");
    }

    /** Returns the reason. */
    private static String assertEnds(String id, String status) {
        ExperimentState state = Await.PROCESSES.value("the experiment's end", () -> {
            var experiment = fis.getExperiment(r -> r.id(id)).experiment();
            return experiment.endTime() == null ? null : experiment.state();
        });
        assertThat(state.statusAsString()).as(state.reason()).isEqualTo(status);
        return state.reason();
    }

    private static Task run(int subnet) {
        Task task = ecs.runTask(r -> r.cluster(CLUSTER)
                        .taskDefinition("target")
                        .launchType("FARGATE")
                        .networkConfiguration(n -> n.awsvpcConfiguration(
                                v -> v.subnets(subnets.get(subnet).subnetId()))))
                .tasks()
                .getFirst();
        return await(task, "RUNNING");
    }

    private static Task stopped(Task task) {
        return await(task, "STOPPED");
    }

    private static Task await(Task task, String status) {
        return Await.PROCESSES.value("a task that is " + status, () -> {
            Task now = ecs.describeTasks(r -> r.cluster(CLUSTER).tasks(task.taskArn()))
                    .tasks()
                    .getFirst();
            return now.lastStatus().equals(status) ? now : null;
        });
    }

    private static String address(Task task) {
        return task.containers().getFirst().networkInterfaces().getFirst().privateIpv4Address();
    }

    private static String in(Task task, String script) {
        String id = task.containers().getFirst().runtimeId();
        var command =
                List.of("timeout", "60", "docker", "exec", id, "/bin/busybox", "sh", "-c", "b=/bin/busybox; " + script);
        try {
            Process exec = new ProcessBuilder(command).redirectErrorStream(true).start();
            return new String(exec.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static boolean answers(Task from, Task to) {
        return in(from, "$b timeout 2 $b wget -qO- http://" + address(to) + "/").equals("up");
    }

    private static int lossPercent(Task from, Task to) {
        String output = in(from, "$b ping -q -c 60 -i 0.01 -W 1 -w 3 " + address(to));
        var loss = Pattern.compile("(\\d+)% packet loss").matcher(output);
        assertThat(loss.find()).as(output).isTrue();
        return Integer.parseInt(loss.group(1));
    }

    private static long echoRequests(Task task) {
        return Long.parseLong(
                in(
                        task,
                        "$b awk '/^Icmp:/ { if (at) print $at; for (i = 1; i <= NF; i++) if ($i == \"InEchos\") at = i }' /proc/net/snmp"));
    }

    /** The share of a processor that the front task uses in 3 seconds, in either version of cgroups. */
    private static long cpuPercent() {
        return Long.parseLong(in(front, """
                cd /sys/fs/cgroup
                used() { $b awk '/usage_usec/ { print $2 "000" }' cpu.stat 2>/dev/null || $b cat cpuacct/cpuacct.usage; }
                before=$(used); $b sleep 3; echo $((($(used) - before) / 30000000))"""));
    }

    /** The front task's disk traffic. Version 1 of cgroups reliably counts only the pages that it passes through. */
    private static long writtenMib() {
        return Long.parseLong(in(front, """
                cd /sys/fs/cgroup
                $b cat io.stat memory/memory.stat 2>/dev/null | $b grep -oE '(wbytes=|^pgpgin )[0-9]+' |
                    $b awk -F '[= ]' '{ sum += $1 == "pgpgin" ? $2 * 4096 : $2 } END { print int(sum / 1048576) }'"""));
    }

    /** The processes of this installation that supervise a load. */
    private static long stressors() {
        return ProcessHandle.allProcesses()
                .filter(process -> {
                    try {
                        String line = Files.readString(
                                Path.of("/proc/" + process.pid() + "/cmdline"), StandardCharsets.ISO_8859_1);
                        return line.contains("\0gantry-stressor\0" + shared.gantry.home());
                    } catch (IOException gone) {
                        return false;
                    }
                })
                .count();
    }
}
