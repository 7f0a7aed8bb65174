package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Capability;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.Stack;

/**
 * The example template under load while nodes, workers and data planes are killed. One client sends up to 50 requests a
 * second, each on a new connection and without retries.
 */
@Tag("failover")
final class WebStackFailoverIT {
    private static final String REGION = "ap-southeast-7";
    private static final String NAME = "failover";
    private static final Path TEMPLATE = Path.of("../examples/cloudformation/web.yaml");

    /** The request under way, and one that connects before the dying process's socket closes. */
    private static final int MAX_FAILURES_PER_DATA_PLANE = 2;

    private SharedInstallation shared;
    private CloudFormationClient stacks;
    private URI url;

    @Test
    void onlyRequestsInAKilledDataPlaneFail() throws Exception {
        shared = SharedInstallation.get();
        stacks = shared.client(CloudFormationClient.builder(), 1, REGION);
        String body = Files.readString(TEMPLATE);
        String id = stacks.createStack(
                        r -> r.stackName(NAME).templateBody(body).capabilities(Capability.CAPABILITY_IAM))
                .stackId();
        try {
            url = URI.create(await(id, "CREATE_COMPLETE").outputs().stream()
                    .filter(output -> output.outputKey().equals("Url"))
                    .findFirst()
                    .orElseThrow()
                    .outputValue());
            underLoad("a leader kill", 0, 1, shared::killLeader);
            underLoad("the loss of the quorum", 0, 1, () -> gantry("kill", "n1", "n2"));
            underLoad("the restart of the nodes", 0, 1, () -> gantry("up"));
            underLoad(
                    "a data plane kill",
                    MAX_FAILURES_PER_DATA_PLANE,
                    1,
                    () -> awaitNewDataPlane("w1", killDataPlane("w1")));
            long killed = dataPlane("w2");
            underLoad("the kill of a worker and its data plane", MAX_FAILURES_PER_DATA_PLANE, 1, () -> {
                gantry("kill", "w2");
                killDataPlane("w2");
            });
            underLoad("the restart of that worker", 0, 1, () -> {
                gantry("up");
                awaitNewDataPlane("w2", killed);
            });
            underLoad("an update with the kill of a worker and the leader", 0, 2, () -> {
                Parameter release = Parameter.builder()
                        .parameterKey("Release")
                        .parameterValue("2")
                        .build();
                stacks.updateStack(r -> r.stackName(NAME)
                        .usePreviousTemplate(true)
                        .capabilities(Capability.CAPABILITY_IAM)
                        .parameters(release));
                gantry("kill", "w1");
                shared.killLeader();
                await(id, "UPDATE_COMPLETE");
            });
        } finally {
            gantry("up");
            stacks.deleteStack(r -> r.stackName(id));
        }
        await(id, "DELETE_COMPLETE");
    }

    /** After the step, the last 100 answers must come from both tasks of the release. */
    private void underLoad(String what, int maxFailures, int release, BalancedSite.Step step) throws Exception {
        var answers = new ConcurrentLinkedQueue<String>();
        int port = url.getPort() < 0 ? 80 : url.getPort();
        try (var client = Executors.newSingleThreadScheduledExecutor()) {
            var _ = client.scheduleWithFixedDelay(
                    () -> answers.add(BalancedSite.get(url.getHost(), port)), 0, 20, TimeUnit.MILLISECONDS);
            Await.PROCESSES.until("the first answer", () -> !answers.isEmpty());
            step.run();
            int sent = answers.size();
            // A killed worker's task may still be in the middle of its replacement.
            Await.PROCESSES.until(
                    "answers from two tasks after " + what,
                    () -> answers.size() >= sent + 150 && latest(answers).size() == 2);
        }
        List<String> all = List.copyOf(answers);
        List<String> failures =
                all.stream().filter(each -> !each.startsWith("release ")).toList();
        System.out.printf("%d of %d requests failed during %s%n", failures.size(), all.size(), what);
        assertThat(failures).as("failures during %s", what).hasSizeLessThanOrEqualTo(maxFailures);
        assertThat(latest(all))
                .as("answers after %s", what)
                .hasSize(2)
                .allMatch(each -> each.startsWith("release " + release + " on "));
    }

    private static Set<String> latest(Collection<String> answers) {
        List<String> all = List.copyOf(answers);
        return Set.copyOf(all.subList(all.size() - 100, all.size()));
    }

    private Stack await(String id, String status) {
        Await.PROCESSES.until(status, () -> !describe(id).stackStatusAsString().endsWith("IN_PROGRESS"));
        Stack stack = describe(id);
        assertThat(stack.stackStatusAsString()).as(stack.stackStatusReason()).isEqualTo(status);
        return stack;
    }

    private Stack describe(String id) {
        return stacks.describeStacks(r -> r.stackName(id)).stacks().getFirst();
    }

    private long killDataPlane(String worker) {
        long pid = dataPlane(worker);
        assertThat(ProcessHandle.of(pid).orElseThrow().destroyForcibly()).isTrue();
        return pid;
    }

    private void awaitNewDataPlane(String worker, long killed) {
        Await.PROCESSES.until("a new data plane of " + worker, () -> {
            long pid = dataPlane(worker);
            return pid != 0 && pid != killed && listens(pid);
        });
    }

    /** Whether a process has a listening socket on the balancer's address. */
    private boolean listens(long pid) {
        try {
            return shared.run(REGION, shared.gantry.directory(), "ss", "-Hltnp", "src", url.getHost())
                    .contains("pid=" + pid + ",");
        } catch (IOException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    /** The process id; 0 while a new process writes it. */
    private long dataPlane(String worker) {
        try {
            Path lock = shared.gantry.home().resolve("data/" + worker + "/data-plane/lock");
            return Long.parseLong("0" + Files.readString(lock).strip());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void gantry(String... arguments) throws Exception {
        GantryScript.Result result = shared.gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
    }
}
