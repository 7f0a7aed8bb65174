package io.gantry.bench;

import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.UpdateOrder;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How soon containers run. */
@Command(
        name = "start",
        description = {
            "Measure how fast containers start on the local Docker.",
            "Covers service creation, deployment, and replacement of killed containers. Compares with the Docker API and Docker Swarm."
        })
final class StartBench implements Callable<Integer> {
    /** Made by the program, of this machine's own busybox. */
    private static final String IMAGE = "gantry-sample:latest";

    private static final List<String> COMMAND =
            List.of("/bin/busybox", "sh", "-c", "trap 'exit 0' TERM; while :; do /bin/busybox sleep 1000 & wait; done");
    private static final int MEMORY_MIB = 16;
    private static final int THREADS = 16;
    private static final int STARTS_OF_ONE = 5;
    private static final int WARM_UPS = 8;
    private static final int WARM_UP_TASKS = 40;
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(1);

    @Mixin
    private Options options = new Options();

    @Option(
            names = "--tasks",
            split = ",",
            paramLabel = "N",
            description = "numbers of tasks to start at once (default: ${DEFAULT-VALUE})")
    private List<Integer> tasks = List.of(10, 50, 100);

    @Option(names = "--updated", paramLabel = "N", description = "tasks in the deployment (default: ${DEFAULT-VALUE})")
    private int updated = 20;

    /** Seconds that each of them took. */
    private record Times(List<Double> gantry, List<Double> engine, List<Double> swarm) {
        Times() {
            this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        }
    }

    @Override
    public Integer call() throws Exception {
        try (Scratch scratch = options.scratch()) {
            var engine = new ContainerEngine(scratch);
            Report report = options.report("start", "the engine's API, Docker Swarm");
            var installation = LocalInstallation.start(scratch, "quickstart", 1, 1, "docker");
            Api api = installation.api();
            api.ask(new ApiRequest("DeleteService", named("hello").put("force", true)));
            prepare(api);
            InspectContainerResponse like = warmUp(engine, api);
            var swarm = new Swarm(
                    scratch,
                    engine,
                    container(engine),
                    (long) MEMORY_MIB << 20,
                    UpdateOrder.STOP_FIRST,
                    new AuthConfig());
            for (int count : tasks) {
                Times times = start(count, like, engine, api, swarm);
                String what = "%d started, beside ".formatted(count);
                report.add(what + "the engine's API", "s", times.gantry(), times.engine());
                report.add(what + "Swarm", "s", times.gantry(), times.swarm());
            }
            replace(report, engine, api, swarm);
            startOne(report, engine, api);
            report.end();
        }
        return 0;
    }

    private static JsonObject named(String service) {
        return new JsonObject().put("service", service);
    }

    private static void prepare(Api api) throws IOException {
        var container = new JsonObject()
                .put("name", "main")
                .put("image", IMAGE)
                .put("command", new JsonArray(COMMAND))
                .put("cpu", 1)
                .put("memory", MEMORY_MIB)
                .put("dockerLabels", JsonObject.mapFrom(ContainerEngine.LABEL));
        api.ask(new ApiRequest(
                "RegisterTaskDefinition",
                new JsonObject().put("family", "start").put("containerDefinitions", new JsonArray().add(container))));
        var atOnce = new JsonObject().put("minimumHealthyPercent", 0).put("maximumPercent", 100);
        api.ask(new ApiRequest(
                "CreateService",
                new JsonObject()
                        .put("serviceName", "start")
                        .put("taskDefinition", "start")
                        .put("desiredCount", 0)
                        .put("deploymentConfiguration", atOnce)));
    }

    private static ContainerSpec container(ContainerEngine engine) {
        String image = engine.client().inspectImageCmd(IMAGE).exec().getId();
        return new ContainerSpec().withImage(image).withCommand(COMMAND).withLabels(ContainerEngine.LABEL);
    }

    private static void scale(Api api, int count) throws IOException {
        api.ask(new ApiRequest("UpdateService", named("start").put("desiredCount", count)));
    }

    /**
     * Nodes and workers run for months, and are twice as fast once their code is compiled.
     *
     * @return one of Gantry's containers
     */
    private static InspectContainerResponse warmUp(ContainerEngine engine, Api api) throws Exception {
        InspectContainerResponse one = null;
        for (int round = 0; round < WARM_UPS; round++) {
            engine.seconds(WARM_UP_TASKS, () -> scale(api, WARM_UP_TASKS));
            one = engine.inspectOne();
            scale(api, 0);
            engine.settle();
        }
        return Objects.requireNonNull(one);
    }

