package io.gantry.control.services.ecs.api.instance;

import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ec2.api.InstanceSource;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceState;
import software.amazon.awssdk.services.ec2.model.Tag;

/** Shows container instances and the machines of Auto Scaling groups as EC2 instances. */
public final class Ec2Instances implements InstanceSource {
    private static final InstanceState PENDING =
            InstanceState.builder().code(0).name("pending").build();
    private static final InstanceState SHUTTING_DOWN =
            InstanceState.builder().code(32).name("shutting-down").build();
    private static final InstanceState RUNNING =
            InstanceState.builder().code(16).name("running").build();
    private static final InstanceState STOPPED =
            InstanceState.builder().code(80).name("stopped").build();

    @Override
    public Stream<Instance> instances(View view) {
        var instances = new TreeMap<String, Instance>();
        view.get(EcsTables.WORKERS)
                .values()
                .filter(worker -> worker.status() != Worker.Status.INACTIVE && !FargatePool.isProxy(worker))
                .forEach(worker -> instances.put(worker.instanceId(), instance(worker)));
        AutoScalingState.groups(view)
                .forEach(group -> group.machines()
                        .forEach(machine -> instances.compute(
                                machine.id(), (_, registered) -> instance(group, machine, registered))));
        return instances.values().stream();
    }

    @Override
    public boolean isManagedTask(View view, String owner) {
        TaskId id = TaskId.find(owner);
        Task task = id == null ? null : view.get(EcsTables.TASKS, id);
        return task != null && task.cluster().equals(ManagedTasks.CLUSTER);
    }

    private static Instance instance(StoredGroup group, Machine machine, @Nullable Instance registered) {
        var tags = new ArrayList<>(List.of(Tag.builder()
                .key("aws:autoscaling:groupName")
                .value(group.name())
                .build()));
        group.spec().tags().stream()
                .filter(tag -> tag.propagateAtLaunch())
                .forEach(tag ->
                        tags.add(Tag.builder().key(tag.key()).value(tag.value()).build()));
        Instance.Builder instance = registered != null
                ? registered.toBuilder()
                : Instance.builder().state(machine.active() ? PENDING : SHUTTING_DOWN);
        return instance.instanceId(machine.id())
                .instanceType(machine.spec().instanceType())
                .instanceLifecycle(machine.spec().spot() ? "spot" : null)
                .placement(
                        placement -> placement.availabilityZone(machine.spec().zone()))
                .tags(tags)
                .build();
    }

    private static Instance instance(Worker worker) {
        Map<String, String> attributes = worker.attributes();
        return Instance.builder()
                .instanceId(worker.instanceId())
                .state(worker.lost() ? STOPPED : RUNNING)
                .privateIpAddress(HostAddress.of(worker))
                .placement(placement -> placement.availabilityZone(attributes.get(Capacity.ZONE_ATTRIBUTE)))
                .instanceType(attributes.get("ecs.instance-type"))
                .imageId(attributes.get("ecs.ami-id"))
                .architecture(attributes.get("ecs.cpu-architecture"))
                .launchTime(Instant.ofEpochMilli(worker.registeredAtMillis()))
                .tags(worker.tags().stream()
                        .map(tag ->
                                Tag.builder().key(tag.key()).value(tag.value()).build())
                        .toList())
                .build();
    }
}
