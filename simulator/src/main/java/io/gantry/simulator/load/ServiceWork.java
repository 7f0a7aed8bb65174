package io.gantry.simulator.load;

import static io.gantry.simulator.check.PromisesAreKept.GONE;

import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.simulator.load.Client.Result;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceResponse;
import software.amazon.awssdk.services.ecs.model.DeleteServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteServiceResponse;
import software.amazon.awssdk.services.ecs.model.ListServiceDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.ListServiceDeploymentsResponse;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;
import software.amazon.awssdk.services.ecs.model.ListTasksResponse;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.ServiceDeploymentStatus;
import software.amazon.awssdk.services.ecs.model.StopServiceDeploymentRequest;
import software.amazon.awssdk.services.ecs.model.StopServiceDeploymentResponse;
import software.amazon.awssdk.services.ecs.model.StopServiceDeploymentStopType;
import software.amazon.awssdk.services.ecs.model.StopTaskRequest;
import software.amazon.awssdk.services.ecs.model.StopTaskResponse;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceResponse;

/** Creates, scales, deploys and deletes services of a user's own. */
final class ServiceWork {
    private static final int SERVICES = 3;

    private final User user;
    private final UserContext context;
    private final SplittableRandom random;

    /** The desired count of each service, as far as the user knows; {@code GONE} if it does not exist. */
    private final Map<String, Integer> known = new HashMap<>();

    ServiceWork(User user, UserContext context) {
        this.user = user;
        this.context = context;
        this.random = user.random();
    }

    void work(Runnable then) {
        String name = user.name() + "-s" + random.nextInt(SERVICES);
        if (known.getOrDefault(name, GONE) == GONE) {
            user.call(Definitions.any(name, random), RegisterTaskDefinitionResponse.class, _ -> create(name, then));
            return;
        }
        int draw = random.nextInt(10);
        if (draw == 0) {
            delete(name, then);
        } else if (draw == 1) {
            stopDeployment(name, then);
        } else if (draw == 2) {
            user.call(
                    Definitions.crashing(name, random),
                    RegisterTaskDefinitionResponse.class,
                    _ -> update(name, true, () -> stopOldestTask(name, then)));
        } else if (draw < 5) {
            update(name, false, then);
        } else {
            user.call(
                    Definitions.any(name, random), RegisterTaskDefinitionResponse.class, _ -> update(name, true, then));
        }
    }

    /** Deploys healthy revisions before an idle period. */
    void prepareForIdle(Runnable then) {
        prepareForIdle(0, then);
    }

    private void prepareForIdle(int number, Runnable then) {
        String name = user.name() + "-s" + number;
        Runnable next = () -> prepareForIdle(number + 1, then);
        if (number == SERVICES) {
            then.run();
        } else if (known.getOrDefault(name, GONE) == GONE) {
            next.run();
        } else {
            user.call(
                    Definitions.steady(name, random),
                    RegisterTaskDefinitionResponse.class,
                    _ -> update(name, true, next));
        }
    }

    private int randomCount() {
        return random.nextInt(4) == 0 ? random.nextInt(20) : random.nextInt(6);
    }

    private void create(String name, Runnable then) {
        int desired = randomCount();
        var request = CreateServiceRequest.builder()
                .cluster(context.cluster())
                .serviceName(name)
                .networkConfiguration(Subnets.of(name))
                .loadBalancers(Balancers.of(name))
                .taskDefinition(name)
                .desiredCount(desired)
                .deploymentConfiguration(RequestGenerator.deploymentConfiguration(random))
                .applyMutation(each -> RequestGenerator.addTo(each, random))
                .build();
        user.call(request, CreateServiceResponse.class, result -> end(name, desired, result, then));
    }

    private void update(String name, boolean deploys, Runnable then) {
        int desired = randomCount();
        var request = UpdateServiceRequest.builder()
                .cluster(context.cluster())
                .service(name)
                .desiredCount(desired)
                .taskDefinition(deploys ? name : null)
                .forceNewDeployment(random.nextInt(8) == 0)
                .deploymentConfiguration(
                        random.nextInt(4) == 0 ? RequestGenerator.deploymentConfiguration(random) : null)
                .build();
        user.call(request, UpdateServiceResponse.class, result -> end(name, desired, result, then));
    }

    private void delete(String name, Runnable then) {
        var request = DeleteServiceRequest.builder()
                .cluster(context.cluster())
                .service(name)
                .force(true)
                .build();
        user.call(request, DeleteServiceResponse.class, result -> end(name, GONE, result, then));
    }

    private void stopOldestTask(String name, Runnable then) {
        user.call(
                ListTasksRequest.builder()
                        .cluster(context.cluster())
                        .serviceName(name)
                        .build(),
                ListTasksResponse.class,
                result -> {
                    if (result instanceof Result.Done<ListTasksResponse>(var found)
                            && !found.taskArns().isEmpty()) {
                        var stop = StopTaskRequest.builder()
                                .cluster(context.cluster())
                                .task(found.taskArns().getFirst());
                        user.call(stop.build(), StopTaskResponse.class, _ -> then.run());
                    } else {
                        then.run();
                    }
                });
    }

    /** Stops the deployment in progress, if there is one. */
    private void stopDeployment(String name, Runnable then) {
        var request = ListServiceDeploymentsRequest.builder()
                .cluster(context.cluster())
                .service(name)
                .status(ServiceDeploymentStatus.IN_PROGRESS)
                .build();
        user.call(request, ListServiceDeploymentsResponse.class, result -> {
            if (result instanceof Result.Done<ListServiceDeploymentsResponse>(var found)
                    && !found.serviceDeployments().isEmpty()) {
                var first = found.serviceDeployments().getFirst();
                stop(String.valueOf(first.serviceDeploymentArn()), then);
            } else {
                then.run();
            }
        });
    }

    private void stop(String deployment, Runnable then) {
        var request = StopServiceDeploymentRequest.builder()
                .serviceDeploymentArn(deployment)
                .stopType(
                        random.nextInt(3) == 0
                                ? StopServiceDeploymentStopType.ABORT
                                : StopServiceDeploymentStopType.ROLLBACK)
                .build();
        user.call(request, StopServiceDeploymentResponse.class, _ -> then.run());
    }

    private void end(String name, int desired, Result<?> result, Runnable then) {
        var key = new ServiceKey(context.cluster(), name);
        switch (result) {
            case Result.Done<?> _ -> {
                known.put(name, desired);
                context.promises().promised(key, desired);
            }
            case Result.Unknown<?> _ -> {
                context.promises().unknown(key, desired);
                known.put(name, desired);
            }
            case Result.Refused<?>(var error, var _) -> {
                if (error.equals("ServiceNotFoundException") || error.equals("ServiceNotActiveException")) {
                    known.put(name, GONE);
                } else if (known.getOrDefault(name, GONE) == GONE) {
                    // An earlier, unanswered call has created it.
                    known.put(name, 0);
                }
            }
        }
        then.run();
    }
}
