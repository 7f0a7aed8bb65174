package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.applicationautoscaling.ApplicationAutoScalingClient;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatch.model.StateValue;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;

/** Checks what the outputs of {@code examples/terraform/scaling} describe. */
final class ScalingExample {
    private static final String REGION = "ca-west-1";

    private final Terraform terraform;
    private final ApplicationAutoScalingClient scaling;
    private final CloudWatchClient metrics;
    private final CloudWatchLogsClient logs;

    ScalingExample(int provider, Path directory) throws Exception {
        SharedInstallation shared = SharedInstallation.get();
        Path modules = Path.of("../examples/terraform/modules").toAbsolutePath();
        shared.run(REGION, directory, "cp", "-R", modules.toString(), ".");
        terraform = new Terraform(
                "../../../../examples/terraform/scaling",
                provider,
                REGION,
                Files.createDirectory(directory.resolve("scaling")));
        scaling = shared.client(ApplicationAutoScalingClient.builder(), 1, REGION);
        metrics = shared.client(CloudWatchClient.builder(), 1, REGION);
        logs = shared.client(CloudWatchLogsClient.builder(), 1, REGION);
    }

    void run() throws Exception {
        // The default schedule would raise the minimum if the test ran at 8:00 in Berlin.
        terraform.apply("-var=scale_schedule=cron(0 8 1 1 ? 2199)");
        String url = terraform.output("url");

        assertThat(get(url + "/cgi-bin/error")).contains("logged");
        String alarm = terraform.output("errors_alarm");
        Await.PROCESSES.until(
                "the alarm on the logged error",
                () -> metrics.describeAlarms(r -> r.alarmNames(alarm))
                                .metricAlarms()
                                .getFirst()
                                .stateValue()
                        == StateValue.ALARM);

        putBacklog(10);
        awaitActivity("Setting desired count to 2.", "triggered policy backlog");
        // The first step's task counts towards the second during the cooldown.
        putBacklog(110);
        awaitActivity("Setting desired count to [34].", "triggered policy backlog");

        String application = terraform.output("log_group");
        awaitLog(application, "job started by rule");
        awaitLog(application, "job started by scheduler");
        awaitLog(terraform.output("events_log_group"), "STOPPED");

        // The balancer gives each task one of these requests.
        for (int i = 0; i < 3; i++) {
            assertThat(get(url + "/cgi-bin/burn")).contains("busy");
        }
        awaitActivity("Setting desired count to 4.", "policy (cpu|backlog)");

        terraform.destroy();
        assertThat(scaling.describeScalingPolicies(r -> r.serviceNamespace("ecs"))
                        .scalingPolicies())
                .isEmpty();
        assertThat(scaling.describeScalableTargets(r -> r.serviceNamespace("ecs"))
                        .scalableTargets())
                .isEmpty();
        assertThat(metrics.describeAlarms().metricAlarms()).isEmpty();
    }

    private void putBacklog(double value) {
        metrics.putMetricData(r -> r.namespace("Example/scaling")
                .metricData(MetricDatum.builder()
                        .metricName("Backlog")
                        .dimensions(Dimension.builder()
                                .name("Service")
                                .value("scaling")
                                .build())
                        .storageResolution(1)
                        .value(value)
                        .build()));
    }

    private void awaitActivity(String description, String cause) {
        Await.PROCESSES.until(description, () -> hasActivity(description, cause));
    }

    private boolean hasActivity(String description, String cause) {
        return scaling.describeScalingActivities(r -> r.serviceNamespace("ecs")).scalingActivities().stream()
                .anyMatch(each -> each.description().matches(description)
                        && Pattern.compile(cause).matcher(each.cause()).find());
    }

    private void awaitLog(String group, String text) {
        Await.PROCESSES.until(
                text,
                () -> !logs.filterLogEvents(r -> r.logGroupName(group).filterPattern('"' + text + '"'))
                        .events()
                        .isEmpty());
    }

    private static String get(String url) {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.sendAsync(
                            HttpRequest.newBuilder(URI.create(url))
                                    .timeout(Duration.ofSeconds(30))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .join()
                    .body();
        }
    }
}
