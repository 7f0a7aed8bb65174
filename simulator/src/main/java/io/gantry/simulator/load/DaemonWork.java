package io.gantry.simulator.load;

import io.gantry.simulator.load.Client.Result;
import java.util.SplittableRandom;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceResponse;
import software.amazon.awssdk.services.ecs.model.DeleteServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteServiceResponse;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceResponse;

/** Creates, redeploys and deletes a daemon service. */
final class DaemonWork {
    private final User user;
    private final UserContext context;
    private final SplittableRandom random;
    private final String name;
    private boolean known;

    DaemonWork(User user, UserContext context) {
        this.user = user;
        this.context = context;
        this.random = user.random();
        this.name = user.name() + "-daemon";
    }

    void work(Runnable then) {
        if (known && random.nextInt(4) == 0) {
            delete(then);
        } else {
            user.call(Definitions.any(name, random), RegisterTaskDefinitionResponse.class, _ -> deploy(then));
        }
    }

    /** Deploys a healthy revision before an idle period. */
    void prepareForIdle(Runnable then) {
        if (known) {
            user.call(Definitions.steady(name, random), RegisterTaskDefinitionResponse.class, _ -> deploy(then));
        } else {
            then.run();
        }
    }

    private void deploy(Runnable then) {
        if (known) {
            var request = UpdateServiceRequest.builder()
                    .cluster(context.cluster())
                    .service(name)
                    .taskDefinition(name)
                    .build();
            user.call(request, UpdateServiceResponse.class, _ -> then.run());
            return;
        }
        var request = CreateServiceRequest.builder()
                .cluster(context.cluster())
                .serviceName(name)
                .taskDefinition(name)
                .schedulingStrategy(SchedulingStrategy.DAEMON)
                .build();
        user.call(request, CreateServiceResponse.class, result -> {
            known = !(result instanceof Result.Refused<?>);
            then.run();
        });
    }

    private void delete(Runnable then) {
        var request = DeleteServiceRequest.builder()
                .cluster(context.cluster())
                .service(name)
                .build();
        user.call(request, DeleteServiceResponse.class, result -> {
            known = result instanceof Result.Unknown<?>;
            then.run();
        });
    }
}
