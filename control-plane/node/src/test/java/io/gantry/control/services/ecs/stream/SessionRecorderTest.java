package io.gantry.control.services.ecs.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.gantry.common.stream.StreamControl;
import io.gantry.common.time.Await;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.api.task.CommandSessions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandLogConfiguration;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.s3.S3Client;

/** The output of a session is written with the rights of the task's role. */
final class SessionRecorderTest {
    @TempDir
    private Path directory;

    private final TestNode node = new TestNode();
    private final S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());

    /** Returns the session's id once its last write has been answered. */
    private String runSession(String allowed) throws Exception {
        node.settlesBeforeWaiting = true;
        s3.createBucket(r -> r.bucket("sessions"));
        logs.createLogGroup(r -> r.logGroupName("exec"));
        IamClient iam = node.client(IamClient.builder());
        String role = iam.createRole(r -> r.roleName("app")
                        .assumeRolePolicyDocument(
                                policy("'sts:AssumeRole','Principal':{'Service':'ecs-tasks.amazonaws.com'}")))
                .role()
                .arn();
        iam.putRolePolicy(r -> r.roleName("app").policyName("p").policyDocument(policy(allowed + ",'Resource':'*'")));
        var written = new AtomicBoolean();
        node.observer = call -> written.compareAndSet(false, call.operation().equals("PutObject"));
        var destination = ExecuteCommandLogConfiguration.builder()
                .cloudWatchLogGroupName("exec")
                .s3BucketName("sessions")
                .s3KeyPrefix("team")
                .build();
        var recorder = new SessionRecorder(node.context.calls(), node.time, directory);
        try (var site = new Site("n1", 2, Duration.ofSeconds(5), recorder)) {
            var assumed = new AssumedRole(role, "arn:aws:ecs:us-east-1:123456789012:task/demo/" + site.task, true);
            var logging =
                    new CommandSessions.Logging(destination, new Identity("task", "us-east-1", "", assumed), true);
            PluginClient client = site.plugin().connect(site.port, site.command(logging));
            End worker = site.dial(site.order());
            for (int i = 0; i < 20; i++) {
                worker.write((char) 1 + "é".repeat(10_000));
            }
            worker.say(new StreamControl.Exit(0).encode());
            assertThat(client.end()).isEmpty();
            client.cut();
            Await.seconds(60).until("the upload", written::get);
            return client.session();
        }
    }

    private static String policy(String action) {
        return ("{'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':" + action + "}}").replace('\'', '"');
    }

    @Test
    void aRoleThatMayWriteLogsFillsOnlyTheLogGroup() throws Exception {
        String session = runSession("['logs:CreateLogStream','logs:PutLogEvents']");

        var events = logs.getLogEvents(r -> r.logGroupName("exec").logStreamName(session))
                .events();
        assertThat(events.stream().map(each -> each.message()).collect(Collectors.joining()))
                .endsWith("sh -l\n" + "é".repeat(200_000));
        assertThat(s3.listObjectsV2(r -> r.bucket("sessions")).contents()).isEmpty();
    }

    @Test
    void aRoleThatMayWriteObjectsFillsOnlyTheBucket() throws Exception {
        String session = runSession("'s3:PutObject'");

        assertThat(s3.getObjectAsBytes(r -> r.bucket("sessions").key("team/" + session + ".log"))
                        .asUtf8String())
                .endsWith("sh -l\n" + "é".repeat(200_000));
        assertThat(logs.describeLogStreams(r -> r.logGroupName("exec")).logStreams())
                .isEmpty();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aSessionMustEndAtTheLimitOfItsLog() {
        var transcript = new Transcript(directory, "", true, _ -> {});
        var within = new CompletableFuture<String>();
        var beyond = new CompletableFuture<String>();
        transcript.append(new byte[32 << 20], within::complete);
        transcript.append(new byte[1], beyond::complete);
        transcript.close();
        assertThat(within.join()).isNull();
        assertThat(beyond.join()).contains("32 MiB");
    }

    @Test
    void aLogThatIsNotRequiredEndsBeforeItsSession() {
        var size = new CompletableFuture<Long>();
        var transcript = new Transcript(directory, "", false, file -> size.complete(assertDoesNotThrow(file::size)));
        var beyond = new CompletableFuture<String>();
        transcript.append(new byte[(32 << 20) + 1], _ -> {});
        transcript.append(new byte[1 << 20], beyond::complete);
        transcript.close();
        assertThat(beyond.join()).isNull();
        assertThat(size.join()).isBetween(32L << 20, (32L << 20) + 100);
    }

    @Test
    void aCommandOfTheLauncherIsRecordedAsTheClusterSays() throws Exception {
        node.settlesBeforeWaiting = true;
        logs.createLogGroup(r -> r.logGroupName("exec"));
        var recorder = new SessionRecorder(node.context.calls(), node.time, directory);
        try (var site = new Site("n1", 2, Duration.ofSeconds(5), recorder)) {
            site.logSessionsTo("exec");
            CompletableFuture<End> asked = site.ask("/gantry/streams/exec?cluster=demo&command=env&task=" + site.task);
            End worker = site.dial(site.order());
            End client = asked.join();
            worker.write((char) 1 + "A=1");
            assertThat(client.next()).endsWith("A=1");
            worker.say(new StreamControl.Exit(0).encode());
            worker.close();
            Await.seconds(60)
                    .until(
                            "the log",
                            () -> logs.filterLogEvents(r -> r.logGroupName("exec")).events().stream()
                                    .anyMatch(event -> event.message().endsWith("env\nA=1")));
        }
    }
}
