package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.sqs.model.Message;

/** Each of three workers is drained, switched off and brought back, while clients use everything that runs on them. */
@Tag("maintenance")
final class MaintenanceIT {

    private static final Duration MAX_WRITE_PAUSE = Duration.ofSeconds(30);

    /** Kills what a worker leaves running when its process dies: its data plane and its containers. */
    private static final String SWITCH_OFF = """
            pkill -KILL -f -- "$1/data/$2/data-plane" || true
            for each in $(docker ps -q); do if docker inspect $each | grep -qF "$1/data/$2/"; then docker kill $each; fi; done
            """;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private volatile boolean done;

    /** The outcomes of one client's attempts. */
    private record Outcomes(List<String> acknowledged, List<String> failures, Duration longestPause) {}

    private interface Attempt {
        void make(String id) throws Exception;
    }

    @Test
    void noWriteIsLostAndTheServiceAnswersThroughout(@TempDir Path directory) throws Exception {
        SharedInstallation.useWorkers(3);
        var functions = new Functions("eu-north-1", "postgres", "valkey", "nodejs:24");
        Databases db = functions.tools;
        Terraform terraform = deployExample(db, directory);
        String url = terraform.output("url");
        functions.queue("jobs");
        functions.create("echo", "return event;");
        functions.sqs.sendMessage(r -> r.queueUrl("jobs").messageBody("first"));
        assertThat(functions.take("jobs")).isEqualTo("first");
        Databases.SLOW
                .ignoring(IOException.class)
                .value("the service", () -> call(url + "/visits", null), "1\n"::equals);
        db.await("notes", "available");

        Map<String, Outcomes> outcomes = walk(
                db,
                Map.of(
                        "web", _ -> call(url, null),
                        "database", id -> call(url + "/notes", id),
                        "queue",
                                id -> functions.sqs.sendMessage(
                                        r -> r.queueUrl("jobs").messageBody(id)),
                        "function",
                                id -> assertThat(functions.invoke("echo", id)).isEqualTo('"' + id + '"')));

        outcomes.forEach((name, each) -> System.out.printf(
                "%s: %d succeeded, %d failed, longest pause %d ms%n",
                name,
                each.acknowledged().size(),
                each.failures().size(),
                each.longestPause().toMillis()));
        assertThat(outcomes.get("web").failures()).isEmpty();
        assertThat(outcomes.get("function").failures()).isEmpty();
        assertThat(outcomes.get("database").longestPause()).isLessThan(MAX_WRITE_PAUSE);
        assertThat(outcomes.get("queue").longestPause()).isLessThan(MAX_WRITE_PAUSE);
        assertThat(call(url + "/notes", null).lines())
                .containsAll(outcomes.get("database").acknowledged());
        assertThat(receiveAll(functions)).containsAll(outcomes.get("queue").acknowledged());
        assertThat(Integer.parseInt(call(url + "/visits", null).strip()))
                .as("the cache kept the session")
                .isGreaterThan(1);
        keepsServingWhileAllWorkersDrain(functions, url);
        functions.deleteAll();
        terraform.destroy();
    }

    private void keepsServingWhileAllWorkersDrain(Functions functions, String url) throws Exception {
        functions.invoke("echo", "warm");
        try (EcsClient home = functions.tools.shared.client(EcsClient.builder(), 1, "us-east-1")) {
            List<String> workers = home.listContainerInstances().containerInstanceArns();
            home.updateContainerInstancesState(
                    r -> r.containerInstances(workers).status("DRAINING"));
            for (String member : functions.tools.containers("notes")) {
                var waited = functions.tools.shared.gantry.run(
                        "drain", functions.tools.worker(member), "--wait", "--timeout", "3");
                assertThat(waited.code()).isNotZero();
                assertThat(waited.output())
                        .containsPattern(
                                "(?s)is not drained.*database notes [^\\n]*(keeps running|waits for its standby)");
            }
            assertThat(functions.invoke("echo", "still")).isEqualTo("\"still\"");
            assertThat(call(url + "/notes", "still")).isEqualTo("saved\n");
            functions.sqs.sendMessage(r -> r.queueUrl("jobs").messageBody("still"));
            home.updateContainerInstancesState(
                    r -> r.containerInstances(workers).status("ACTIVE"));
        }
    }

    private static Terraform deployExample(Databases db, Path directory) throws Exception {
        db.sh(
                "\"$1\"/notes/build-image.sh; cp -R \"$1\"/terraform/modules \"$2\"",
                Path.of("../examples").toAbsolutePath().toString(),
                directory.toString());
        var terraform = new Terraform(
                "../../../../examples/terraform/database",
                6,
                db.region,
                Files.createDirectory(directory.resolve("database")));
        terraform.resolveS3Control();
        terraform.apply("-var=multi_az=true");
        return terraform;
    }

    private Map<String, Outcomes> walk(Databases db, Map<String, Attempt> clients) throws Exception {
        var running = new TreeMap<String, Future<Outcomes>>();
        try (var threads = Executors.newCachedThreadPool()) {
            clients.forEach((name, attempt) -> running.put(name, threads.submit(() -> repeat(attempt))));
            try {
                for (String worker : List.of("w1", "w2", "w3")) {
                    assertThat(db.gantry("plan", "drain", worker)).doesNotContain("would not finish");
                    System.out.println(db.gantry("drain", worker, "--wait"));
                    switchOff(db, worker);
                    db.await("notes", "available");
                    db.gantry("up");
                    db.gantry("drain", worker, "--undo");
                }
            } finally {
                done = true;
            }
        }
        var outcomes = new TreeMap<String, Outcomes>();
        for (var each : running.entrySet()) {
            outcomes.put(each.getKey(), each.getValue().get());
        }
        return outcomes;
    }

    private static void switchOff(Databases db, String worker) throws Exception {
        db.gantry("kill", worker);
        db.sh(SWITCH_OFF, db.shared.gantry.home().toString(), worker);
    }

    private Outcomes repeat(Attempt attempt) throws InterruptedException {
        var acknowledged = new ArrayList<String>();
        var failures = new ArrayList<String>();
        long last = System.nanoTime();
        long longest = 0;
        for (int number = 0; !done; number++) {
            boolean succeeded = false;
            try {
                attempt.make("m" + number);
                succeeded = acknowledged.add("m" + number);
            } catch (Exception | AssertionError failure) {
                failures.add(Instant.now() + " " + failure);
            }
            longest = Math.max(longest, System.nanoTime() - last);
            last = succeeded ? System.nanoTime() : last;
            Thread.sleep(100);
        }
        assertThat(acknowledged).isNotEmpty();
        return new Outcomes(acknowledged, failures, Duration.ofNanos(longest));
    }

    /** Posts a body, if there is one. */
    private String call(String url, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofSeconds(10))
                .header("Cookie", "session=a");
        if (body != null) {
            request.POST(HttpRequest.BodyPublishers.ofString(body));
        }
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(response.statusCode() + " " + response.body());
        }
        return response.body();
    }

    private static Set<String> receiveAll(Functions functions) {
        var bodies = new HashSet<String>();
        List<Message> batch;
        do {
            batch = functions
                    .sqs
                    .receiveMessage(r -> r.queueUrl("jobs")
                            .maxNumberOfMessages(10)
                            .visibilityTimeout(3_600)
                            .waitTimeSeconds(5))
                    .messages();
            batch.forEach(message -> bodies.add(message.body()));
        } while (!batch.isEmpty());
        return bodies;
    }
}
