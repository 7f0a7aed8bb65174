package io.gantry.simulator.load;

import io.gantry.simulator.node.WorkerMachine;
import java.util.List;
import java.util.SplittableRandom;
import software.amazon.awssdk.services.ecs.model.ContainerInstanceStatus;
import software.amazon.awssdk.services.ecs.model.DeregisterContainerInstanceRequest;
import software.amazon.awssdk.services.ecs.model.DeregisterContainerInstanceResponse;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateResponse;

/** Drains, reactivates and replaces container instances. */
final class MachineWork {
    private final User user;
    private final UserContext context;
    private final SplittableRandom random;

    MachineWork(User user, UserContext context) {
        this.user = user;
        this.context = context;
        this.random = user.random();
    }

    void work(Runnable then) {
        List<WorkerMachine> machines = context.world().workers().stream()
                .filter(each -> each.arn() != null)
                .toList();
        if (machines.isEmpty()) {
            then.run();
            return;
        }
        WorkerMachine machine = machines.get(random.nextInt(machines.size()));
        String arn = String.valueOf(machine.arn());
        if (random.nextInt(8) == 0) {
            replace(machine, arn, then);
        } else {
            boolean drains = random.nextInt(3) == 0;
            set(arn, drains ? ContainerInstanceStatus.DRAINING : ContainerInstanceStatus.ACTIVE, then);
        }
    }

    /** Deregisters a container instance, removes its machine and starts a new one. */
    private void replace(WorkerMachine machine, String arn, Runnable then) {
        var request = DeregisterContainerInstanceRequest.builder()
                .cluster(context.cluster())
                .containerInstance(arn)
                .force(true)
                .build();
        user.call(request, DeregisterContainerInstanceResponse.class, result -> {
            if (result instanceof Client.Result.Done<?>) {
                context.world().remove(machine);
                context.world().add(machine.kind()).start();
            }
            then.run();
        });
    }

    private void set(String arn, ContainerInstanceStatus status, Runnable then) {
        var request = UpdateContainerInstancesStateRequest.builder()
                .cluster(context.cluster())
                .containerInstances(arn)
                .status(status)
                .build();
        user.call(request, UpdateContainerInstancesStateResponse.class, _ -> then.run());
    }
}
