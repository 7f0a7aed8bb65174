package io.gantry.control.admin;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.ecs.api.service.Services;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.dryrun.DryRun;
import io.gantry.control.services.ecs.core.dryrun.DryRun.Step;
import io.gantry.control.services.ecs.core.reconcile.DrainItem;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Family;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DeploymentStrategy;
import software.amazon.awssdk.services.ecs.model.EcsException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What would happen if a service were updated ({@code action} update-service, with {@code service} and what is to
 * change) or a worker drained (drain, with {@code worker}), in rounds ({@code steps}). Nothing is done.
 */
public record PlanCall(Replica replica, IdSource ids, DrainReport drains) implements OperatorCall {
    private static final int MAX_BAKE_MINUTES = 1_440;
    private static final int MOST_TASKS = 5_000;
    private static final int MOST_PERCENT = 10_000;

    @Override
    public JsonNode answer(JsonNode request) {
        Subjects subjects = Subjects.of(replica, request);
        State state = subjects.state().state();
        return switch (request.path("action").asString("")) {
            case "update-service" ->
                page(state, DryRun.of(subjects.state(), update(subjects, request), ids, drains.random()));
            case "drain" ->
                drain(subjects.state(), subjects.worker(request.path("worker").asString("")));
            default -> throw OperatorRefused.invalid("'action' must be update-service or drain.");
        };
    }

    /** Also lists what would stay on the worker. */
    private JsonNode drain(ClusterState state, WorkerId worker) {
        DryRun.Result result = DryRun.ofDrain(
                state, worker, each -> drains.servers().simulate(each, ids::deployment), ids, drains.random());
        State after = result.after().state();
        return drains.addTo(
                page(after, result),
                after,
                DrainItem.on(after, worker, drains.random()).stream()
                        .filter(DrainItem::blocked)
                        .toList());
    }

    private Command update(Subjects subjects, JsonNode request) {
        String name = request.path("service").asString("");
        Service service = subjects.service(name);
        if (service == null || !service.active()) {
            throw OperatorRefused.invalid("There is no active service " + name + '.');
        }
        if (service.external()) {
            return rescale(service, request);
        }
        TaskDefinitionKey running = service.primary().taskDefinition();
        String given = request.path("taskDefinition").asString("");
        TaskDefinitionKey wanted = given.isEmpty() ? running : definition(subjects.state(), given);
        boolean deploys =
                !wanted.equals(running) || request.path("forceNewDeployment").asBoolean(false);
        var spec = service.spec().toBuilder()
                .deploymentConfiguration(configuration(service, request))
                .build();
        TaskDefinitionRow row = subjects.state().taskDefinitions().get(wanted);
        if (row != null && (deploys || request.has("strategy"))) {
            try {
                Services.validateEndpoints(subjects.state(), spec, row.definition());
            } catch (EcsException rejected) {
                throw OperatorRefused.invalid(rejected.rawMessage());
            }
        }
        return new ServiceCommand.UpdateService(
                service.key(),
                service.version(),
                spec,
                number(request, "desiredCount", service.desiredCount(), MOST_TASKS),
                wanted,
                deploys ? ids.deployment() : 0);
    }

    /** Everything else is a matter of the task sets. */
    private static Command rescale(Service service, JsonNode request) {
        if (!request.path("taskDefinition").asString("").isEmpty()
                || request.path("forceNewDeployment").asBoolean(false)) {
            throw OperatorRefused.invalid("The service is deployed by task sets: only its desired count can change.");
        }
        return new ServiceCommand.UpdateService(
                service.key(),
                service.version(),
                service.spec(),
                number(request, "desiredCount", service.desiredCount(), MOST_TASKS),
                null,
                0);
    }

    private static DeploymentConfiguration configuration(Service service, JsonNode request) {
        DeploymentConfiguration before = service.spec().deploymentConfiguration();
        DeploymentConfiguration.Builder after = before == null ? DeploymentConfiguration.builder() : before.toBuilder();
        if (request.has("minimumHealthyPercent")) {
            after.minimumHealthyPercent(number(request, "minimumHealthyPercent", 0, MOST_PERCENT));
        }
        if (request.has("maximumPercent")) {
            after.maximumPercent(number(request, "maximumPercent", 0, MOST_PERCENT));
        }
        if (request.has("strategy")) {
            var strategy = DeploymentStrategy.fromValue(request.path("strategy").asString(""));
            if (strategy == DeploymentStrategy.UNKNOWN_TO_SDK_VERSION) {
                throw OperatorRefused.invalid("'strategy' must be one of " + DeploymentStrategy.knownValues() + '.');
            }
            after.strategy(strategy);
        }
        if (request.has("bakeTimeInMinutes")) {
            after.bakeTimeInMinutes(number(request, "bakeTimeInMinutes", 0, MAX_BAKE_MINUTES));
        }
        return after.build();
    }

    private static int number(JsonNode request, String name, int standard, int most) {
        int number = request.path(name).asInt(standard);
        if (number < 0 || number > most) {
            throw OperatorRefused.invalid("'%s' must be between 0 and %d.".formatted(name, most));
        }
        return number;
    }

    private static TaskDefinitionKey definition(ClusterState state, String given) {
        String name = given.substring(given.lastIndexOf('/') + 1);
        int colon = name.lastIndexOf(':');
        Family family = state.families().get(colon < 0 ? name : name.substring(0, colon));
        TaskDefinitionKey key = colon >= 0 && name.substring(colon + 1).matches("[0-9]{1,9}")
                ? TaskDefinitionKey.parse(name)
                : new TaskDefinitionKey(name, family == null ? 0 : family.latestActive());
        TaskDefinitionRow row = state.taskDefinitions().get(key);
        if (row == null || !row.active()) {
            throw OperatorRefused.invalid("There is no active task definition " + given + '.');
        }
        return key;
    }

    private ObjectNode page(State root, DryRun.Result result) {
        if (result.reply() instanceof Reply.Refused refused) {
            throw OperatorRefused.conflict(refused.message());
        }
        ObjectNode page = JsonMapper.shared().createObjectNode();
        page.put("settled", result.settled());
        ArrayNode steps = page.putArray("steps");
        for (Step step : result.steps()) {
            ObjectNode row = steps.addObject();
            row.put("afterSeconds", step.afterMillis() / 1000);
            Function<Task, @Nullable String> names = drains.names(root, step.region());
            tasks(row.putArray("started"), step.started(), names);
            tasks(row.putArray("stopped"), step.stopped(), names);
            step.events().forEach(row.putArray("events")::add);
        }
        return page;
    }

    private static void tasks(ArrayNode rows, List<Task> tasks, Function<Task, @Nullable String> names) {
        for (Task task : tasks) {
            ObjectNode row = rows.addObject()
                    .put("group", task.group())
                    .put("definition", task.taskDefinition().toString())
                    .put("worker", task.worker().toString())
                    .put("task", task.id().toString());
            String name = names.apply(task);
            if (name != null) {
                row.put("name", name);
            }
        }
    }
}
