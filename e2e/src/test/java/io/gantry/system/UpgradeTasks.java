package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.Task;

/** Sends requests to the running tasks of an installation, and verifies that none is restarted. */
final class UpgradeTasks implements AutoCloseable {
    private static final Pattern PID = Pattern.compile("process (\\d+)");

    private final boolean docker;
    private final List<Task> tasks;
    private final List<String> identities;
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();

    @SuppressWarnings("FutureReturnValueIgnored") // verify() waits for its requests.
    UpgradeTasks(EcsClient ecs, boolean docker, int count) throws IOException {
        this.docker = docker;
        Await.PROCESSES.until(count + " tasks that answer", () -> {
            List<Task> found = list(ecs);
            return found.size() == count
                    && found.stream()
                            .allMatch(task -> task.lastStatus().equals("RUNNING")
                                    && get(task).startsWith("Hello"));
        });
        tasks = list(ecs);
        identities = identities(tasks);
        client.scheduleWithFixedDelay(this::requestAll, 0, 200, TimeUnit.MILLISECONDS);
    }

    private List<Task> list(EcsClient ecs) {
        List<String> arns = ecs.listTasks().taskArns();
        return arns.isEmpty()
                ? List.of()
                : ecs.describeTasks(r -> r.tasks(arns)).tasks();
    }

    private void requestAll() {
        for (Task task : tasks) {
            String reply = get(task);
            if (!reply.startsWith("Hello")) {
                failures.add(Instant.now() + " " + task.taskArn() + ": " + reply);
            }
            requests.incrementAndGet();
        }
    }

    /** Compares the tasks with those at the start, in the API and in the engine or kernel. */
    void verify(EcsClient ecs) throws IOException {
        int sent = requests.get();
        Await.PROCESSES.until("a request to each task", () -> requests.get() >= sent + tasks.size());
        assertThat(failures).as("failures among %d requests", requests.get()).isEmpty();
        assertThat(identities(list(ecs))).containsExactlyInAnyOrderElementsOf(identities);
    }

    private List<String> identities(List<Task> present) throws IOException {
        var lines = new ArrayList<String>();
        for (Task task : present) {
            Container container = task.containers().getFirst();
            lines.add("%s %s since %s on %s, %s, %s"
                    .formatted(
                            task.taskArn(),
                            task.lastStatus(),
                            task.startedAt(),
                            task.containerInstanceArn(),
                            container.runtimeId(),
                            docker ? containerStart(container) : processStart(task)));
        }
        return lines;
    }

    private static String containerStart(Container container) throws IOException {
        try (DockerClient engine = TestImage.engine()) {
            var state = engine.inspectContainerCmd(container.runtimeId()).exec().getState();
            return state.getPidLong() + " " + state.getStartedAt();
        }
    }

    private static String processStart(Task task) {
        ProcessHandle process = ProcessHandle.of(pid(task)).orElseThrow();
        return process.pid() + " " + process.info().startInstant().orElseThrow();
    }

    private static long pid(Task task) {
        Matcher pid = PID.matcher(get(task));
        assertThat(pid.find())
                .as("the reply of %s names its process", task.taskArn())
                .isTrue();
        return Long.parseLong(pid.group(1));
    }

    Task ofGroup(String group) {
        return tasks.stream()
                .filter(task -> task.group().equals(group))
                .findFirst()
                .orElseThrow();
    }

    /** The environment variables that a task was started with. */
    Map<String, String> environment(Task task) throws IOException {
        String[] variables;
        if (docker) {
            try (DockerClient engine = TestImage.engine()) {
                variables = engine.inspectContainerCmd(
                                task.containers().getFirst().runtimeId())
                        .exec()
                        .getConfig()
                        .getEnv();
            }
        } else {
            variables =
                    Files.readString(Path.of("/proc/" + pid(task) + "/environ")).split("\0");
        }
        return Stream.of(variables)
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(each -> each[0], each -> each[1]));
    }

    /** The body, or the failure. Unlike an HTTP client, it never retries. */
    static String get(Task task) {
        int port = task.containers().getFirst().networkBindings().getFirst().hostPort();
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 10_000);
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return response.substring(response.indexOf("\r\n\r\n") + 1).strip();
        } catch (IOException failure) {
            return failure.toString();
        }
    }

    @Override
    public void close() {
        client.close();
        System.out.println(requests + " requests to the tasks, " + failures.size() + " failed");
    }
}
