package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.FilteredLogEvent;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;

/** A Fargate task with a public address keeps running through failures of nodes and workers. */
@Tag("services")
final class FargateIT {
    private static final String REGION = "eu-west-1";
    private static final Path SCRIPT = Path.of("src/test/clients/fargate.sh").toAbsolutePath();

    @Test
    void anOrdinaryDefinitionRunsThroughALeaderKillAndAWorkerRestart(@TempDir Path directory) throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "awsvpc needs root");
        SharedInstallation shared = SharedInstallation.get();
        String output = shared.run(REGION, directory, "bash", SCRIPT.toString());
        assertThat(output).contains("Hello alice").endsWith("serving\n");

        try (EcsClient ecs = shared.client(EcsClient.builder(), 1, REGION);
                Ec2Client ec2 = shared.client(Ec2Client.builder(), 1, REGION);
                var logs = shared.client(CloudWatchLogsClient.builder(), 1, REGION)) {
            List<String> tasks = ecs.listTasks(r -> r.cluster("shop")).taskArns();
            String url = "http://"
                    + ec2.describeNetworkInterfaces()
                            .networkInterfaces()
                            .getFirst()
                            .association()
                            .publicIp();

            Matcher leader = Pattern.compile("(?m)^(n\\d) +leader")
                    .matcher(shared.gantry.run("status").output());
            assertThat(leader.find()).isTrue();
            assertThat(shared.gantry.run("kill", leader.group(1), "w1", "w2").code())
                    .isZero();
            assertThat(call(shared, directory, url)).isEqualTo("Hello alice\n");
            assertThat(shared.gantry.run("up").code()).isZero();

            assertThat(call(shared, directory, url)).isEqualTo("Hello alice\n");
            assertThat(ecs.listTasks(r -> r.cluster("shop")).taskArns()).isEqualTo(tasks);
            ecs.deleteService(r -> r.cluster("shop").service("web").force(true));
            WholeCluster.await(() -> ec2.describeNetworkInterfaces().networkInterfaces(), List::isEmpty);
            assertThat(logs.filterLogEvents(r -> r.logGroupName("/ecs/web")).events())
                    .extracting(FilteredLogEvent::message)
                    .containsExactly("serving");
        }
    }

    private static String call(SharedInstallation shared, Path directory, String url)
            throws IOException, InterruptedException {
        assertThat(url).startsWith("http://127.");
        return shared.run(REGION, directory, "curl", "-sS", "--noproxy", "*", "--max-time", "10", url);
    }
}
