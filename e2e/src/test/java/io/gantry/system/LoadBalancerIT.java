package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;

/** A service behind a load balancer, under steady load, through deployments and failures. */
@Tag("default")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
@Isolated("It kills the shared installation's processes.")
final class LoadBalancerIT extends BalancedSite {
    private static final String REGION = "eu-north-1";
    private static final String DRAIN_REGION = "ap-east-1";

    @Test
    void noRequestFailsThroughDeploymentsAndKills() throws Exception {
        LoadBalancer balancer = create(REGION, "ECS");
        try {
            awaitDeployed("one");
            assertThat(Files.getPosixFilePermissions(file("w1", "desired.json")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            underLoad("a rolling deployment", () -> deploy("two"));
            underLoad("a worker restart", this::restartWorkers);
            underLoad("a leader kill", this::killLeader);
            aStaleNodeStopsListening();
            aKilledDataPlaneIsRestarted();
            ec2.revokeSecurityGroupIngress(r -> r.groupId(front).ipPermissions(FROM_LOOPBACK));
            Await.PROCESSES.until("the revoked rule", () -> get().startsWith("failed"));
        } finally {
            gantry("up");
            ecs.deleteService(r -> r.cluster(NAME).service(NAME).force(true));
            elb.deleteLoadBalancer(r -> r.loadBalancerArn(balancer.loadBalancerArn()));
        }
        Await.PROCESSES.until(
                "the nodes' removal",
                () -> !(read(file("w1", "desired.json")) + read(file("w2", "desired.json")))
                        .contains(balancer.loadBalancerArn()));
        Await.PROCESSES.until(
                "the interfaces' release",
                () -> ec2.describeNetworkInterfaces().networkInterfaces().isEmpty());
    }

    @Test
    void noRequestFailsWhenTasksAreStoppedDrainedOrInterrupted() throws Exception {
        LoadBalancer balancer = create(DRAIN_REGION, "ECS");
        try (var logs = shared.client(CloudWatchLogsClient.builder(), 1, DRAIN_REGION)) {
            // The steps need both tasks in one zone, and rebalancing would move one after an undo.
            ecs.updateService(r -> r.cluster(NAME).service(NAME).availabilityZoneRebalancing("DISABLED"));
            deliverAccessLogs(logs, balancer);
            awaitDeployed("one");
            // Both tasks end up on w2, whichever had them at first.
            gantry("drain", "w1", "--wait");
            underLoad("StopTask", () -> {
                for (String task : tasks()) {
                    stop(task);
                }
            });
            gantry("drain", "w1", "--undo");

            underLoad("a drain", () -> replace(tasks(), () -> gantry("drain", "w2")));
            gantry("drain", "w2", "--undo");
            underLoad("a spot interruption", () -> replace(tasks(), () -> gantry("interrupt", "w1")));
            gantry("drain", "w1", "--undo");

            // With a task on each worker, one leaves before it has a replacement.
            stop(tasks().getFirst());
            List<String> before = tasks();
            underLoad("a spot interruption without notice", () -> {
                gantry("interrupt", "w2", "--notice", "5");
                Await.PROCESSES.until("the interruption", () -> stopped(before) == 1);
            });

            Await.PROCESSES.until("access logs", () -> loggedRequests(logs) >= 400);
        } finally {
            gantry("drain", "w1", "--undo");
            gantry("drain", "w2", "--undo");
            ecs.deleteService(r -> r.cluster(NAME).service(NAME).force(true));
            elb.deleteLoadBalancer(r -> r.loadBalancerArn(balancer.loadBalancerArn()));
        }
    }

    private static long loggedRequests(CloudWatchLogsClient logs) {
        String success = "http .* app/balanced/.* 200 200 .* \"GET http://shop:80/ HTTP/1.1\" .*";
        return logs.filterLogEventsPaginator(r -> r.logGroupName(NAME)).events().stream()
                .filter(event -> event.message().matches(success))
                .count();
    }

    private static void deliverAccessLogs(CloudWatchLogsClient logs, LoadBalancer balancer) {
        logs.createLogGroup(r -> r.logGroupName(NAME));
        String group = logs.describeLogGroups(r -> r.logGroupNamePrefix(NAME))
                .logGroups()
                .getFirst()
                .arn();
        logs.putDeliverySource(
                r -> r.name(NAME).resourceArn(balancer.loadBalancerArn()).logType("ALB_ACCESS_LOGS"));
        String destination = logs.putDeliveryDestination(
                        r -> r.name(NAME).deliveryDestinationConfiguration(c -> c.destinationResourceArn(group)))
                .deliveryDestination()
                .arn();
        logs.createDelivery(r -> r.deliverySourceName(NAME).deliveryDestinationArn(destination));
    }

    /** The service's two tasks, once they are its only targets and healthy. */
    private List<String> tasks() {
        String group = elb.describeTargetGroups(r -> r.names(NAME))
                .targetGroups()
                .getFirst()
                .targetGroupArn();
        Await.PROCESSES.until(
                "two healthy targets",
                () -> elb.describeTargetHealth(r -> r.targetGroupArn(group)).targetHealthDescriptions().stream()
                        .map(target -> target.targetHealth().stateAsString())
                        .toList()
                        .equals(List.of("healthy", "healthy")));
        List<String> tasks =
                ecs.listTasks(r -> r.cluster(NAME).serviceName(NAME)).taskArns();
        assertThat(tasks).hasSize(2);
        return tasks;
    }

    private long stopped(List<String> tasks) {
        return ecs.describeTasks(r -> r.cluster(NAME).tasks(tasks)).tasks().stream()
                .filter(task -> task.lastStatus().equals("STOPPED"))
                .count();
    }

    private void stop(String task) throws Exception {
        replace(List.of(task), () -> ecs.stopTask(r -> r.cluster(NAME).task(task)));
    }

    private void replace(List<String> old, Step cause) throws Exception {
        cause.run();
        Await.PROCESSES.until("the end of " + old, () -> stopped(old) == old.size());
        assertThat(tasks()).doesNotContainAnyElementsOf(old);
    }

    private void deploy(String version) {
        ecs.updateService(r -> r.cluster(NAME).service(NAME).taskDefinition(register(version)));
        awaitDeployed(version);
    }

    private void awaitDeployed(String version) {
        Await.PROCESSES.until("version " + version, () -> {
            var deployments = ecs.describeServices(r -> r.cluster(NAME).services(NAME))
                    .services()
                    .getFirst()
                    .deployments();
            return deployments.size() == 1
                    && "COMPLETED".equals(deployments.getFirst().rolloutStateAsString())
                    && get().equals(version);
        });
    }

    private void restartWorkers() throws Exception {
        List<Long> before = List.of(pid("w1"), pid("w2"));
        gantry("kill", "w1", "w2");
        gantry("up");
        deploy("three");
        assertThat(List.of(pid("w1"), pid("w2"))).isEqualTo(before);
    }

    /** The node without a worker misses a change, and leaves all connections to the other. */
    private void aStaleNodeStopsListening() throws Exception {
        String listener = elb.describeListeners(r -> r.loadBalancerArn(elb.describeLoadBalancers(d -> d.names(NAME))
                        .loadBalancers()
                        .getFirst()
                        .loadBalancerArn()))
                .listeners()
                .getFirst()
                .listenerArn();
        List<Action> forward = elb.describeListeners(r -> r.listenerArns(listener))
                .listeners()
                .getFirst()
                .defaultActions();
        gantry("kill", "w2");
        Action fixed = Action.builder()
                .type("fixed-response")
                .fixedResponseConfig(
                        f -> f.statusCode("200").contentType("text/plain").messageBody("fixed"))
                .build();
        elb.modifyListener(r -> r.listenerArn(listener).defaultActions(fixed));
        awaitOnly("fixed");
        gantry("up");
        elb.modifyListener(r -> r.listenerArn(listener).defaultActions(forward));
        awaitOnly("three");
    }

    private void awaitOnly(String body) {
        var streak = new AtomicInteger();
        Await.PROCESSES.until(
                "30 answers in a row with " + body,
                () -> streak.updateAndGet(count -> get().equals(body) ? count + 1 : 0) >= 30);
    }

    private void aKilledDataPlaneIsRestarted() throws Exception {
        long killed = pid("w1");
        ProcessHandle.of(killed).orElseThrow().destroyForcibly();
        Await.PROCESSES.until("the kill", () -> !Files.exists(Path.of("/proc/" + killed)) || pid("w1") != killed);
        underLoad(
                "the restart of a data plane",
                () -> Await.PROCESSES.until(
                        "a new data plane", () -> pid("w1") != killed && Files.exists(file("w1", "status.json"))));
    }

    private Path file(String worker, String name) {
        return shared.gantry
                .home()
                .resolve("data")
                .resolve(worker)
                .resolve("data-plane")
                .resolve(name);
    }

    /** 0 while a new process writes the file. */
    private long pid(String worker) {
        return Long.parseLong("0" + read(file(worker, "lock")).strip());
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException absent) {
            return "";
        }
    }
}
