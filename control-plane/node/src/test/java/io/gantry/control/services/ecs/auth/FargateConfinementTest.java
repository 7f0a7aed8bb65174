package io.gantry.control.services.ecs.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;

@SuppressWarnings("unchecked") // The SDK takes varargs of consumers.
class FargateConfinementTest extends AgentFixture {
    FargateConfinementTest() {
        super(withServiceOfAnEarlierRelease());
    }

    private static RegisterTaskDefinitionRequest.Builder definition(LogConfiguration logging) {
        var container = ContainerDefinition.builder()
                .name("main")
                .image("app")
                .logConfiguration(logging)
                .dockerLabels(Map.of("io.gantry.guard", "w1", "team", "shop"))
                .ulimits(
                        u -> u.name("rtprio").softLimit(99).hardLimit(99),
                        u -> u.name("nofile").softLimit(64).hardLimit(64))
                .build();
        return RegisterTaskDefinitionRequest.builder()
                .family("app")
                .cpu("256")
                .memory("512")
                .containerDefinitions(container);
    }

    private static LogConfiguration driver(String name) {
        return LogConfiguration.builder().logDriver(name).build();
    }

    private static TestNode withServiceOfAnEarlierRelease() {
        var before = new TestNode();
        EcsClient ecs = before.client(EcsClient.builder());
        ecs.createCluster(r -> r.clusterName("old"));
        ecs.registerTaskDefinition(definition(null).build());
        ecs.createService(r -> r.cluster("old")
                .serviceName("web")
                .taskDefinition("app")
                .launchType("FARGATE")
                .desiredCount(0));
        var rows = before.log.state().get(EcsTables.TASK_DEFINITIONS);
        TaskDefinitionRow row = rows.values().findFirst().orElseThrow();
        var stored = row.definition().toBuilder()
                .containerDefinitions(definition(driver("syslog")).build().containerDefinitions())
                .build();
        return new TestNode(before.log.state().with(EcsTables.TASK_DEFINITIONS, rows.put(row.key(), row.with(stored))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"syslog", "gelf", "fluentd", "journald", "json-file"})
    void otherDriversAreRejectedWhetherOrNotFargateIsDeclared(String name) {
        assertThatThrownBy(() -> root.registerTaskDefinition(definition(driver(name))
                        .requiresCompatibilitiesWithStrings("FARGATE")
                        .build()))
                .hasMessageContaining("log driver '" + name);
        root.registerTaskDefinition(definition(driver(name)).build());
        assertThatThrownBy(() -> root.runTask(r -> r.taskDefinition("app").launchType("FARGATE")))
                .hasMessageContaining("does not support launch_type FARGATE");
    }

    @Test
    void splunkMayNotNameAFileOfTheHost() {
        var splunk =
                driver("splunk").toBuilder().options(Map.of("splunk-url", "https://splunk.test", "splunk-token", "t"));
        root.registerTaskDefinition(definition(splunk.build())
                .requiresCompatibilitiesWithStrings("FARGATE")
                .build());
        splunk.secretOptions(s -> s.name("splunk-capath").valueFrom("/path"));

        assertThatThrownBy(() -> root.registerTaskDefinition(definition(splunk.build())
                        .requiresCompatibilitiesWithStrings("FARGATE")
                        .build()))
                .hasMessageContaining("file of the host");
    }

    @Test
    void aStoredDefinitionIsRejectedButItsServiceRunsConfined() {
        assertThatThrownBy(() -> root.runTask(r -> r.taskDefinition("app").launchType("FARGATE")))
                .hasMessageContaining("log driver 'syslog'");
        root.updateService(r -> r.cluster("old").service("web").desiredCount(1));

        var config = latest().containers().getFirst().dockerConfig();
        assertThat(config.hostConfig()).contains("nofile").doesNotContain("syslog", "rtprio");
        assertThat(config.config()).contains("team").doesNotContain("io.gantry");
    }

    @Test
    void aDaemonDoesNotReachThePool() {
        String cluster = root.createCluster(r -> r.clusterName("guest").capacityProviders("FARGATE"))
                .cluster()
                .clusterArn();
        String arn = root.registerDaemonTaskDefinition(r -> r.family("agent")
                        .containerDefinitions(c -> c.name("main").image("agent").memory(16)))
                .daemonTaskDefinitionArn();
        root.createDaemon(r -> r.clusterArn(cluster)
                .daemonName("agent")
                .daemonTaskDefinitionArn(arn)
                .capacityProviderArns("FARGATE"));
        node.time.advance(Duration.ofSeconds(5));

        assertThat(received).isEmpty();
    }
}
