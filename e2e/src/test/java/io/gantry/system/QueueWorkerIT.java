package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import tools.jackson.databind.JsonNode;

/** The CDK's queue worker and custom resources, on the engine that Gantry runs. */
@Tag("queues")
@ExtendWith(StrictIam.class)
final class QueueWorkerIT {
    private static final Await SCALING = Await.seconds(1_200).everyMillis(2_000).ignoring(SdkException.class);

    @Test
    void aWorkerScalesFromZeroAndBackAndMissesNoMessage(@TempDir Path directory) throws Exception {
        var on = new Functions("eu-south-1", "postgres", "nodejs");
        var cdk = new Cdk(on.tools.region, directory);
        on.tools.sh("docker tag gantry.invalid/nodejs:24 gantry-test-worker");
        String app = "--app=node queue.js";
        cdk.run("bootstrap", app);
        JsonNode outputs = cdk.deploy(app);
        Callable<Integer> running = () -> on.tools
                .ecs
                .describeServices(r -> r.cluster(outputs.path("Cluster").asString())
                        .services(outputs.path("Service").asString()))
                .services()
                .getFirst()
                .runningCount();
        S3Client s3 = on.tools.shared.client(S3Client.builder(), 1, on.tools.region);
        Callable<Integer> processed =
                () -> s3.listObjectsV2(r -> r.bucket(outputs.path("Bucket").asString()))
                        .keyCount();
        SCALING.value("no task", running, count -> count == 0);

        IntStream.range(0, 1_000)
                .mapToObj(n -> SendMessageBatchRequestEntry.builder()
                        .id("m" + n)
                        .messageBody("m" + n)
                        .build())
                .gather(Gatherers.windowFixed(10))
                .forEach(batch -> assertThat(on.sqs
                                .sendMessageBatch(
                                        r -> r.queueUrl(outputs.path("Url").asString())
                                                .entries(batch))
                                .failed())
                        .isEmpty());
        killServer(on.tools);
        SCALING.value("the first results", processed, count -> count > 50);
        killServer(on.tools);
        assertThat(processed.call()).isLessThan(1_000);
        on.tools.shared.killLeader();
        SCALING.value("all results", processed, count -> count == 1_000);
        SCALING.value("no task", running, count -> count == 0);

        cdk.run("destroy", "--force", app);
        Databases.SLOW.value("no engine", on.tools::queueServers, List::isEmpty);
    }

    /** Kills the primary and its standby at once. */
    private static void killServer(Databases tools) throws Exception {
        tools.sh("docker kill \"$@\"", tools.queueServers().toArray(String[]::new));
    }

    @Test
    void theProvidersOfTheCdkCompleteAStack(@TempDir Path directory) throws Exception {
        // The CDK gives its own handlers the latest runtime.
        var on = new Functions("eu-south-2", "nodejs:24", "nodejs:26");
        var cdk = new Cdk(on.tools.region, directory);
        String app = "--app=node providers.js";
        cdk.run("bootstrap", app);
        assertThat(cdk.deploy(app).valueStream().map(JsonNode::asString))
                .containsExactlyInAnyOrder("42", "000000000000");
        cdk.run("destroy", "--force", app);
        assertThat(on.lambda.listFunctions().functions()).isEmpty();
    }
}
