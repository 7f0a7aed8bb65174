package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.DesiredStatus;
import software.amazon.awssdk.services.ecs.model.Task;

/**
 * The web stack of the Terraform examples while all nodes are down for five minutes and a worker restarts. One client
 * sends up to 50 requests a second, each on a new connection and without retries. The tasks' web server logs one line
 * for each response.
 */
@Tag("failover")
final class ControlPlaneOutageIT {
    private static final String REGION = "ap-southeast-5";
    private static final String NAME = "web";
    private static final Duration OUTAGE = Duration.parse(System.getProperty("gantry.outage", "PT5M"));

    /** Longer than it takes to find a silent worker and to replace its tasks. */
    private static final Duration AFTERWARDS = Duration.ofSeconds(75);

    /** No health check causes this line. */
    private static final String NOT_FOUND_LINE = "response:404";

    private final Queue<String> answers = new ConcurrentLinkedQueue<>();
    private final Queue<String> missing = new ConcurrentLinkedQueue<>();
    private SharedInstallation shared;

    @Test
    void noRequestFailsNoTaskIsReplacedAndNoLogLineIsLost(@TempDir Path directory) throws Exception {
        shared = SharedInstallation.get();
        var terraform = new Terraform("../../../../examples/terraform/web", 6, REGION, directory);
        terraform.apply();
        try (EcsClient ecs = shared.client(EcsClient.builder(), 1, REGION)) {
            URI url = URI.create(terraform.output("url"));
            List<String> before = tasks(ecs, DesiredStatus.RUNNING);
            assertThat(before).hasSize(2);
            List<Task> running =
                    ecs.describeTasks(r -> r.cluster(NAME).tasks(before)).tasks();

            try (var client = Executors.newSingleThreadScheduledExecutor()) {
                var _ = client.scheduleWithFixedDelay(() -> request(url), 0, 20, TimeUnit.MILLISECONDS);
                outage(running);
                Thread.sleep(AFTERWARDS);
            }

            assertThat(answers.stream().filter(each -> !each.startsWith("release 1 on ")))
                    .as("failures among %d requests", answers.size())
                    .isEmpty();
            assertThat(answers.size()).isGreaterThan((int) OUTAGE.toSeconds());
            assertThat(tasks(ecs, DesiredStatus.STOPPED)).isEmpty();
            assertThat(tasks(ecs, DesiredStatus.RUNNING)).isEqualTo(before);
            assertThat(ecs.describeTasks(r -> r.cluster(NAME).tasks(before)).tasks())
                    .extracting(Task::lastStatus)
                    .containsOnly("RUNNING");
            assertThat(missing).isNotEmpty().containsOnly("failed: HTTP/1.1 404 Not Found");
            assertEachResponseIsLoggedOnce();
            System.out.printf(
                    "%d requests, %d of them found in the logs%n", answers.size() + missing.size(), missing.size());
        } finally {
            gantry("up");
        }
        terraform.destroy();
    }

    private void request(URI url) {
        answers.add(BalancedSite.get(url.getHost(), url.getPort()));
        if (answers.size() % 5 == 0) {
            missing.add(BalancedSite.get(url.getHost(), url.getPort(), "/missing"));
        }
    }

    private void assertEachResponseIsLoggedOnce() {
        try (var logs = shared.client(CloudWatchLogsClient.builder(), 1, REGION)) {
            LongSupplier lines =
                    () -> logs.filterLogEventsPaginator(r -> r.logGroupName("/ecs/" + NAME)).events().stream()
                            .filter(event -> event.message().contains(NOT_FOUND_LINE))
                            .count();
            Await.PROCESSES.until("the last log lines", () -> lines.getAsLong() >= missing.size());
            assertThat(lines.getAsLong()).isEqualTo(missing.size());
        }
    }

    private void outage(List<Task> running) throws Exception {
        gantry("kill", "n1", "n2", "n3");
        Instant end = Instant.now().plus(OUTAGE);
        Thread.sleep(OUTAGE.dividedBy(3));
        gantry("kill", "w1");
        gantry("restart", "w1");
        Thread.sleep(Duration.between(Instant.now(), end));

        for (Task task : running) {
            assertThat(shared.run(
                            REGION,
                            shared.gantry.directory(),
                            "docker",
                            "exec",
                            task.containers().getFirst().runtimeId(),
                            "/bin/busybox",
                            "sh",
                            "-c",
                            "/bin/busybox wget -qO- http://169.254.170.2$AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"))
                    .contains("SecretAccessKey");
        }
        gantry("up");
    }

    private static List<String> tasks(EcsClient ecs, DesiredStatus status) {
        return ecs.listTasks(r -> r.cluster(NAME).desiredStatus(status)).taskArns().stream()
                .sorted()
                .toList();
    }

    private void gantry(String... arguments) throws Exception {
        GantryScript.Result result = shared.gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
    }
}
