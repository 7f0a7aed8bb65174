package io.gantry.bench;

import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.HealthCheck;
import com.github.dockerjava.api.model.UpdateOrder;
import io.gantry.bench.SteadyCalls.Call;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How long a deployment takes on AWS's default settings, and what a silent target costs. */
@Command(
        name = "deploy",
        description = {
            "Measure deployments behind a load balancer, and the calls that fail when a task goes silent.",
            "Compares with Gantry on AWS's timing, with Docker Swarm, and with HAProxy. Needs root."
        })
final class DeployBench implements Callable<Integer> {
    private static final Duration MAX_DEPLOYMENT = Duration.ofMinutes(10);
    private static final Duration POLL = Duration.ofMillis(100);

    /** Longer than each proxy needs to take a silent target out. */
    private static final Duration SILENCE = Duration.ofSeconds(15);

    private static final Duration SILENCE_WITH_AWS_TIMING = Duration.ofSeconds(75);

    @Mixin
    private Options options = new Options();

    @Option(
            names = "--tasks",
            split = ",",
            paramLabel = "N",
            description = "sizes of the service (default: ${DEFAULT-VALUE})")
    private List<Integer> tasks = List.of(2, 20);

    @Option(
            names = "--megabytes",
            split = ",",
            paramLabel = "N",
            description = "sizes of the new image; 0 is one that the workers have (default: ${DEFAULT-VALUE})")
    private List<Integer> megabytes = List.of(0, 500);

    @Option(names = "--no-aws-timing", description = "leave out the baseline that takes six minutes for each case")
    private boolean withoutAwsTiming;

    private record Case(int tasks, int megabytes) {
        @Override
        public String toString() {
            return tasks + " tasks" + (megabytes == 0 ? "" : " of " + megabytes + " MB");
        }
    }

    private record Deployment(double servingSeconds, double completeSeconds, double failedCalls) {}

    private record Loss(double failedCalls, double lastFailureSeconds) {}

    private record Results(Map<Case, List<Deployment>> deployments, List<Loss> losses) {}

    @Override
    public Integer call() throws Exception {
        Report report = options.report("deploy", "AWS's timing, Docker Swarm, HAProxy");
        Results ours = gantry("fast", options.runs(), SILENCE);
        Results aws = withoutAwsTiming ? new Results(Map.of(), List.of()) : gantry("aws", 1, SILENCE_WITH_AWS_TIMING);
        for (Case each : cases()) {
            List<Deployment> own = ours.deployments().getOrDefault(each, List.of());
            List<Deployment> slow = aws.deployments().getOrDefault(each, List.of());
            add(report, each + " serve, beside AWS's timing", "s", own, slow, Deployment::servingSeconds);
            add(report, each + " deployed, beside AWS's timing", "s", own, slow, Deployment::completeSeconds);
            report.add(
                    each + " deployed, beside Swarm",
                    "s",
                    own.stream().map(Deployment::completeSeconds).toList(),
                    swarm(each));
            add(report, each + " deployed, failed calls", "calls", own, List.of(), Deployment::failedCalls);
        }
        addLosses(report, "AWS's timing", ours.losses(), aws.losses());
        addLosses(report, "HAProxy", ours.losses(), haproxy());
        report.end();
        return 0;
    }

    private List<Case> cases() {
        return tasks.stream()
                .flatMap(count -> megabytes.stream().map(size -> new Case(count, size)))
                .toList();
    }

    private static void addLosses(Report report, String peer, List<Loss> ours, List<Loss> theirs) {
        add(report, "silent task: failed, beside " + peer, "calls", ours, theirs, Loss::failedCalls);
        add(report, "silent task: last failure, beside " + peer, "s", ours, theirs, Loss::lastFailureSeconds);
    }

    private static <T> void add(
            Report report, String what, String unit, List<T> ours, List<T> theirs, ToDoubleFunction<T> figure) {
        report.add(
                what,
                unit,
                ours.stream().mapToDouble(figure).boxed().toList(),
                theirs.stream().mapToDouble(figure).boxed().toList());
    }

    private Results gantry(String timing, int runs, Duration silence) throws Exception {
        try (Scratch scratch = options.scratch()) {
            LargeImages.removeAtTheEnd(scratch);
            var engine = new ContainerEngine(scratch);
            Api api = LocalInstallation.start(scratch, List.of("GANTRY_TIMING=" + timing), "quickstart", 1, 2, "docker")
                    .api();
            api.ask(new ApiRequest("DeleteService", JsonObject.of("service", "hello", "force", true)));
            var service = new BalancedService(api);
            var results = new Results(new HashMap<>(), new ArrayList<>());
            scale(service, 2);
            // The first calls of this process take long.
            var warmUp = new SteadyCalls(service.url);
            Thread.sleep(Duration.ofSeconds(3));
            var _ = warmUp.stop();
            for (int run = 0; run < runs; run++) {
                Long pid = engine.inspectOne().getState().getPidLong();
                results.losses()
                        .add(lose(
                                scratch,
                                service.url,
                                List.of("nsenter", "--net", "--target=" + pid),
                                BalancedService.PORT,
                                silence));
            }
            var images = new LargeImages(scratch, api);
            for (Case each : cases()) {
                scale(service, each.tasks());
                for (int run = 0; run < runs; run++) {
                    String image = each.megabytes() == 0 ? BalancedService.IMAGE : images.next(each.megabytes());
                    results.deployments()
                            .computeIfAbsent(each, _ -> new ArrayList<>())
                            .add(deploy(service, image));
                }
            }
            return results;
        }
    }

