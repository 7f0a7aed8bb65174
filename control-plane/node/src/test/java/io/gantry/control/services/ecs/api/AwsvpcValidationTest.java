package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.services.ecs.agent.payload.Payloads;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.ClientException;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.PortMapping;

@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class AwsvpcValidationTest extends AwsvpcFixture {
    private static void invalid(String message, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(InvalidParameterException.class).hasMessageContaining(message);
    }

    private void rejected(String message, Consumer<ContainerDefinition.Builder> container) {
        assertThatThrownBy(() -> register(container))
                .isInstanceOf(ClientException.class)
                .hasMessageContaining(message);
    }

    @Test
    void definitionsFollowTheRulesOfEcs() {
        var definition = register(c -> c.portMappings(
                p -> p.containerPort(53), p -> p.containerPort(53).hostPort(53).protocol("udp")));
        assertThat(definition.containerDefinitions().getFirst().portMappings())
                .extracting(PortMapping::hostPort)
                .containsExactly(53, 53);
        assertThat(definition.requiresAttributes()).anyMatch(each -> each.name().equals("ecs.capability.task-eni"));
        rejected(
                "When networkMode=awsvpc, the host ports and container ports in port mappings must match.",
                c -> c.portMappings(p -> p.containerPort(80).hostPort(8080)));
        rejected("hostname is not supported", c -> c.hostname("h"));
        rejected("DNS servers are not supported", c -> c.dnsServers("192.0.2.1"));
        rejected(
                "Extra hosts are not supported",
                c -> c.extraHosts(h -> h.hostname("h").ipAddress("192.0.2.1")));
        rejected("Links are not supported", c -> c.links("other"));
    }

    @Test
    void aHealthCheckWithoutPrefixRuns() {
        fixture.worker("demo", ENFORCED, "ecs.capability.container-health-check");
        register(c -> c.healthCheck(h -> h.command("test -f /ready")));
        run(1, in(A));
        register(c -> c.healthCheck(h -> h.command("test", "-f", "/ready")));
        run(1, in(A));
        // An image without a shell, such as the OpenTelemetry collector's.
        register(c -> c.healthCheck(h -> h.command("/healthcheck")));
        run(1, in(A));
        var state = fixture.log.ecs();
        assertThat(state.tasks()
                        .values()
                        .map(task -> Payloads.order(state, task)
                                .containers()
                                .getFirst()
                                .dockerConfig()
                                .config()))
                .satisfiesExactlyInAnyOrder(
                        config -> assertThat(config).contains("[\"CMD\",\"/healthcheck\"]"),
                        config -> assertThat(config).contains("[\"CMD-SHELL\",\"test -f /ready\"]"),
                        config -> assertThat(config).contains("[\"CMD\",\"test\",\"-f\",\"/ready\"]"));
        rejected("must have a command", c -> c.healthCheck(h -> h.command("CMD-SHELL")));
    }

    @Test
    void networkConfigurationsAreValidated() {
        worker("us-east-1a");
        fixture.definition("bridged");
        invalid("Network Configuration must be provided when networkMode 'awsvpc' is specified.", () -> run(1, null));
        invalid("Network Configuration must be provided", () -> createService(1, null));
        invalid(
                "not valid for the given networkMode",
                () -> ecs.runTask(
                        r -> r.cluster("demo").taskDefinition("bridged").networkConfiguration(in(A))));
        invalid("subnets can not be empty.", () -> run(1, in()));
        invalid(
                "at most 16",
                () -> run(
                        1,
                        in(IntStream.range(0, 17).mapToObj(i -> "subnet-" + i).toArray(String[]::new))));
        invalid(
                "Error retrieving subnet information for [subnet-1]: The subnet ID 'subnet-1' does not exist (ErrorCode: InvalidSubnetID.NotFound)",
                () -> createService(1, in("subnet-1")));
        invalid(
                "(ErrorCode: InvalidGroup.NotFound)",
                () -> run(
                        1,
                        NetworkConfiguration.builder()
                                .awsvpcConfiguration(a -> a.subnets(A).securityGroups("sg-1"))
                                .build()));
        invalid(
                "Assign public IP is not supported for this launch type.",
                () -> run(
                        1,
                        NetworkConfiguration.builder()
                                .awsvpcConfiguration(a -> a.subnets(A).assignPublicIp(AssignPublicIp.ENABLED))
                                .build()));
    }
}