    /** What one of those compared does in each run. */
    private interface Turn {
        void take() throws Exception;
    }

    /** An engine gets slower the more containers it has had, so nobody always comes first. */
    private void inTurns(Turn... turns) throws Exception {
        var order = new ArrayList<>(List.of(turns));
        for (int run = 0; run < options.runs(); run++) {
            for (Turn turn : order) {
                turn.take();
            }
            Collections.rotate(order, 1);
        }
    }

    private Times start(int count, InspectContainerResponse like, ContainerEngine engine, Api api, Swarm swarm)
            throws Exception {
        var times = new Times();
        inTurns(
                () -> {
                    engine.settle();
                    times.gantry().add(engine.seconds(count, () -> scale(api, count)));
                    scale(api, 0);
                },
                () -> {
                    engine.settle();
                    times.engine().add(engine.seconds(count, () -> startAll(engine, count, like)));
                    engine.removeAll();
                },
                () -> {
                    engine.settle();
                    times.swarm().add(engine.seconds(count, () -> swarm.scale(count)));
                    swarm.scale(0);
                });
        return times;
    }

    /** Starts containers with the very settings of one of Gantry's. */
    private static void startAll(ContainerEngine engine, int count, InspectContainerResponse like)
            throws ExecutionException, InterruptedException {
        var starts = new ArrayList<Future<?>>();
        try (var threads = Executors.newFixedThreadPool(THREADS)) {
            for (int i = 0; i < count; i++) {
                starts.add(threads.submit(() -> engine.startLike(like)));
            }
        }
        for (Future<?> each : starts) {
            each.get();
        }
    }

    /** How soon a task runs for whoever waits for it, beside a container of the engine's API. */
    private void startOne(Report report, ContainerEngine engine, Api api) throws Exception {
        var times = new Times();
        for (int i = 0; i < options.runs() * STARTS_OF_ONE; i++) {
            engine.settle();
            String task;
            try (var connection = new HttpConnection(api.port())) {
                engine.forgetStarts();
                long began = System.nanoTime();
                task = run(connection);
                // To ask for it all the time would take the processor from those who start it.
                engine.awaitStarts(1);
                awaitRunning(connection, task);
                times.gantry().add(Measured.millisSince(began));
            }
            InspectContainerResponse like = engine.inspectOne();
            api.ask(new ApiRequest("StopTask", new JsonObject().put("task", task)));
            engine.settle();
            long began = System.nanoTime();
            engine.startLike(like);
            times.engine().add(Measured.millisSince(began));
            engine.removeAll();
        }
        report.add("1 started and seen to run", "ms", times.gantry(), times.engine());
    }

    private static String run(HttpConnection api) throws IOException {
        var task = new JsonObject().put("taskDefinition", "start");
        return new ApiRequest("RunTask", task)
                .ask(api)
                .getJsonArray("tasks")
                .getJsonObject(0)
                .getString("taskArn");
    }

    private static void awaitRunning(HttpConnection api, String task) throws IOException {
        var one = new JsonObject().put("tasks", new JsonArray().add(task));
        var question = new ApiRequest("DescribeTasks", one);
        while (!question.ask(api)
                .getJsonArray("tasks")
                .getJsonObject(0)
                .getString("lastStatus")
                .equals("RUNNING")) {
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
        }
    }

    private void replace(Report report, ContainerEngine engine, Api api, Swarm swarm) throws Exception {
        int killed = updated / 2;
        var deployed = new Times();
        var healed = new Times();
        var renewal = new ApiRequest("UpdateService", named("start").put("forceNewDeployment", true));
        inTurns(
                () -> {
                    engine.settle();
                    engine.seconds(updated, () -> scale(api, updated));
                    engine.rest();
                    deployed.gantry().add(engine.seconds(updated, () -> api.ask(renewal)));
                    engine.rest();
                    healed.gantry().add(engine.seconds(killed, () -> engine.kill(killed)));
                    scale(api, 0);
                },
                () -> {
                    engine.settle();
                    engine.seconds(updated, () -> swarm.scale(updated));
                    engine.rest();
                    deployed.swarm().add(engine.seconds(updated, swarm::update));
                    engine.rest();
                    healed.swarm().add(engine.seconds(killed, () -> engine.kill(killed)));
                    swarm.scale(0);
                });
        String all = "%d deployed anew, beside Swarm".formatted(updated);
        report.add(all, "s", deployed.gantry(), deployed.swarm());
        String some = "%d killed and replaced, beside Swarm".formatted(killed);
        report.add(some, "s", healed.gantry(), healed.swarm());
    }
}
