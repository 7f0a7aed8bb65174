package io.gantry.simulator.forecast;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.load.Client;
import io.gantry.simulator.load.Client.Result;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.ContainerInstanceStatus;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceResponse;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateResponse;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceResponse;

/** Drains and deploys through the API, and records the outcomes. */
final class Operator {
    private static final int INSTANCES_PER_CALL = 10;

    private final Client client;
    private final Supplier<ClusterState> state;

    /**
     * Creates the operator.
     *
     * @param state supplies the latest state
     */
    Operator(Client client, Supplier<ClusterState> state) {
        this.client = client;
        this.state = state;
    }

    Outcome drain(List<Worker> workers) {
        var outcome = new Outcome();
        workers.stream()
                .map(Worker::cluster)
                .distinct()
                .forEach(cluster -> drain(cluster, idsIn(cluster, workers), outcome));
        return outcome;
    }

    private static List<String> idsIn(String cluster, List<Worker> workers) {
        return workers.stream()
                .filter(each -> each.cluster().equals(cluster))
                .map(each -> each.id().toString())
                .toList();
    }

    private void drain(String cluster, List<String> ids, Outcome outcome) {
        for (int from = 0; from < ids.size(); from += INSTANCES_PER_CALL) {
            int to = Math.min(ids.size(), from + INSTANCES_PER_CALL);
            call(
                    UpdateContainerInstancesStateRequest.builder()
                            .cluster(cluster)
                            .containerInstances(ids.subList(from, to))
                            .status(ContainerInstanceStatus.DRAINING)
                            .build(),
                    UpdateContainerInstancesStateResponse.class,
                    outcome,
                    answer -> answer.failures().forEach(each -> outcome.addError(each.arn() + ": " + each.reason())));
        }
    }

    Outcome deploy(SdkPojo request) {
        var outcome = new Outcome();
        switch (request) {
            case RegisterTaskDefinitionRequest register ->
                call(register, RegisterTaskDefinitionResponse.class, outcome, answer -> updateAll(answer, outcome));
            case CreateServiceRequest create ->
                call(create, CreateServiceResponse.class, outcome, answer -> begun(answer.service(), outcome));
            case UpdateServiceRequest update -> update(update, outcome);
            default -> throw new AssertionError("no request that deploys: " + request);
        }
        return outcome;
    }

    private void update(UpdateServiceRequest request, Outcome outcome) {
        call(request, UpdateServiceResponse.class, outcome, answer -> begun(answer.service(), outcome));
    }

    private static void begun(software.amazon.awssdk.services.ecs.model.Service service, Outcome outcome) {
        if (!service.deployments().isEmpty()) {
            outcome.begun(Rollout.of(service));
        }
    }

    /** All services of the family get the new revision. */
    private void updateAll(RegisterTaskDefinitionResponse answer, Outcome outcome) {
        String family = answer.taskDefinition().family();
        List<Service> services = state.get()
                .services()
                .values()
                .filter(each -> runs(each, family))
                .toList();
        for (Service service : services) {
            update(
                    UpdateServiceRequest.builder()
                            .cluster(service.key().cluster())
                            .service(service.key().name())
                            .taskDefinition(answer.taskDefinition().taskDefinitionArn())
                            .build(),
                    outcome);
        }
        if (services.isEmpty()) {
            outcome.addError("%s is registered, but no service runs that family; create one with another --deploy"
                    .formatted(new TaskDefinitionKey(
                            family, answer.taskDefinition().revision())));
        }
    }

    private static boolean runs(Service service, String family) {
        return service.active()
                && !service.external()
                && service.primary().taskDefinition().family().equals(family);
    }

    private <T extends SdkPojo> void call(SdkPojo request, Class<T> response, Outcome outcome, Consumer<T> done) {
        client.call(request, response, result -> {
            switch (result) {
                case Result.Done<T>(var answer) -> done.accept(answer);
                case Result.Refused<T>(var error, var message) ->
                    outcome.addError("%s: %s: %s".formatted(Change.operation(request.getClass()), error, message));
                case Result.Unknown<T>(var why) ->
                    outcome.addError(Change.operation(request.getClass()) + " was not answered: " + why);
            }
        });
    }
}
