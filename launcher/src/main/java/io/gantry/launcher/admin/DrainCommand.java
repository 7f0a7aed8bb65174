package io.gantry.launcher.admin;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Finder;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.TerminalText;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import software.amazon.awssdk.services.ecs.model.ContainerInstanceStatus;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Moves everything off a worker. */
@Command(
        name = "drain",
        description = {
            "Move everything off a worker.",
            "Sets the worker to DRAINING: it gets no new tasks, and its services, databases, caches, queues, functions, load balancers and volumes move. Nothing stops until its replacement has a place. Standalone tasks run until they exit, are stopped, or reach the --deadline."
        })
public final class DrainCommand implements Callable<Integer> {
    private static final long STEP_MILLIS = 500;

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Parameters(paramLabel = "WORKER", description = "name, ARN, id or id prefix of the worker")
    private String name = "";

    @Option(names = "--undo", description = "set the worker back to ACTIVE")
    private boolean undo;

    @Option(
            names = "--deadline",
            paramLabel = "TIME",
            description = "stop all remaining tasks after this time, such as 10m")
    private String deadline = "";

    @Option(
            names = "--pace",
            paramLabel = "N/TIME",
            description = "maximum rate at which service tasks move, such as 1/30s")
    private String pace = "";

    @Option(names = "--wait", description = "wait until the machine can be switched off, and show what is left")
    private boolean wait;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "maximum time to wait (default: ${DEFAULT-VALUE})")
    private int timeoutSeconds = 900;

    private boolean seesAll = true;

    @Override
    public Integer call() {
        if (undo && wait) {
            throw new io.gantry.launcher.text.Failure("There is nothing to --wait for with --undo.");
        }
        boolean planned = !deadline.isEmpty() || !pace.isEmpty();
        if (undo && planned) {
            throw new io.gantry.launcher.text.Failure("--undo goes without --deadline and --pace.");
        }
        Remote plane = remote.open();
        ContainerInstance worker = new Finder(plane.reader(), remote.cluster()).worker(name);
        if (planned) {
            plan(plane.api(), worker);
        } else {
            if (!undo && !worker.status().equals("DRAINING")) {
                begin(plane.api(), worker);
            }
            set(plane.api(), worker, undo ? ContainerInstanceStatus.ACTIVE : ContainerInstanceStatus.DRAINING);
        }
        return wait ? await(plane, worker) : 0;
    }

    /** A caller who is not an operator drains as ECS's API does. */
    private static void begin(ApiClient api, ContainerInstance worker) {
        try {
            api.operate("drain", request(worker));
        } catch (ApiClient.RefusedException refused) {
            requireDenial(refused);
            System.out.printf(
                    "Services stop tasks as far as their minimumHealthyPercent allows. %s%n",
                    TerminalText.line(String.valueOf(refused.getMessage())));
        }
    }

    private void plan(ApiClient api, ContainerInstance worker) {
        api.operate("drain", request(worker).put("deadline", deadline).put("pace", pace));
        System.out.printf(
                "%s is DRAINING%s%s.%n",
                TerminalText.line(ShortText.name(worker)),
                pace.isEmpty() ? "" : " at a pace of " + pace,
                deadline.isEmpty() ? "" : "; its tasks are stopped in " + deadline);
    }

    private void set(ApiClient api, ContainerInstance worker, ContainerInstanceStatus status) {
        var reply = api.call(
                UpdateContainerInstancesStateRequest.builder()
                        .cluster(remote.cluster())
                        .containerInstances(worker.containerInstanceArn())
                        .status(status)
                        .build(),
                UpdateContainerInstancesStateResponse.class);
        for (Failure failure : reply.failures()) {
            throw new io.gantry.launcher.text.Failure("%s: %s%s"
                    .formatted(
                            failure.arn(), failure.reason(), failure.detail() == null ? "" : ": " + failure.detail()));
        }
        System.out.printf("%s is %s.%n", TerminalText.line(ShortText.name(worker)), status);
    }

    private int await(Remote plane, ContainerInstance worker) {
        long end = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        var progress = new Progress(System.out);
        List<String> before = List.of();
        while (true) {
            List<String> left = left(plane, worker);
            if (left.isEmpty()) {
                progress.done(
                        seesAll
                                ? "%s is drained, and can be switched off"
                                        .formatted(TerminalText.line(ShortText.name(worker)))
                                : "no task of this account and region is left");
                return 0;
            }
            left.stream().filter(Predicate.not(before::contains)).forEach(progress::done);
            before = left;
            if (System.nanoTime() > end) {
                throw new io.gantry.launcher.text.Failure(
                        "After %d s the worker is not drained, and it stays DRAINING. Add a worker, or stop what is left with --deadline:%n  %s"
                                .formatted(timeoutSeconds, String.join(System.lineSeparator() + "  ", left)));
            }
            Patience.rest(STEP_MILLIS);
        }
    }

    /** Callers who are not operators learn only what ECS's API tells. */
    private List<String> left(Remote plane, ContainerInstance worker) {
        if (seesAll) {
            try {
                JsonNode reply = plane.api().operate("drain-status", request(worker));
                requireDraining(reply.path("status").asString());
                return DrainProgress.sentences(reply);
            } catch (ApiClient.RefusedException refused) {
                requireDenial(refused);
                seesAll = false;
                System.out.printf(
                        "Volumes, load balancers and other accounts and regions are not checked. %s%n",
                        TerminalText.line(String.valueOf(refused.getMessage())));
            }
        }
        ContainerInstance now = new Finder(plane.reader(), remote.cluster()).worker(worker.containerInstanceArn());
        requireDraining(now.status());
        int tasks = now.runningTasksCount() + now.pendingTasksCount();
        return tasks == 0 ? List.of() : List.of("%d tasks are left.".formatted(tasks));
    }

    /** Any other refusal must not end in "drained". */
    private static void requireDenial(ApiClient.RefusedException refused) {
        if (!refused.code().equals("AccessDeniedException")) {
            throw new io.gantry.launcher.text.Failure("The drain cannot be followed. " + refused.getMessage(), refused);
        }
    }

    private static void requireDraining(String status) {
        if (!status.equals("DRAINING")) {
            throw new io.gantry.launcher.text.Failure("The drain has ended: the worker is %s.".formatted(status));
        }
    }

    private static ObjectNode request(ContainerInstance worker) {
        String arn = worker.containerInstanceArn();
        return JsonNodeFactory.instance.objectNode().put("worker", arn.substring(arn.lastIndexOf('/') + 1));
    }
}
