package io.gantry.simulator.load;

import io.gantry.simulator.load.Client.Result;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceResponse;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetResponse;
import software.amazon.awssdk.services.ecs.model.DeleteServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteServiceResponse;
import software.amazon.awssdk.services.ecs.model.DeleteTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.DeleteTaskSetResponse;
import software.amazon.awssdk.services.ecs.model.DeploymentControllerType;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.Scale;
import software.amazon.awssdk.services.ecs.model.ScaleUnit;
import software.amazon.awssdk.services.ecs.model.TaskSet;
import software.amazon.awssdk.services.ecs.model.UpdateServicePrimaryTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServicePrimaryTaskSetResponse;
import software.amazon.awssdk.services.ecs.model.UpdateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.UpdateTaskSetResponse;

/** Deploys a service as a pipeline does: by task sets, one after the other. */
final class TaskSetWork {
    private final User user;
    private final UserContext context;
    private final SplittableRandom random;
    private final String name;
    private boolean known;
    private @Nullable String serving;
    private @Nullable String next;

    TaskSetWork(User user, UserContext context) {
        this.user = user;
        this.context = context;
        this.random = user.random();
        this.name = user.name() + "-sets";
    }

    void work(Runnable then) {
        String set = next;
        if (!known) {
            create(then);
        } else if (set == null) {
            user.call(Definitions.any(name, random), RegisterTaskDefinitionResponse.class, _ -> begin(then));
        } else if (random.nextInt(3) > 0) {
            scale(set, then);
        } else {
            promote(set, then);
        }
    }

    /** Deletes the service before an idle period. */
    void prepareForIdle(Runnable then) {
        if (!known) {
            then.run();
            return;
        }
        known = false;
        serving = null;
        next = null;
        var request = DeleteServiceRequest.builder()
                .cluster(context.cluster())
                .service(name)
                .force(true)
                .build();
        user.call(request, DeleteServiceResponse.class, _ -> then.run());
    }

    private void create(Runnable then) {
        var request = CreateServiceRequest.builder()
                .cluster(context.cluster())
                .serviceName(name)
                .desiredCount(random.nextInt(6))
                .deploymentController(each -> each.type(DeploymentControllerType.EXTERNAL))
                .build();
        user.call(request, CreateServiceResponse.class, _ -> {
            known = true;
            then.run();
        });
    }

    private Scale randomScale() {
        return Scale.builder()
                .unit(ScaleUnit.PERCENT)
                .value(random.nextInt(5) * 25.0)
                .build();
    }

    private void begin(Runnable then) {
        var request = CreateTaskSetRequest.builder()
                .cluster(context.cluster())
                .service(name)
                .taskDefinition(name)
                .scale(randomScale())
                .build();
        user.call(request, CreateTaskSetResponse.class, result -> {
            if (result instanceof Result.Done<CreateTaskSetResponse>(var created)) {
                TaskSet set = created.taskSet();
                next = set == null ? null : set.id();
            }
            then.run();
        });
    }

    private void scale(String set, Runnable then) {
        var request = UpdateTaskSetRequest.builder()
                .cluster(context.cluster())
                .service(name)
                .taskSet(set)
                .scale(randomScale())
                .build();
        user.call(request, UpdateTaskSetResponse.class, _ -> then.run());
    }

    /** Makes the task set primary, and deletes the previous one. */
    private void promote(String set, Runnable then) {
        var request = UpdateServicePrimaryTaskSetRequest.builder()
                .cluster(context.cluster())
                .service(name)
                .primaryTaskSet(set)
                .build();
        user.call(request, UpdateServicePrimaryTaskSetResponse.class, result -> {
            String before = serving;
            if (result instanceof Result.Done<?>) {
                serving = set;
                next = null;
            }
            if (result instanceof Result.Done<?> && before != null) {
                delete(before, then);
            } else {
                then.run();
            }
        });
    }

    private void delete(String set, Runnable then) {
        var request = DeleteTaskSetRequest.builder()
                .cluster(context.cluster())
                .service(name)
                .taskSet(set)
                .force(random.nextBoolean())
                .build();
        user.call(request, DeleteTaskSetResponse.class, _ -> then.run());
    }
}
