package io.gantry.simulator.load;

import io.gantry.simulator.check.CallsStartOnce;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import software.amazon.awssdk.services.ecs.model.DescribeTasksRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTasksResponse;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;
import software.amazon.awssdk.services.ecs.model.ListTasksResponse;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.StopTaskRequest;
import software.amazon.awssdk.services.ecs.model.StopTaskResponse;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.ecs.model.UpdateTaskProtectionRequest;
import software.amazon.awssdk.services.ecs.model.UpdateTaskProtectionResponse;

/** Runs, lists, stops, protects and describes tasks, including those of other users. */
final class TaskWork {
    private final User user;
    private final UserContext context;
    private final SplittableRandom random;
    private final List<String> seen = new ArrayList<>();
    private int runs;

    TaskWork(User user, UserContext context) {
        this.user = user;
        this.context = context;
        this.random = user.random();
    }

    void work(Runnable then) {
        int draw = seen.isEmpty() ? random.nextInt(5) : random.nextInt(10);
        if (draw < 3) {
            user.call(
                    Definitions.job(user.name() + "-job", random),
                    RegisterTaskDefinitionResponse.class,
                    _ -> run(then));
        } else if (draw < 6) {
            list(then);
        } else if (draw < 8) {
            stop(then);
        } else if (draw == 8) {
            protect(then);
        } else {
            describe(then);
        }
    }

    private void run(Runnable then) {
        int count = 1 + random.nextInt(5);
        List<Tag> tags = RequestGenerator.taskTags(random);
        int maxTasks = count * (1 + RequestGenerator.retries(tags));
        var request = RunTaskRequest.builder()
                .cluster(context.cluster())
                .taskDefinition(user.name() + "-job")
                .count(count)
                .networkConfiguration(Subnets.of(user.name() + "-job"))
                .startedBy(CallsStartOnce.startedBy(user.name() + '-' + ++runs, maxTasks))
                .tags(tags)
                .build();
        user.call(request, RunTaskResponse.class, result -> {
            if (result instanceof Client.Result.Done<RunTaskResponse>(var ran)) {
                ran.tasks().stream().map(Task::taskArn).forEach(seen::add);
            }
            then.run();
        });
    }

    private void list(Runnable then) {
        var request = ListTasksRequest.builder().cluster(context.cluster()).build();
        user.call(request, ListTasksResponse.class, result -> {
            if (result instanceof Client.Result.Done<ListTasksResponse>(var found)) {
                seen.clear();
                seen.addAll(found.taskArns());
            }
            then.run();
        });
    }

    private String any() {
        return seen.get(random.nextInt(seen.size()));
    }

    private void stop(Runnable then) {
        var request = StopTaskRequest.builder()
                .cluster(context.cluster())
                .task(any())
                .reason("enough")
                .build();
        user.call(request, StopTaskResponse.class, _ -> then.run());
    }

    private void protect(Runnable then) {
        var request = UpdateTaskProtectionRequest.builder()
                .cluster(context.cluster())
                .tasks(any())
                .protectionEnabled(random.nextBoolean())
                .expiresInMinutes(1 + random.nextInt(3))
                .build();
        user.call(request, UpdateTaskProtectionResponse.class, _ -> then.run());
    }

    private void describe(Runnable then) {
        var request = DescribeTasksRequest.builder()
                .cluster(context.cluster())
                .tasks(any())
                .build();
        user.call(request, DescribeTasksResponse.class, _ -> then.run());
    }
}
