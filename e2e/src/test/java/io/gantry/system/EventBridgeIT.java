package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilteredLogEvent;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A Terraform stack starts real tasks on schedules, logs their events and calls a webhook. */
@Tag("tools")
final class EventBridgeIT {
    private static final String REGION = "me-south-1";

    private final Queue<String> posts = new ConcurrentLinkedQueue<>();
    private SharedInstallation shared;

    @Test
    void nothingIsLostOrDoubledByALeaderKill(@TempDir Path directory) throws Exception {
        shared = SharedInstallation.get();
        HttpServer hook = startWebhook();
        try {
            var terraform = new Terraform("events", 6, REGION, directory);
            terraform.apply(
                    "-var=state=ENABLED",
                    "-var=hook=http://127.0.0.1:" + hook.getAddress().getPort());
            shared.run(
                    REGION,
                    directory,
                    "aws",
                    "events",
                    "put-events",
                    "--entries",
                    "[{\"EventBusName\":\"orders\",\"Source\":\"shop\",\"DetailType\":\"order\",\"Detail\":\"{\\\"total\\\":150}\"}]");
            assertThat(Await.PROCESSES.value("the webhook", posts::poll))
                    .isEqualTo("not-a-real-key {\"text\": \"an order of 150\"}");

            Await.PROCESSES.until(
                    "the rule's first task",
                    () -> taskEvents()
                            .anyMatch(task -> task.path("startedBy").asString().equals("events-rule/job")));
            shared.killLeader();
            assertRunsOnceAMinute("rule");
            assertRunsOnceAMinute("schedule");
            assertThat(messages("jobs")).containsOnly("rule", "schedule");
            taskEvents()
                    .collect(Collectors.groupingBy(
                            task -> task.path("taskArn").asString(),
                            Collectors.mapping(task -> task.path("version").asInt(), Collectors.toList())))
                    .forEach((task, versions) -> assertThat(versions)
                            .as(task)
                            .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, versions.size())
                                    .boxed()
                                    .toList()));
            terraform.destroy();
        } finally {
            hook.stop(0);
        }
    }

    /** Waits for a second run, and for one log line from each run. */
    private void assertRunsOnceAMinute(String command) {
        List<Instant> runs = Await.PROCESSES.value("two logged runs of the " + command, () -> {
            List<Instant> stopped = stoppedRuns(command);
            int logged = Collections.frequency(messages("jobs"), command);
            return logged >= 2 && logged == stopped.size() ? stopped : null;
        });
        assertThat(runs)
                .map(run ->
                        Duration.between(runs.getFirst(), run).plusSeconds(30).toMinutes())
                .isEqualTo(LongStream.range(0, runs.size()).boxed().toList());
    }

    private List<Instant> stoppedRuns(String command) {
        return taskEvents()
                .filter(task -> task.path("lastStatus").asString().equals("STOPPED"))
                .filter(task -> task.at("/overrides/containerOverrides/0/command/0")
                        .asString()
                        .equals(command))
                .map(task -> Instant.parse(task.path("createdAt").asString()))
                .sorted()
                .toList();
    }

    private HttpServer startWebhook() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            posts.add(exchange.getRequestHeaders().getFirst("X-Key")
                    + ' '
                    + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        return server;
    }

    private Stream<JsonNode> taskEvents() {
        return messages("tasks").stream()
                .map(message -> JsonMapper.shared().readTree(message).path("detail"));
    }

    private List<String> messages(String group) {
        try (var logs = shared.client(CloudWatchLogsClient.builder(), 1, REGION)) {
            return logs.filterLogEvents(r -> r.logGroupName("/aws/events/" + group)).events().stream()
                    .map(FilteredLogEvent::message)
                    .toList();
        }
    }
}
