package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.ecs.api.instance.InstancePorts;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;

@SuppressWarnings("unchecked") // The SDK takes arrays of generic consumers.
class InstancePortsTest extends BalancedFixture {
    @Test
    void onlyThePortsOfRunningTasksHaveAnAddress() {
        ecs.registerTaskDefinition(r -> r.family("bridge")
                .containerDefinitions(ApiFixture.container("main")
                        .portMappings(p -> p.containerPort(80))
                        .build()));
        String task = ecs.runTask(r -> r.cluster("demo").taskDefinition("bridge"))
                .tasks()
                .getFirst()
                .taskArn();
        fixture.report(task, "RUNNING");
        fixture.reportBindings(
                task,
                NetworkBinding.builder()
                        .containerPort(80)
                        .hostPort(32_768)
                        .protocol("tcp")
                        .build());
        String id = ecs.describeContainerInstances(r -> r.cluster("demo").containerInstances(instance))
                .containerInstances()
                .getFirst()
                .ec2InstanceId();
        var ports = new InstancePorts();

        assertThat(ports.address(fixture.log.state(), id, 32_768)).isEqualTo("192.0.2.1");
        assertThat(ports.address(fixture.log.state(), id, 8701)).isNull();
        fixture.report(task, "STOPPED");
        assertThat(ports.address(fixture.log.state(), id, 32_768)).isNull();
    }
}
