package io.gantry.launcher.planning;

import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Table;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Prints recommended task sizes, and how many workers would do. */
@Command(
        name = "advise",
        description = {
            "Recommend task sizes and a number of workers.",
            "Uses the measured CPU and memory of up to 7 days since each service's latest deployment. Changes nothing."
        })
public final class AdviseCommand implements Callable<Integer> {
    @Mixin
    private final JsonOption json = new JsonOption();

    private static final int MINUTES_PER_DAY = 1_440;

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Option(
            names = "--min-minutes",
            paramLabel = "N",
            description = "minimum minutes of data for a recommendation (default: ${DEFAULT-VALUE})")
    private int minMinutes = 60;

    @Override
    public Integer call() {
        if (minMinutes < 1) {
            throw new Failure("--min-minutes must be at least 1.");
        }
        JsonNode advice = remote.open()
                .api()
                .operate(
                        "advise",
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("cluster", remote.cluster())
                                .put("minMinutes", minMinutes));
        if (json.print(() -> advice)) {
            return 0;
        }
        var table = new Table("SERVICE", "TASKS", "MINUTES", "RESERVED", "USED", "RECOMMENDED");
        boolean brief = false;
        for (JsonNode service : advice.path("services")) {
            JsonNode sizing = service.path("sizing");
            int minutes = sizing.path("minutes").asInt();
            boolean enough = sizing.hasNonNull("recommended");
            brief |= enough && minutes < MINUTES_PER_DAY;
            table.row(
                    service.path("name").asString(),
                    service.path("tasks").asInt(),
                    minutes,
                    size(service.path("reserved")),
                    enough ? size(sizing.path("used")) : "-",
                    enough
                            ? size(sizing.path("recommended"))
                            : "too little data: needs %d minutes".formatted(minMinutes));
        }
        if (table.isEmpty()) {
            System.out.println("No service of the cluster has tasks.");
        } else {
            System.out.println(table);
            System.out.println(
                    "Sizes are CPU units / MiB for one task. USED is the 95th percentile of CPU and the peak of memory.");
        }
        if (brief) {
            System.out.println("Less than a day of data can miss a daily peak.");
        }
        System.out.println(workers(advice));
        return 0;
    }

    private static String size(JsonNode resources) {
        return resources.path("cpuUnits").asInt() + " / "
                + resources.path("memoryMib").asInt();
    }

    private static String workers(JsonNode advice) {
        int workers = advice.path("workers").asInt();
        if (workers == 0) {
            return "The cluster has no workers of its own. For Fargate tasks, ask about the cluster of the pool's workers.";
        }
        return "Workers: %d registered. By CPU and memory, their tasks need %s as they are, and %s at the recommended sizes. Add one to survive a failure."
                .formatted(workers, needed(advice.path("neededNow")), needed(advice.path("neededAfter")));
    }

    private static String needed(JsonNode count) {
        return count.isInt() ? count.asString() : "larger workers";
    }
}
