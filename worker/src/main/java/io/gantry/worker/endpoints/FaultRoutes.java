package io.gantry.worker.endpoints;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.time.Clock;
import io.gantry.worker.endpoints.http.RateLimit;
import io.gantry.worker.endpoints.http.Reply;
import io.gantry.worker.endpoints.http.Request;
import io.gantry.worker.network.Blackhole;
import io.gantry.worker.network.Impairment;
import io.gantry.worker.network.NamespaceFaults;
import io.gantry.worker.runtime.TaskNetworks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code $ECS_AGENT_URI/fault/v1/}: a task injects faults into its own network namespace. */
final class FaultRoutes {
    private static final Logger log = LoggerFactory.getLogger(FaultRoutes.class);
    private static final Pattern PATH =
            Pattern.compile("/api/[^/]*/fault/v1/network-(blackhole-port|latency|packet-loss)/(start|stop|status)");

    /** Below the time after which {@link HttpFront} and {@link Forwarding} give up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final Duration MIN_INTERVAL = Duration.ofSeconds(5);

    /** Each takes kernel memory, which the task's memory limit does not cover. */
    private static final int MAX_FAULTS = 100;

    private final LocalTasks tasks;
    private final Function<AcsTask, @Nullable Path> namespaces;
    private final Clock clock;

    /** When each task last called each endpoint. */
    private final Map<String, Long> recentCalls = new HashMap<>();

    /** Serialize the calls of a task, because a start first checks what is running. */
    private final List<Object> locks = Stream.generate(Object::new).limit(64).toList();

    private interface Operation {
        Reply run(NamespaceFaults faults) throws IOException;
    }

    FaultRoutes(LocalTasks tasks, Function<AcsTask, @Nullable Path> namespaces, Clock clock) {
        this.tasks = tasks;
        this.namespaces = namespaces;
        this.clock = clock;
    }

    /** Blocks. */
    Reply answer(Request request) {
        if (!PATH.matcher(request.path()).matches()) {
            return Reply.notFound();
        }
        if (!request.method().equals("POST")) {
            return Reply.text(405, "");
        }
        String fault = request.segment(4);
        String verb = request.segment(5);
        Operation operation;
        try {
            operation = operation(fault, verb, request.body());
        } catch (IllegalArgumentException invalid) {
            return error(400, String.valueOf(invalid.getMessage()));
        }
        LocalTasks.Caller caller = tasks.caller(request.segment(1));
        if (caller == null) {
            return error(404, "unable to lookup container: " + request.segment(1))
                    .withUnknownId();
        }
        return answer(caller.task().spec(), (verb.equals("status") ? "check status" : verb) + ' ' + fault, operation);
    }

    private Reply answer(AcsTask task, String action, Operation operation) {
        if (!Boolean.TRUE.equals(task.enableFaultInjection())) {
            return error(400, "enableFaultInjection is not enabled for task: " + task.arn());
        }
        if (!TaskNetworks.isAwsvpc(task)) {
            String mode = Objects.requireNonNullElse(task.networkMode(), "bridge");
            String reason = mode.equals("host") ? ": a fault would also affect the worker and its other tasks" : "";
            return error(400, mode + " mode is not supported" + reason + ". Please use awsvpc mode.");
        }
        Path namespace = namespaces.apply(task);
        if (namespace == null) {
            return error(
                    500,
                    "the task has no network interface of its own: fault injection needs a worker that runs as root and enforces awsvpc");
        }
        if (!admits(task.arn() + ' ' + action)) {
            return Reply.text(429, RateLimit.REFUSAL);
        }
        var result = new FutureTask<>(() -> {
            synchronized (locks.get(Math.floorMod(task.arn().hashCode(), locks.size()))) {
                return operation.run(new NamespaceFaults(namespace));
            }
        });
        Thread.startVirtualThread(result);
        Reply reply = await(result, action);
        log.atInfo()
                .addKeyValue("task", task.arn())
                .addKeyValue("action", action)
                .addKeyValue("reply", reply.body())
                .log("fault injection request");
        return reply;
    }

    private static Reply await(FutureTask<Reply> result, String action) {
        try {
            return result.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failure) {
            return error(
                    500,
                    action
                            + ": "
                            + Objects.requireNonNullElse(failure.getCause(), failure)
                                    .getMessage());
        } catch (TimeoutException late) {
            return error(500, action + ": request timed out");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return error(500, "internal error");
        }
    }

    private synchronized boolean admits(String key) {
        long now = clock.nanoTime();
        recentCalls.values().removeIf(at -> now - at >= MIN_INTERVAL.toNanos());
        return recentCalls.putIfAbsent(key, now) == null;
    }

    private static Operation operation(String fault, String verb, String body) {
        if (fault.equals("network-blackhole-port")) {
            Blackhole blackhole = new FaultRequest(body).blackhole();
            return switch (verb) {
                case "start" -> faults -> start(faults, blackhole);
                case "stop" ->
                    faults -> {
                        faults.stop(blackhole);
                        return status("stopped");
                    };
                default -> faults -> status(faults, blackhole.name());
            };
        }
        boolean latency = fault.equals("network-latency");
        int id = latency ? FaultRequest.LATENCY_ID : FaultRequest.LOSS_ID;
        return switch (verb) {
            case "start" -> {
                var request = new FaultRequest(body);
                Impairment impairment = latency ? request.latency() : request.loss();
                yield faults -> start(faults, impairment);
            }
            case "stop" ->
                faults -> {
                    faults.stop(id);
                    return status("stopped");
                };
            default -> faults -> status(faults, Impairment.name(id));
        };
    }

    static Reply start(NamespaceFaults faults, Blackhole blackhole) throws IOException {
        Set<String> running = faults.running();
        if (!running.contains(blackhole.name())) {
            if (running.size() >= MAX_FAULTS) {
                return error(409, "There are already " + MAX_FAULTS + " faults running");
            }
            faults.start(blackhole);
        }
        return status("running");
    }

    private static Reply start(NamespaceFaults faults, Impairment impairment) throws IOException {
        Set<String> running = faults.running();
        if (running.contains(Impairment.name(FaultRequest.LATENCY_ID))) {
            return error(409, "There is already one network latency fault running");
        }
        if (running.contains(Impairment.name(FaultRequest.LOSS_ID))) {
            return error(409, "There is already one network packet loss fault running");
        }
        faults.start(impairment);
        return status("running");
    }

    private static Reply status(NamespaceFaults faults, String name) throws IOException {
        return status(faults.running().contains(name) ? "running" : "not-running");
    }

    private static Reply status(String status) {
        return Reply.json(200, AcsJson.mapper().createObjectNode().put("Status", status));
    }

    private static Reply error(int code, String message) {
        return Reply.json(code, AcsJson.mapper().createObjectNode().put("Error", message));
    }
}
