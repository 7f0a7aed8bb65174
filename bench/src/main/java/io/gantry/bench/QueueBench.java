package io.gantry.bench;

import io.gantry.control.services.sqs.elasticmq.EngineTask;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Sends, receives and deletes messages through Gantry, and at the same engine in a plain container. */
@Command(
        name = "queue",
        description = {"Measure an SQS queue.", "Compares with the same ElasticMQ and settings in a plain container."})
final class QueueBench implements Callable<Integer> {
    private static final int CLIENTS = 8;
    private static final Duration WARM_UP = Duration.ofSeconds(45);

    @Mixin
    private Options options = new Options();

    @Override
    public Integer call() throws Exception {
        Report report = options.report("queue", "ElasticMQ");
        try (Scratch scratch = options.scratch()) {
            int port = Scratch.freePorts(1);
            Containers.run(
                    scratch,
                    "--network=host",
                    "--memory=1g",
                    "-v",
                    scratch.file("plain") + ":/data",
                    "-e",
                    "JAVA_TOOL_OPTIONS="
                            + EngineTask.OPTIONS
                            + " -Drest-sqs.bind-hostname=127.0.0.1 -Drest-sqs.bind-port="
                            + port,
                    Containers.builtImage(scratch, "elasticmq"));
            var gantry = new AwsClient(
                    LocalInstallation.start(scratch, "up", 1, 1, "docker").api());
            var plain = new AwsClient(new Api(port));
            rate(gantry, 1, WARM_UP);
            rate(plain, 1, WARM_UP);
            for (int batch : List.of(1, 10)) {
                var ours = new ArrayList<Double>();
                var theirs = new ArrayList<Double>();
                for (int run = 0; run < Math.max(1, options.runs()); run++) {
                    ours.add(rate(gantry, batch, options.time()));
                    theirs.add(rate(plain, batch, options.time()));
                }
                report.add("messages of 1 KiB, %d a call, %d clients".formatted(batch, CLIENTS), "1/s", ours, theirs);
            }
        }
        report.end();
        return 0;
    }

    private static double rate(AwsClient client, int batch, Duration time) throws Exception {
        String url =
                client.sqs("CreateQueue", JsonObject.of("QueueName", "bench")).getString("QueueUrl");
        long begun = System.nanoTime();
        Callable<Integer> work = () -> {
            int done = 0;
            while (System.nanoTime() - begun < time.toNanos()) {
                done += pass(client, url, batch);
            }
            return done;
        };
        double messages = 0;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var each : threads.invokeAll(Collections.nCopies(CLIENTS, work))) {
                messages += each.get();
            }
        }
        return messages * 1e9 / (double) (System.nanoTime() - begun);
    }

    /** Returns how many were deleted. */
    private static int pass(AwsClient client, String url, int batch) throws IOException, InterruptedException {
        List<JsonObject> entries = IntStream.range(0, batch)
                .mapToObj(i -> JsonObject.of("Id", "m" + i, "MessageBody", "x".repeat(1_024)))
                .toList();
        client.sqs("SendMessageBatch", JsonObject.of("QueueUrl", url, "Entries", entries));
        JsonArray messages = client.sqs("ReceiveMessage", JsonObject.of("QueueUrl", url, "MaxNumberOfMessages", batch))
                .getJsonArray("Messages", JsonArray.of());
        return messages.isEmpty() ? 0 : deleteBatch(client, url, messages);
    }

    private static int deleteBatch(AwsClient client, String url, JsonArray messages)
            throws IOException, InterruptedException {
        List<JsonObject> receipts = IntStream.range(0, messages.size())
                .mapToObj(i -> JsonObject.of(
                        "Id",
                        "m" + i,
                        "ReceiptHandle",
                        messages.getJsonObject(i).getString("ReceiptHandle")))
                .toList();
        return client.sqs("DeleteMessageBatch", JsonObject.of("QueueUrl", url, "Entries", receipts))
                .getJsonArray("Successful")
                .size();
    }
}
