package io.gantry.launcher.task;

import io.gantry.common.model.AwsLogsOptions;
import io.gantry.common.stream.Channel;
import io.gantry.launcher.client.OpenStream;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.DescribeTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.LogDriver;
import software.amazon.awssdk.services.ecs.model.Task;
import tools.jackson.databind.JsonNode;

/** Reads the stream that a container's awslogs driver wrote to CloudWatch Logs. */
record StoredLog(Remote remote, Task task, AwsLogsOptions options, String stream) {
    private static final int MAX_PAGE_EVENTS = 10_000;
    private static final long POLL_MILLIS = 1_000;

    /** Null if the container does not use awslogs or never started. */
    static @Nullable StoredLog of(Remote remote, Task task, Container container) {
        var request = DescribeTaskDefinitionRequest.builder()
                .taskDefinition(task.taskDefinitionArn())
                .build();
        for (var definition : remote.api()
                .call(request, DescribeTaskDefinitionResponse.class)
                .taskDefinition()
                .containerDefinitions()) {
            LogConfiguration logging = definition.logConfiguration();
            if (definition.name().equals(container.name())
                    && container.runtimeId() != null
                    && logging != null
                    && logging.logDriver() == LogDriver.AWSLOGS) {
                AwsLogsOptions options = AwsLogsOptions.parse(logging.options());
                return new StoredLog(
                        remote, task, options, options.stream(container.name(), task.taskArn(), container.runtimeId()));
            }
        }
        return null;
    }

    /** Copies the events; when following, until the task has stopped. */
    void copy(TaskLogs.Wish wish, OpenStream.Sink sink) {
        try {
            Integer tail = wish.lines();
            String token = tail == null ? null : copyTail(tail, wish, sink);
            boolean last = false;
            while (!last) {
                last = !wish.follow() || hasStopped();
                token = copyForward(token, wish, sink);
                if (!last) {
                    Patience.rest(POLL_MILLIS);
                }
            }
        } catch (IOException closed) {
            throw new Failure("Cannot write the output: " + closed.getMessage(), closed);
        }
    }

    private boolean hasStopped() {
        return remote.reader().describedTasks(task.clusterArn(), List.of(task.taskArn())).stream()
                .allMatch(now -> now.lastStatus().equals("STOPPED"));
    }

    /** Copies the latest events and returns the token that follows them. */
    private String copyTail(int count, TaskLogs.Wish wish, OpenStream.Sink sink) throws IOException {
        Deque<JsonNode> events = new ArrayDeque<>();
        JsonNode page = page(null, false, count, wish);
        String end = page.path("nextForwardToken").asString();
        String token = null;
        while (true) {
            page.path("events").valueStream().toList().reversed().forEach(events::addFirst);
            String older = page.path("nextBackwardToken").asString();
            if (events.size() >= count || older.equals(token)) {
                break;
            }
            token = older;
            page = page(token, false, count - events.size(), wish);
        }
        for (JsonNode event : count == 0 ? List.<JsonNode>of() : events) {
            write(event, wish, sink);
        }
        return end;
    }

    /** Copies to the end of the stream, where the API returns the token it was given. */
    private String copyForward(@Nullable String from, TaskLogs.Wish wish, OpenStream.Sink sink) throws IOException {
        String token = from;
        while (true) {
            JsonNode page = page(token, true, MAX_PAGE_EVENTS, wish);
            for (JsonNode event : page.path("events")) {
                write(event, wish, sink);
            }
            String next = page.path("nextForwardToken").asString();
            if (next.equals(token)) {
                return next;
            }
            token = next;
        }
    }

    private JsonNode page(@Nullable String token, boolean forward, int limit, TaskLogs.Wish wish) {
        Map<String, Object> request = new HashMap<>(Map.of(
                "logGroupName",
                options.group(),
                "logStreamName",
                stream,
                "startFromHead",
                forward,
                "limit",
                Math.clamp(limit, 1, MAX_PAGE_EVENTS)));
        if (token != null) {
            request.put("nextToken", token);
        }
        Long since = wish.sinceSeconds();
        if (since != null) {
            request.put("startTime", Math.max(0, since) * 1_000);
        }
        return remote.in(options.region()).api().callLogs("GetLogEvents", request);
    }

    private static void write(JsonNode event, TaskLogs.Wish wish, OpenStream.Sink sink) throws IOException {
        String time =
                wish.timestamps() ? Instant.ofEpochMilli(event.path("timestamp").asLong()) + " " : "";
        String message = event.path("message").asString();
        sink.put(
                Channel.STDOUT,
                (time + message + (message.endsWith("\n") ? "" : "\n")).getBytes(StandardCharsets.UTF_8));
    }
}
