package io.gantry.control.services.autoscaling;

import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.state.Worker;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.Activity;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupRequest;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;
import software.amazon.awssdk.services.ecs.EcsClient;

/** A node with the launch template "hosts", whose machines register when a test says so. */
final class GroupFixture implements MachineProvider {
    final TestNode node = new TestNode(State.EMPTY, this);
    final Ec2Client ec2 = node.client(Ec2Client.builder());
    final EcsClient ecs = node.client(EcsClient.builder());
    final AutoScalingClient scaling = node.client(AutoScalingClient.builder());
    final Map<String, Machine> running = new LinkedHashMap<>();
    final Map<String, WorkerId> joined = new LinkedHashMap<>();
    String launchError;
    String terminateError;

    GroupFixture() {
        ecs.createCluster(r -> r.clusterName("blue"));
        String script =
                "#!/bin/bash\necho ECS_CLUSTER=blue >> /etc/ecs/ecs.config\necho 'ECS_INSTANCE_ATTRIBUTES={\"tier\": \"web\"}' >> /etc/ecs/ecs.config\n";
        ec2.createLaunchTemplate(r -> r.launchTemplateName("hosts")
                .launchTemplateData(d -> d.instanceType("t3.small")
                        .userData(Base64.getEncoder().encodeToString(script.getBytes(StandardCharsets.UTF_8)))));
    }

    @Override
    public int maxMachines() {
        return 6;
    }

    @Override
    public CompletableFuture<?> launch(
            AccountRegion region, String group, Machine machine, ResponseLaunchTemplateData data) {
        if (launchError != null) {
            return CompletableFuture.failedFuture(new IOException(launchError));
        }
        running.put(machine.id(), machine);
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<?> terminate(AccountRegion region, String group, Machine machine) {
        if (terminateError != null) {
            return CompletableFuture.failedFuture(new IOException(terminateError));
        }
        running.remove(machine.id());
        return CompletableFuture.completedFuture(true);
    }

    void create(Consumer<CreateAutoScalingGroupRequest.Builder> changes) {
        scaling.createAutoScalingGroup(r -> changes.accept(r.autoScalingGroupName("g")
                .minSize(0)
                .maxSize(10)
                .availabilityZones("us-east-1a", "us-east-1b")
                .launchTemplate(t -> t.launchTemplateName("hosts"))));
        pass(5);
    }

    /** Registers and connects the machines that have not joined. */
    void join() {
        for (Machine machine : List.copyOf(running.values())) {
            if (!joined.containsKey(machine.id())) {
                var id = new WorkerId(1, joined.size() + 1);
                joined.put(machine.id(), id);
                node.submit(new WorkerKeyCommand.Create(
                        new InstallationIdentity.AccessKey(machine.id(), "secret"),
                        machine.id(),
                        machine.spec().cluster(),
                        false,
                        null));
                node.submit(new WorkerKeyCommand.Register(
                        machine.id(),
                        new InstanceCommand.RegisterWorker(
                                id,
                                false,
                                machine.spec().cluster(),
                                Map.of(),
                                List.of(),
                                machine.size(),
                                List.of(),
                                null,
                                List.of())));
                node.submit(new InstanceCommand.ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null)));
            }
        }
        pass(3);
    }

    /** Lets time pass. The workers have no heartbeats, so they connect again each second. */
    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            joined.values()
                    .forEach(id -> node.submit(
                            new InstanceCommand.ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null))));
            node.time.advance(Duration.ofSeconds(1));
        }
    }

    AutoScalingGroup group() {
        return scaling.describeAutoScalingGroups().autoScalingGroups().getFirst();
    }

    List<String> states() {
        return group().instances().stream()
                .map(each -> each.lifecycleStateAsString())
                .toList();
    }

    List<Activity> activities() {
        return scaling.describeScalingActivities(r -> r.autoScalingGroupName("g"))
                .activities();
    }
}
