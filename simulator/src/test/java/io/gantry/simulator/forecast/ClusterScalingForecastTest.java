package io.gantry.simulator.forecast;

import static io.gantry.simulator.forecast.WebStack.forecast;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.Resources;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.forecast.Report.Activity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.autoscaling.model.CreateAutoScalingGroupRequest;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateRequest;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.CreateClusterRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;

/** A group of 2 to 3 instances in two zones. Each has room for one task, and boots in 90 s. */
class ClusterScalingForecastTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final ForecastRequest.Assumptions BOOT =
            new ForecastRequest.Assumptions(Duration.ZERO, Duration.ofSeconds(90), Timing.FAST);

    private static ClusterState hosts;

    @BeforeAll
    static void save(@TempDir Path directory) throws IOException {
        SourceInstallation installation = SourceInstallation.with(new Resources(256, 512), "elsewhere");
        String userData = Base64.getEncoder()
                .encodeToString("echo ECS_CLUSTER=hosts >>/etc/ecs/ecs.config".getBytes(StandardCharsets.UTF_8));
        installation.send(CreateLaunchTemplateRequest.builder()
                .launchTemplateName("host")
                .launchTemplateData(data -> data.instanceType("t3.small").userData(userData))
                .build());
        installation.send(CreateAutoScalingGroupRequest.builder()
                .autoScalingGroupName("hosts")
                .minSize(2)
                .maxSize(3)
                .availabilityZones("us-east-1a", "us-east-1b")
                .launchTemplate(template -> template.launchTemplateName("host"))
                .build());
        installation.send(CreateCapacityProviderRequest.builder()
                .name("hosts")
                .autoScalingGroupProvider(group -> group.autoScalingGroupArn("hosts")
                        .managedScaling(scaling -> scaling.status("ENABLED").targetCapacity(100)))
                .build());
        installation.send(CreateClusterRequest.builder()
                .clusterName("hosts")
                .capacityProviders("hosts")
                .build());
        installation.send(RegisterTaskDefinitionRequest.builder()
                .family("web")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("web")
                        .image("web:1")
                        .memory(1_500)
                        .build())
                .build());
        installation.pass(MINUTE);
        installation.send(CreateServiceRequest.builder()
                .cluster("hosts")
                .serviceName("web")
                .taskDefinition("web")
                .desiredCount(2)
                .capacityProviderStrategy(CapacityProviderStrategyItem.builder()
                        .capacityProvider("hosts")
                        .weight(1)
                        .build())
                .build());
        hosts = installation.pass(MINUTE).saved(directory);
    }

    private static Incident desiredCount(int count) {
        String request = "{\"cluster\":\"hosts\",\"service\":\"web\",\"desiredCount\":%d}".formatted(count);
        return new Incident.Deployment(MINUTE, Change.parse("count.json", request.getBytes(StandardCharsets.UTF_8)));
    }

    private static List<Activity> inService(Report report) {
        return report.activities().stream()
                .filter(each -> each.what().endsWith("in service"))
                .toList();
    }

    @Test
    void aTaskWithoutRoomAddsAnInstanceUpToTheMaximum() {
        Report report = forecast(hosts, 5, BOOT, desiredCount(4));
        assertThat(inService(report)).hasSize(1);
        assertThat(inService(report).getFirst().atSeconds()).isBetween(60L + 90, 67L + 90);
        assertThat(report.services().getFirst().started()).isEqualTo(1);
        assertThat(report.whole()).isFalse();
    }

    /** The instance counts as lost after 60 s of silence. */
    @Test
    void aLostInstanceIsReplaced() {
        String id = Machines.parse("zone=b").in(hosts).getFirst().instanceId();
        Report report = forecast(hosts, 5, BOOT, new Incident.Loss(MINUTE, Machines.parse("instance=" + id)));
        assertThat(report.services().getFirst().incompleteSeconds()).isBetween(55L + 90, 70L + 90);
        assertThat(report.activities()).extracting(Activity::what).contains(id + " in us-east-1b is terminated");
        assertThat(inService(report))
                .singleElement()
                .extracting(Activity::what)
                .asString()
                .contains("us-east-1b");
    }

    /** The launch in the lost zone fails, and is retried after 15 s. */
    @Test
    void theInstanceOfALostZoneIsReplacedInAnother() {
        Report report = forecast(hosts, 5, BOOT, new Incident.Loss(MINUTE, Machines.parse("zone=b")));
        assertThat(report.services().getFirst().incompleteSeconds()).isBetween(55L + 15 + 90, 72L + 15 + 90);
        assertThat(inService(report))
                .singleElement()
                .extracting(Activity::what)
                .asString()
                .contains("us-east-1a");
    }
}
