package io.gantry.control.services.ecs.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.admin.Why;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import tools.jackson.databind.node.JsonNodeFactory;

@SuppressWarnings("unchecked") // The SDK takes varargs of consumers.
final class WorkerRestrictionsTest extends WorkerFixture {
    private void assertForbidden(String definition, String explanation) {
        assertThat(root.runTask(r -> r.taskDefinition(definition)).failures())
                .singleElement()
                .satisfies(failure -> assertThat(failure.reason()).isEqualTo("ATTRIBUTE"));
        String service = "s" + definition.substring(definition.lastIndexOf(':') + 1);
        root.createService(
                s -> s.serviceName(service).taskDefinition(definition).desiredCount(1));
        assertThat(new Why(node.log)
                        .answer(JsonNodeFactory.instance
                                .objectNode()
                                .put("subject", service)
                                .put("cluster", "default"))
                        .toString())
                .contains(explanation);
    }

    @Test
    void placementRespectsWhatAWorkerForbids() {
        agent("w1", "gantry.allow-privileged", "gantry.allow-host-mounts", "gantry.allow-host-network");
        String privileged = "forbids privileged containers (allow-privileged: false)";
        assertForbidden(define(_ -> {}, c -> c.privileged(true)), privileged);
        assertForbidden(
                define(_ -> {}, c -> c.linuxParameters(l -> l.capabilities(k -> k.add("NET_ADMIN")))), privileged);
        assertForbidden(
                define(_ -> {}, c -> c.linuxParameters(l -> l.devices(d -> d.hostPath("/dev/sda")))), privileged);
        assertForbidden(define(t -> t.pidMode("host"), _ -> {}), privileged);
        assertForbidden(define(t -> t.networkMode("host"), _ -> {}), "forbids the host network");
        assertForbidden(
                define(t -> t.volumes(v -> v.name("v").host(h -> h.sourcePath("/etc"))), _ -> {}),
                "forbids host mounts");
        assertForbidden(
                define(
                        t -> t.volumes(v -> v.name("v")
                                .dockerVolumeConfiguration(d -> d.scope("task")
                                        .driverOpts(Map.of("type", "none", "o", "bind", "device", "/")))),
                        _ -> {}),
                "forbids host mounts");
        String confined = define(t -> t.volumes(v -> v.name("v")), c -> c.dockerSecurityOptions("no-new-privileges"));
        assertThat(root.runTask(r -> r.taskDefinition(confined)).tasks()).hasSize(1);
    }

    @Test
    void aDefinitionStoredWithoutRequirementsGetsThemWhenARestrictedWorkerRegisters() {
        define(t -> t.networkMode("host"), _ -> {});
        var definitions = node.log.state().get(EcsTables.TASK_DEFINITIONS);
        TaskDefinitionRow row = definitions.values().findFirst().orElseThrow();
        var old = new TaskDefinitionRow(
                row.key(),
                row.definition(),
                row.tags(),
                new Footprint(row.footprint().resources(), List.of(), List.of()));
        var upgraded = new TestNode(node.log.state().with(EcsTables.TASK_DEFINITIONS, definitions.put(row.key(), old)));
        EcsClient ecs = upgraded.client(EcsClient.builder());
        String arn = ecs.registerContainerInstance(
                        registration("gantry.allow-host-network").build())
                .containerInstance()
                .containerInstanceArn();
        upgraded.submit(new InstanceCommand.ConnectWorker(
                WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1)),
                "n1",
                new Worker.AgentVersion(null, null, null)));
        assertThat(ecs.runTask(r -> r.taskDefinition("web"))
                        .failures()
                        .getFirst()
                        .reason())
                .isEqualTo("ATTRIBUTE");
    }
}
