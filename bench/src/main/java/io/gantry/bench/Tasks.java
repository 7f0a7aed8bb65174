package io.gantry.bench;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;

/** Starts, awaits and stops standalone tasks in the default cluster. */
record Tasks(Api api) {

    void register(String family, String networkMode, JsonObject container) throws IOException {
        JsonObject main = container.copy().put("name", "main").put("cpu", 1).put("memory", 16);
        api.ask(new ApiRequest(
                "RegisterTaskDefinition",
                JsonObject.of("family", family, "networkMode", networkMode, "containerDefinitions", List.of(main))));
    }

    /** Calls RunTask or StartTask for one task and returns its ARN. */
    String launch(String operation, JsonObject input) throws IOException {
        JsonObject response = api.ask(new ApiRequest(operation, input));
        if (response.getJsonArray("tasks").isEmpty()) {
            throw new IOException(operation + " failed: " + response);
        }
        return response.getJsonArray("tasks").getJsonObject(0).getString("taskArn");
    }

    JsonObject describe(String task) throws IOException {
        return api.ask(new ApiRequest("DescribeTasks", JsonObject.of("tasks", List.of(task))))
                .getJsonArray("tasks")
                .getJsonObject(0);
    }

    void await(String status, List<String> tasks) throws Exception {
        for (String task : tasks) {
            Poll.until(task + " to be " + status, () -> hasStatus(describe(task), status));
        }
    }

    private static boolean hasStatus(JsonObject task, String status) throws IOException {
        String actual = task.getString("lastStatus");
        if (actual.equals("STOPPED") && !actual.equals(status)) {
            throw new IOException("a task has stopped: " + task);
        }
        return actual.equals(status);
    }

    void stop(List<String> tasks) throws Exception {
        for (String task : tasks) {
            api.ask(new ApiRequest("StopTask", JsonObject.of("task", task)));
        }
        await("STOPPED", tasks);
    }
}
