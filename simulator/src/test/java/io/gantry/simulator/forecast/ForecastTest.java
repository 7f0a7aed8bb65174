package io.gantry.simulator.forecast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.forecast.ForecastRequest.Programs;
import io.gantry.simulator.forecast.Report.ServiceReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceResponse;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionResponse;

class ForecastTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    /** Three machines, each with room for {@code roomFor} tasks of the service web, which has 3. */
    private ClusterState web(int roomFor) throws IOException {
        var container = ContainerDefinition.builder()
                .name("web")
                .image("my_app:1")
                .cpu(256)
                .memory(512)
                .build();
        var definition = RegisterTaskDefinitionRequest.builder()
                .family("web")
                .containerDefinitions(container)
                .build();
        var service = CreateServiceRequest.builder()
                .serviceName("web")
                .taskDefinition("web")
                .desiredCount(3)
                .deploymentConfiguration(it -> it.minimumHealthyPercent(50)
                        .deploymentCircuitBreaker(
                                breaker -> breaker.enable(true).rollback(true)))
                .build();
        return SourceInstallation.with(new Resources(256 * roomFor, 512 * roomFor), "a", "b", "c")
                .call(definition, RegisterTaskDefinitionResponse.class)
                .call(service, CreateServiceResponse.class)
                .saved(directory);
    }

    private static Report ask(ClusterState state, Set<String> missing, Incident... incidents) {
        var programs = new Programs(Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofSeconds(30), missing);
        var forecastRequest = new ForecastRequest(
                1, 1, Duration.ofMinutes(30), programs, ForecastRequest.Assumptions.DEFAULT, List.of(incidents));
        return new Forecast(state, forecastRequest, line -> {}).run();
    }

    private static Incident loss(String machines) {
        return new Incident.Loss(MINUTE, Machines.parse(machines));
    }

    private static Incident deployment(String json) {
        byte[] request = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        return new Incident.Deployment(MINUTE, Change.parse("new.json", request));
    }

    private static ServiceReport only(Report report) {
        assertThat(report.services()).hasSize(1);
        return report.services().getFirst();
    }

    @Test
    void nothingChangesByItself() throws IOException {
        Report report = ask(web(2), Set.of());
        assertThat(report.whole()).isTrue();
        ServiceReport web = only(report);
        assertThat(web.lowest()).isEqualTo(3);
        assertThat(web.affected()).isFalse();
    }

    @Test
    void lostTasksAreReplacedWhereThereIsRoom() throws IOException {
        Report report = ask(web(2), Set.of(), loss("zone=b"));
        assertThat(report.whole()).isTrue();
        ServiceReport web = only(report);
        assertThat(web.lowest()).isEqualTo(2);
        assertThat(web.lost()).isEqualTo(1);
        assertThat(web.started()).isEqualTo(1);
        assertThat(web.incompleteSeconds()).isBetween(60L, 90L);
        assertThat(report.rooms()).extracting(Report.ZoneCapacity::zone).containsExactly("a", "c");
    }

    @Test
    void aShortageIsReportedWithTheMissingResources() throws IOException {
        Report report = ask(web(1), Set.of(), loss("attribute:ecs.availability-zone=b"));
        assertThat(report.whole()).isFalse();
        assertThat(only(report).why())
                .anyMatch(why -> why.contains("no container instance met all of its requirements"))
                .contains("each task needs 256 CPU units and 512 MiB; the nearest container instance"
                        + " has 0 CPU units and 0 MiB");
    }

    @Test
    void aNewRevisionGoesToAllServicesOfItsFamily() throws IOException {
        Report report = ask(
                web(2),
                Set.of(),
                deployment("{'family':'web','containerDefinitions':[{'name':'web','image':'my_app:2',"
                        + "'cpu':256,'memory':512}]}"));
        assertThat(report.whole()).isTrue();
        assertThat(only(report).started()).isEqualTo(3);
        assertThat(report.incidents().getFirst().results())
                .singleElement()
                .asString()
                .contains("SUCCESSFUL");
    }

    @Test
    void aRevisionThatCannotStartIsRolledBackByTheBreaker() throws IOException {
        Report report = ask(
                web(2),
                Set.of("my_app:2"),
                deployment("{'family':'web','containerDefinitions':[{'name':'web','image':'my_app:2',"
                        + "'cpu':256,'memory':512}]}"));
        assertThat(report.whole()).isFalse();
        assertThat(only(report).whole()).isTrue();
        assertThat(only(report).lowest()).isGreaterThanOrEqualTo(2);
        assertThat(report.incidents().getFirst().results())
                .singleElement()
                .asString()
                .contains("ROLLBACK_SUCCESSFUL");
    }

    @Test
    void requestsAreRefusedAsByTheRealApi() throws IOException {
        Report report = ask(web(2), Set.of(), deployment("{'service':'wep','desiredCount':4}"));
        assertThat(report.whole()).isFalse();
        assertThat(report.incidents().getFirst().results())
                .singleElement()
                .asString()
                .startsWith("UpdateService: ServiceNotFoundException: ");
    }

    @Test
    void drainedMachinesKeepTheMinimumRunning() throws IOException {
        Report report = ask(web(2), Set.of(), new Incident.Drain(MINUTE, Machines.parse("zone=a")));
        assertThat(report.whole()).isTrue();
        assertThat(only(report).lowest()).isGreaterThanOrEqualTo(2);
        assertThat(report.rooms()).extracting(Report.ZoneCapacity::zone).containsExactly("b", "c");
    }

    @Test
    void zonesMayBeCalledByTheirLetter() throws IOException {
        ClusterState state = SourceInstallation.with(new Resources(256, 512), "eu-west-1a", "eu-west-1b", "rack-b")
                .saved(directory);
        assertThat(Machines.parse("zone=b").in(state)).hasSize(1);
        assertThat(Machines.parse("zone=eu-west-1b").in(state)).hasSize(1);
        assertThatThrownBy(() -> Machines.parse("zone=c").check(state))
                .isInstanceOf(InvalidForecastRequestException.class)
                .hasMessageContaining("There are: eu-west-1a, eu-west-1b, rack-b.");
    }

    @Test
    void theSameSeedAlwaysGivesTheSameTrace() throws IOException {
        ClusterState state = web(2);
        assertThat(traceOf(state)).isNotEmpty().isEqualTo(traceOf(state));
    }

    private static List<String> traceOf(ClusterState state) {
        var lines = new ArrayList<String>();
        var programs = new Programs(MINUTE, MINUTE, MINUTE, Set.of());
        var forecastRequest = new ForecastRequest(
                7, 3, Duration.ofMinutes(5), programs, ForecastRequest.Assumptions.DEFAULT, List.of(loss("zone=c")));
        lines.add(new Forecast(state, forecastRequest, lines::add).run().toString());
        return lines;
    }
}
