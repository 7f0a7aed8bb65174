package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.Samples;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.api.RequestCorpus.Call;
import io.gantry.control.services.ecs.api.RequestCorpus.RecordedCall;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends mutated requests. Each must promptly get a result or a client error, a rejected one must change nothing, and
 * the state's invariants must hold. {@code -Dgantry.requests=100000} sends more.
 */
class AnyRequestTest {
    private static final int REQUESTS = Integer.getInteger("gantry.requests", 6_000) / 6;
    private static final Duration SOON = Duration.ofSeconds(5);

    private ApiFixture fixture = new ApiFixture();

    /** Names of things that are there, values that mean something somewhere, and nonsense. */
    private static List<String> words(ClusterState state) {
        var words = new ArrayList<>(List.of(
                "",
                " ",
                "demo",
                "web",
                "full",
                "full:1",
                "full:99",
                "main",
                "side",
                "data",
                "host",
                "none",
                "bridge",
                "awsvpc",
                "256",
                "1 vCPU",
                "EC2",
                "spread",
                "random",
                "binpack",
                "instanceId",
                "attribute:stack",
                "distinctInstance",
                "RUNNING",
                "STOPPED",
                "ACTIVE",
                "START",
                "SUCCESS",
                "udp",
                "tcp",
                "TAGS",
                "8000-8010",
                "80-70",
                "GPU",
                "InferenceAccelerator",
                "1",
                "task",
                "shared",
                "s3",
                "/etc/a.env",
                "file:///etc/a.env",
                "arn:aws:s3:::bucket/a.env",
                "arn:aws:iam::" + ApiFixture.ACCOUNT + ":role/r",
                "disabled",
                "http",
                "syslog",
                "splunk",
                "awslogs",
                "ALL",
                "label:disable",
                "net.core.somaxconn",
                "kernel.sem",
                "10.0.0.1",
                "fd00::1",
                "noexec",
                "x".repeat(300),
                "x".repeat(70_000),
                "ü/:\n",
                "arn:",
                ApiFixture.ARN + "cluster/demo",
                ApiFixture.ARN + "service/demo/web",
                ApiFixture.ARN + "task-definition/full:1",
                ApiFixture.ARN + "task/demo/"));
        state.workers().values().limit(2).forEach(w -> words.add(w.id().toString()));
        state.tasks().values().limit(2).forEach(t -> words.add(t.id().toString()));
        return words;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void nearlyValidRequestsAreNeverAnInternalError(long seed) {
        var random = new Random(seed);
        List<RecordedCall> recordings = RequestCorpus.recordings();
        int served = 0;
        for (int i = 0; i < REQUESTS; i++) {
            if (i % 500 == 0) {
                // Mutated requests delete many resources, and each recorded state has different ones.
                StateInvariants.check(fixture.log.ecs());
                fixture = recordings.get(random.nextInt(recordings.size())).fixture();
            }
            Call call = recordings.get(random.nextInt(recordings.size())).call();
            var mutations = new Mutations(random, words(fixture.log.ecs()));
            ObjectNode request = call.request().deepCopy();
            for (int changes = random.nextInt(4); changes > 0; changes--) {
                mutations.change(request);
            }
            served += send(call.operation(), request.toString()) ? 1 : 0;
            if (i % 20 == 0) {
                live(random);
            }
        }
        assertThat(served).isGreaterThan(REQUESTS / 10);
        StateInvariants.check(fixture.log.ecs());
    }

    /** Lets the installation do what it does between requests. */
    private void live(Random random) {
        ClusterDriver.runRounds(fixture, 1);
        for (var task : fixture.log.ecs().tasks().values().toList()) {
            if (random.nextInt(10) == 0) {
                fixture.report(ApiFixture.ARN + "task/demo/" + task.id(), "STOPPED");
            }
        }
        fixture.time.advance(Duration.ofMinutes(random.nextInt(10)));
        fixture.submit(new Command.Tick());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void arbitraryRequestsAreNeverAnInternalError(long seed) {
        var random = new Random(seed);
        fixture = RequestCorpus.invalidRequests().getLast().fixture();
        List<String> operations =
                fixture.api.api().operations().stream().sorted().toList();
        var mutations = new Mutations(random, words(fixture.log.ecs()));
        for (int i = 0; i < REQUESTS; i++) {
            String operation = operations.get(random.nextInt(operations.size()));
            var samples = new Samples(random.nextLong(), false, random.nextDouble());
            var sample = (SdkPojo) samples.of(MemberPath.request(operation).type());
            var request =
                    (ObjectNode) RequestCorpus.JSON.readTree(new String(JsonForm.of(sample), StandardCharsets.UTF_8));
            for (int changes = random.nextInt(6); changes > 0; changes--) {
                mutations.change(request);
            }
            send(operation, request.toString());
        }
        StateInvariants.check(fixture.log.ecs());
    }

    /** Whether the request was served. */
    private boolean send(String operation, String request) {
        fixture.submit(new Command.Tick()); // so that nothing else is due
        ClusterState before = fixture.log.ecs();
        long start = System.nanoTime();
        HttpReply reply = fixture.send(operation, request.getBytes(StandardCharsets.UTF_8));
        var took = Duration.ofNanos(System.nanoTime() - start);
        String what = operation + ' ' + request + ": " + RequestCorpus.text(reply);
        assertThat(reply.status()).as(what).isLessThan(500);
        assertThat(took).as(what).isLessThan(SOON);
        if (reply.status() != 200) {
            assertThat(ChangedTables.changed(before, fixture.log.ecs()))
                    .as(what)
                    .isEmpty();
        }
        return reply.status() == 200;
    }
}
