package io.gantry.launcher.planning;

import io.gantry.common.model.Arn;
import io.gantry.launcher.text.ShortText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Adds names and ARNs to the replies of {@code why} and {@code plan}, which have only ids. */
final class PlacementJson {
    private final Map<String, ContainerInstance> workers = new HashMap<>();

    PlacementJson(List<ContainerInstance> all) {
        all.forEach(worker -> workers.put(ShortText.shortName(worker.containerInstanceArn()), worker));
    }

    JsonNode why(JsonNode reply) {
        ObjectNode copy = (ObjectNode) reply.deepCopy();
        copy.withArrayProperty("workers").forEach(row -> addWorker((ObjectNode) row, "id"));
        return copy;
    }

    JsonNode plan(JsonNode reply) {
        JsonNode copy = reply.deepCopy();
        for (JsonNode step : copy.path("steps")) {
            step.path("started").forEach(task -> addTask((ObjectNode) task));
            step.path("stopped").forEach(task -> addTask((ObjectNode) task));
        }
        return copy;
    }

    private void addTask(ObjectNode task) {
        addWorker(task, "worker");
        Arn worker = Arn.parse(task.path("containerInstanceArn").asString(""));
        if (worker != null) {
            String resource = "task-definition/" + task.path("definition").asString();
            task.put(
                    "taskDefinitionArn",
                    Arn.ecs(worker.region(), worker.account(), resource).toString());
        }
    }

    private void addWorker(ObjectNode row, String idField) {
        ContainerInstance worker = workers.get(row.path(idField).asString());
        if (worker != null) {
            row.put("workerName", ShortText.name(worker)).put("containerInstanceArn", worker.containerInstanceArn());
        }
    }
}
