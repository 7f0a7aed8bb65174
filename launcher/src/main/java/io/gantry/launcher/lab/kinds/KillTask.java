package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.fault.FisAction;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.StopTaskRequest;
import software.amazon.awssdk.services.ecs.model.StopTaskResponse;
import software.amazon.awssdk.services.ecs.model.Task;

/** Kills tasks of a service: with SIGKILL, or with StopTask if FIS or the worker cannot do that. */
record KillTask(@Nullable String service, int count) implements Fault {
    private static final int MAX_COUNT = 100;

    /** In the reason of an experiment on Amazon's agent. */
    private static final String INCAPABLE_WORKER = "cannot inject faults";

    static KillTask parse(Fields fields) {
        return new KillTask(
                fields.text("service"), Objects.requireNonNullElse(fields.integer("count", 1, MAX_COUNT), 1));
    }

    @Override
    public List<String> services() {
        return service == null ? List.of() : List.of(service);
    }

    @Override
    public void validate(Environment environment, Duration duration) {
        choose(environment);
    }

    private List<Task> choose(Environment environment) {
        String name = environment.serviceOr(service);
        List<Task> tasks = environment.runningTasks(name);
        if (tasks.size() < count) {
            throw new Failure("count is %d, but service %s runs only %d.".formatted(count, name, tasks.size()));
        }
        return tasks.subList(0, count);
    }

    @Override
    public Injection start(Environment environment, Duration duration) {
        List<Task> tasks = choose(environment);
        List<String> arns = tasks.stream().map(Task::taskArn).toList();
        // First, so that a fault which starts meanwhile chooses other tasks.
        environment.noteKilled(tasks);
        try {
            var action = new FisAction(
                    "gantry:ecs:kill-task", Map.of(), Map.of("Tasks", FisAction.byArn("aws:ecs:task", arns)));
            return environment
                    .fis()
                    .start(action)
                    .awaitStart(
                            killed -> killed.stream().map(ShortText::shortName).toList());
        } catch (ApiClient.RefusedException deniedOrNotServed) {
            return stop(environment, arns);
        } catch (Failure failed) {
            if (String.valueOf(failed.getMessage()).contains(INCAPABLE_WORKER)) {
                return stop(environment, arns);
            }
            throw failed;
        }
    }

    private static Injection stop(Environment environment, List<String> arns) {
        long now = System.nanoTime();
        for (String arn : arns) {
            var request = StopTaskRequest.builder()
                    .cluster(environment.cluster())
                    .task(arn)
                    .reason("Stopped by gantry chaos run")
                    .build();
            environment.remote().api().call(request, StopTaskResponse.class);
            environment.killedTasks().add(arn);
        }
        return new Injection(
                arns.stream()
                        .map(arn -> ShortText.shortName(arn) + " (StopTask)")
                        .toList(),
                now,
                () -> now);
    }
}
