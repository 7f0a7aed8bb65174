package io.gantry.control.services.ecs.api.instance;

import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.api.InstanceSource;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceState;
import software.amazon.awssdk.services.ec2.model.Tag;

/** Shows the registered container instances as EC2 instances. */
public final class Ec2Instances implements InstanceSource {
    private static final InstanceState RUNNING =
            InstanceState.builder().code(16).name("running").build();
    private static final InstanceState STOPPED =
            InstanceState.builder().code(80).name("stopped").build();

    @Override
    public Stream<Instance> instances(View view) {
        return view.get(EcsTables.WORKERS)
                .values()
                .filter(worker -> worker.status() != Worker.Status.INACTIVE)
                .map(Ec2Instances::instance);
    }

    private static Instance instance(Worker worker) {
        Map<String, String> attributes = worker.attributes();
        return Instance.builder()
                .instanceId(worker.instanceId())
                .state(worker.lost() ? STOPPED : RUNNING)
                .privateIpAddress(HostAddress.of(worker))
                .placement(
                        placement ->
                                placement.availabilityZone(attributes.get(Capacity.ZONE_ATTRIBUTE)))
                .instanceType(attributes.get("ecs.instance-type"))
                .imageId(attributes.get("ecs.ami-id"))
                .architecture(attributes.get("ecs.cpu-architecture"))
                .launchTime(Instant.ofEpochMilli(worker.registeredAtMillis()))
                .tags(
                        worker.tags().stream()
                                .map(tag -> Tag.builder().key(tag.key()).value(tag.value()).build())
                                .toList())
                .build();
    }
}
