package io.gantry.launcher.task;

import io.gantry.common.stream.Channel;
import io.gantry.common.stream.StreamControl;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Finder;
import io.gantry.launcher.client.Lines;
import io.gantry.launcher.client.OpenStream;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.client.StreamClient.Parameter;
import io.gantry.launcher.client.StreamClient.StreamRefusedException;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.TerminalText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.DesiredStatus;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Task;

/** Prints what the containers of a task, or of a service's tasks, have logged. */
final class TaskLogs {
    private static final Pattern SERVICE = Pattern.compile("[\\w-]+|arn:.*:service/.*");
    private static final Pattern TASK_ID = Pattern.compile("[0-9a-f]{32}");
    private static final long TASK_POLL_MILLIS = 2_000;

    private final Remote remote;
    private final String cluster;
    private final Wish wish;
    private final OutputStream out = new FileOutputStream(FileDescriptor.out);
    private final OutputStream err = new FileOutputStream(FileDescriptor.err);
    private final List<CompletableFuture<Void>> followers = new ArrayList<>();
    private volatile boolean failed;
    private volatile boolean outputClosed;

    /**
     * How much of them.
     *
     * @param lines the latest so many; null for all
     * @param sinceSeconds of the epoch; null for all
     */
    record Wish(
            boolean follow,
            @Nullable Integer lines,
            @Nullable Long sinceSeconds,
            boolean timestamps,
            boolean json) {}

    TaskLogs(Remote remote, String cluster, Wish wish) {
        this.remote = remote;
        this.cluster = cluster;
        this.wish = wish;
    }

    /** Prints the logs of the service with this name or, if there is none, of the task. */
    int print(String name, @Nullable String container) {
        Service service =
                SERVICE.matcher(name).matches() && !TASK_ID.matcher(name).matches()
                        ? remote.reader().service(cluster, name)
                        : null;
        if (service != null) {
            printService(service.serviceName(), container);
        } else {
            printTask(new Finder(remote.reader(), cluster).task(name), container);
        }
        followers.forEach(CompletableFuture::join);
        return failed ? 1 : 0;
    }

    /** Of several containers, each line starts with the container's name. */
    private void printTask(Task task, @Nullable String only) {
        List<Container> containers = containers(task, only);
        if (containers.isEmpty()) {
            throw noContainer(only, List.of(task));
        }
        int width =
                containers.stream().mapToInt(each -> each.name().length()).max().orElse(0);
        for (Container container : containers) {
            String name = container.name();
            start(task, container, containers.size() > 1 ? name + " ".repeat(width - name.length()) + " | " : "");
        }
    }

    /** Includes stopped tasks and, when following, tasks that start later. */
    private void printService(String service, @Nullable String only) {
        Set<String> printed = new HashSet<>();
        List<Task> tasks = tasks(service);
        if (!tasks.isEmpty()
                && tasks.stream().allMatch(task -> containers(task, only).isEmpty())) {
            throw noContainer(only, tasks);
        }
        while (true) {
            for (Task task : tasks) {
                String id = ShortText.shortName(task.taskArn());
                for (Container container : containers(task, only)) {
                    if (container.runtimeId() != null && printed.add(task.taskArn() + '/' + container.name())) {
                        start(task, container, id + ' ' + container.name() + " | ");
                    }
                }
            }
            if (!wish.follow() || outputClosed) {
                return;
            }
            Patience.rest(TASK_POLL_MILLIS);
            tasks = tasks(service);
        }
    }

    private List<Task> tasks(String service) {
        return Stream.of(DesiredStatus.RUNNING, DesiredStatus.STOPPED)
                .map(status -> ListTasksRequest.builder()
                        .cluster(cluster)
                        .serviceName(service)
                        .desiredStatus(status)
                        .build())
                .flatMap(request -> remote.reader().listedTasks(cluster, request).stream())
                .sorted(Comparator.comparing(Task::createdAt))
                .toList();
    }

    private static List<Container> containers(Task task, @Nullable String only) {
        return task.containers().stream()
                .filter(each -> only == null || only.equals(each.name()))
                .toList();
    }

    private static Failure noContainer(@Nullable String name, List<Task> tasks) {
        List<String> names = tasks.stream()
                .flatMap(task -> task.containers().stream())
                .map(Container::name)
                .distinct()
                .toList();
        return new Failure("There is no container '%s'; there are: %s.".formatted(name, String.join(", ", names)));
    }

    private void start(Task task, Container container, String prefix) {
        Runnable copy = () -> {
            try {
                copy(task, container, prefix);
            } catch (Failure | ApiClient.RefusedException failure) {
                System.err.println(TerminalText.line(prefix + failure.getMessage()));
                failed = true;
            }
        };
        if (wish.follow()) {
            followers.add(CompletableFuture.runAsync(copy, Thread::startVirtualThread));
        } else {
            copy.run();
        }
    }

    /** Reads from the worker or, if that delivers nothing and fails, from CloudWatch Logs. */
    private void copy(Task task, Container container, String prefix) {
        var received = new AtomicBoolean();
        boolean terminal = !wish.json() && Terminal.showsOutput();
        OpenStream.Sink direct = (channel, bytes) -> {
            received.set(true);
            put(channel, terminal ? escaped(bytes) : bytes);
        };
        // Escaping needs whole lines: a chunk may end within a character or a sequence.
        OpenStream.Sink sink = wish.json()
                ? new Lines("", new JsonLogLines(task.taskArn(), container.name(), wish.timestamps(), direct))
                : prefix.isEmpty() && !terminal ? direct : new Lines(prefix, direct);
        try {
            if (open(task.taskArn(), container.name(), sink).awaitEnd() instanceof StreamControl.Failure failure) {
                throw new Failure(failure.message());
            }
        } catch (Failure failure) {
            StoredLog stored = received.get() ? null : StoredLog.of(remote, task, container);
            if (stored == null) {
                throw failure;
            }
            stored.copy(wish, sink);
        }
    }

    private OpenStream open(String task, String container, OpenStream.Sink sink) {
        var parameters = new ArrayList<Parameter>();
        parameters.add(new Parameter("cluster", cluster));
        parameters.add(new Parameter("task", task));
        parameters.add(new Parameter("container", container));
        parameters.add(new Parameter("follow", Boolean.toString(wish.follow())));
        parameters.add(new Parameter("timestamps", Boolean.toString(wish.timestamps())));
        if (wish.lines() != null) {
            parameters.add(new Parameter("tail", wish.lines().toString()));
        }
        if (wish.sinceSeconds() != null) {
            parameters.add(new Parameter("since", wish.sinceSeconds().toString()));
        }
        try {
            return remote.streams().open("logs", parameters, sink);
        } catch (StreamRefusedException refused) {
            throw new Failure(String.valueOf(refused.getMessage()), refused);
        }
    }

    /** Of several containers whole lines arrive, which do not get mixed up. */
    private static byte[] escaped(byte[] lines) {
        return TerminalText.output(new String(lines, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8);
    }

    private synchronized void put(Channel channel, byte[] bytes) throws IOException {
        try {
            (channel == Channel.STDERR ? err : out).write(bytes);
        } catch (IOException closed) {
            outputClosed = true;
            throw closed;
        }
    }
}
