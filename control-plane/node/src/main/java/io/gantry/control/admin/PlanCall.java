package io.gantry.control.admin;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.service.ServiceUpdates;
import io.gantry.control.services.ecs.core.dryrun.DryRun;
import io.gantry.control.services.ecs.core.dryrun.DryRun.Step;
import io.gantry.control.services.ecs.core.reconcile.DrainItem;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What would happen if a service were updated ({@code action} update-service, with {@code service} and what is to
 * change) or a worker drained (drain, with {@code worker}), in rounds ({@code steps}). Nothing is done.
 */
public record PlanCall(Replica replica, IdSource ids, DrainReport drains) implements OperatorCall {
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
        String definition = request.path("taskDefinition").asString("");
        var update = UpdateServiceRequest.builder()
                .cluster(service.key().cluster())
                .service(service.key().name())
                .taskDefinition(definition.isEmpty() ? null : definition)
                .desiredCount(number(request, "desiredCount"))
                .forceNewDeployment(request.path("forceNewDeployment").asBoolean(false))
                .deploymentConfiguration(configuration(request))
                .build();
        try {
            ApiErrors.checkModel(update, ApiErrors::invalid);
            return ServiceUpdates.command(subjects.state(), update, ids);
        } catch (EcsException rejected) {
            throw OperatorRefused.invalid(rejected.rawMessage());
        }
    }

    /** Null if the request changes nothing of it. */
    private static @Nullable DeploymentConfiguration configuration(JsonNode request) {
        DeploymentConfiguration given = DeploymentConfiguration.builder()
                .minimumHealthyPercent(number(request, "minimumHealthyPercent"))
                .maximumPercent(number(request, "maximumPercent"))
                .strategy(
                        request.hasNonNull("strategy")
                                ? request.path("strategy").asString("")
                                : null)
                .bakeTimeInMinutes(number(request, "bakeTimeInMinutes"))
                .build();
        return given.equals(DeploymentConfiguration.builder().build()) ? null : given;
    }

    private static @Nullable Integer number(JsonNode request, String name) {
        if (!request.hasNonNull(name)) {
            return null;
        }
        return request.path(name)
                .asIntOpt()
                .orElseThrow(() -> OperatorRefused.invalid("'%s' must be a whole number.".formatted(name)));
    }

    private ObjectNode page(State root, DryRun.Result result) {
        if (result.reply() instanceof Reply.Refused refused) {
            throw OperatorRefused.conflict(refused.message());
        }
        if (result.reply() instanceof Reply.Rejected rejected) {
            throw OperatorRefused.conflict(rejected.message());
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