    private static void scale(BalancedService service, int count) throws Exception {
        service.scale(count);
        await("the tasks", service::isDeployed);
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Poll.until(what, MAX_DEPLOYMENT, () -> {
            Thread.sleep(POLL);
            return condition.call();
        });
    }

    private static Deployment deploy(BalancedService service, String image) throws Exception {
        var load = new SteadyCalls(service.url);
        String revision = service.deploy(image);
        await("the deployment", service::isDeployed);
        double complete = load.seconds();
        List<Call> calls = load.stop();
        double serving = calls.stream()
                .filter(call -> revision.equals(call.body()))
                .mapToDouble(Call::seconds)
                .min()
                .orElseThrow();
        return new Deployment(serving, complete, (double)
                calls.stream().filter(call -> call.body() == null).count());
    }

    /** Drops the packets to one target's port, in the network that {@code enter} leads to. */
    private static Loss lose(Scratch scratch, URI url, List<String> enter, int port, Duration silence)
            throws Exception {
        String table = "inet gantry_bench_" + port;
        nft(
                scratch,
                enter,
                "table %s { chain input { type filter hook input priority 0; tcp dport %d drop; }; }"
                        .formatted(table, port));
        List<Call> calls;
        try {
            var load = new SteadyCalls(url);
            Thread.sleep(silence);
            calls = load.stop();
        } finally {
            nft(scratch, enter, "delete table " + table);
        }
        // Until each proxy uses the target again.
        Thread.sleep(Duration.ofSeconds(6));
        var failed = calls.stream()
                .filter(call -> call.body() == null)
                .mapToDouble(Call::seconds)
                .summaryStatistics();
        return new Loss((double) failed.getCount(), Math.max(0, failed.getMax()));
    }

    private static void nft(Scratch scratch, List<String> enter, String script) throws IOException {
        var command = new ArrayList<>(enter);
        command.addAll(List.of("nft", script));
        scratch.output(command);
    }

    private List<Loss> haproxy() throws Exception {
        try (Scratch scratch = options.scratch()) {
            int targetPort = Scratch.freePorts(2);
            Haproxy.targets(scratch, targetPort, 0);
            URI url = URI.create("http://" + Haproxy.LOOPBACK + ':' + Haproxy.checking(scratch, targetPort));
            Thread.sleep(Duration.ofSeconds(5));
            var losses = new ArrayList<Loss>();
            for (int run = 0; run < options.runs(); run++) {
                losses.add(lose(scratch, url, List.of(), targetPort, SILENCE));
            }
            return losses;
        }
    }

    private List<Double> swarm(Case measured) throws Exception {
        try (Scratch scratch = options.scratch()) {
            LargeImages.removeAtTheEnd(scratch);
            var registry = new Node(scratch, "registry", List.of());
            registry.await();
            var images = new LargeImages(scratch, registry.api());
            var engine = new ContainerEngine(scratch);
            var check = new HealthCheck()
                    .withTest(List.of(
                            "CMD",
                            "/bin/busybox",
                            "wget",
                            "-qO",
                            "/dev/null",
                            "http://127.0.0.1:" + BalancedService.PORT))
                    .withInterval(Duration.ofSeconds(1).toNanos())
                    .withStartPeriod(Duration.ofMinutes(1).toNanos());
            var container = new ContainerSpec()
                    .withImage(engine.client()
                            .inspectImageCmd(BalancedService.IMAGE)
                            .exec()
                            .getId())
                    .withCommand(BalancedService.COMMAND)
                    .withHealthCheck(check)
                    .withLabels(ContainerEngine.LABEL);
            var swarm = new Swarm(
                    scratch,
                    engine,
                    container,
                    (long) BalancedService.MEMORY_MIB << 20,
                    UpdateOrder.START_FIRST,
                    images.login);
            swarm.scale(measured.tasks());
            await("Swarm's tasks", swarm::isDeployed);
            var seconds = new ArrayList<Double>();
            for (int run = 0; run < options.runs(); run++) {
                String image = measured.megabytes() == 0 ? container.getImage() : images.next(measured.megabytes());
                long began = System.nanoTime();
                swarm.update(Objects.requireNonNull(image));
                await("Swarm's deployment", swarm::isDeployed);
                seconds.add(Measured.millisSince(began) / 1_000);
            }
            return seconds;
        }
    }
}
