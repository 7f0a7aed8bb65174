package io.gantry.bench;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** How long clients and tasks go without when processes are killed. */
@Command(
        name = "failover",
        description = {
            "Measure failover after a leader or worker is killed.",
            "Uses three nodes and two workers, as \"gantry chaos\" does. Compares leader failover with etcd, and worker failover with Docker Swarm."
        })
final class FailoverBench implements Callable<Integer> {
    private static final Duration LEADER_AWAY = Duration.ofSeconds(3);

    /** Long enough for its tasks to be replaced. */
    private static final Duration WORKER_AWAY = Duration.ofSeconds(15);

    /** The shortest that there is: the rest of the time is Gantry's own. */
    private static final Duration LOST_AFTER = Duration.ofSeconds(10);

    private static final Duration SLOW_FSYNC = Duration.ofMillis(150);

    private static final int TASKS = 4;

    @Mixin
    private Options options = new Options();

    @Option(names = "--kills", paramLabel = "N", description = "number of leader kills (default: ${DEFAULT-VALUE})")
    private int kills = 20;

    @Option(names = "--pauses", paramLabel = "N", description = "number of leader pauses (default: ${DEFAULT-VALUE})")
    private int pauses = 10;

    @Option(
            names = "--slow-kills",
            paramLabel = "N",
            description =
                    "number of leader kills while each fsync takes 150 ms; needs strace (default: ${DEFAULT-VALUE})")
    private int slowKills = 5;

    @Option(names = "--busy", description = "keep every processor busy with a spinning process")
    private boolean busy;

    @Option(
            names = "--worker-kills",
            paramLabel = "N",
            description = "number of worker kills (default: ${DEFAULT-VALUE})")
    private int workerKills = 10;

    @Option(names = "--tls", description = "instead, compare Raft leader failover with and without mutual TLS")
    private boolean tls;

    @Override
    public Integer call() throws Exception {
        if (tls) {
            TlsComparison.failover(options, kills);
            return 0;
        }
        if (IntStream.of(kills, pauses, slowKills, workerKills).anyMatch(count -> count < 0)) {
            throw new Unprepared("The numbers of kills and pauses must be 0 or more.");
        }
        String peers = Etcd.version() + (workerKills > 0 ? ", Docker Swarm" : "");
        Report report = options.report("failover", peers, Math.max(kills, Math.max(pauses, slowKills)));
        try (Scratch spinners = options.scratch()) {
            for (int i = 0; busy && i < Runtime.getRuntime().availableProcessors(); i++) {
                spinners.start("spinner" + i, List.of("sh", "-c", "while :; do :; done"));
            }
            // First, so that a missing Swarm is reported early.
            compareWorkers(report);
            compareLeaders(report, "no write while the leader changes", kills, false, Duration.ZERO);
            compareLeaders(report, "the same if the leader is paused", pauses, true, Duration.ZERO);
            compareLeaders(report, "the same if an fsync takes 150 ms", slowKills, false, SLOW_FSYNC);
        }
        report.end();
        return 0;
    }

    private void compareLeaders(Report report, String what, int rounds, boolean pause, Duration fsyncDelay)
            throws IOException {
        if (rounds == 0) {
            return;
        }
        List<Double> ours;
        try (Scratch scratch = scratch(fsyncDelay)) {
            ours = chaos(start(scratch), pause ? "pause" : "kill", "leader", rounds, LEADER_AWAY, "writeGapMillis");
        }
        try (Scratch scratch = scratch(fsyncDelay);
                var etcd = new EtcdKills(scratch)) {
            add(report, what, ours, etcd.writeGaps(rounds, LEADER_AWAY, pause));
        }
    }

    private void compareWorkers(Report report) throws IOException {
        if (workerKills == 0) {
            return;
        }
        List<Double> swarm = killWorkersOfSwarm();
        try (Scratch scratch = options.scratch()) {
            add(report, "tasks of a dead worker replaced after", killWorkers(start(scratch)), swarm);
        }
    }

    private static void add(Report report, String what, List<Double> ours, List<Double> theirs) {
        report.add(what, "p50 ms", ours, theirs);
        report.add("", "max ms", max(ours), max(theirs));
    }

    private Scratch scratch(Duration fsyncDelay) throws IOException {
        Scratch scratch = options.scratch();
        if (fsyncDelay.isPositive()) {
            scratch.delayFsyncs(fsyncDelay);
        }
        return scratch;
    }

    private static LocalInstallation start(Scratch scratch) throws IOException {
        var installation = LocalInstallation.start(scratch, "up", 3, 2, "process");
        serve(installation.api());
        return installation;
    }

    /** In turns: one that has just come back has no tasks to lose. */
    private List<Double> killWorkers(LocalInstallation installation) throws IOException {
        var times = new ArrayList<Double>();
        for (int i = 0; i < workerKills; i++) {
            times.addAll(chaos(installation, "kill", "w" + (i % 2 + 1), 1, WORKER_AWAY, "replacedMillis"));
        }
        return times;
    }

    /** Empty where Swarm does not run: the rest needs neither root nor an engine. */
    private List<Double> killWorkersOfSwarm() {
        try (Scratch scratch = options.scratch()) {
            return new SwarmKills(scratch, TASKS, LOST_AFTER).replacements(workerKills);
        } catch (IOException failed) {
            System.err.printf(
                    "Going on without Docker Swarm, which needs root, docker.io and busybox-static:%n%s%n",
                    failed.getMessage());
            return List.of();
        }
    }

    private static List<Double> max(List<Double> figures) {
        return figures.stream().max(Double::compare).stream().toList();
    }

    /** Idle tasks, which are given up as soon as any. */
    private static void serve(Api api) throws IOException {
        var container = new JsonObject()
                .put("name", "idle")
                .put("image", "host")
                .put("command", new JsonArray().add("sleep").add("1000000"))
                .put("cpu", 8)
                .put("memory", 16);
        api.ask(new ApiRequest(
                "RegisterTaskDefinition",
                new JsonObject()
                        .put("family", "idle")
                        .put("networkMode", "host")
                        .put("containerDefinitions", new JsonArray().add(container))));
        var lostAfter = new JsonObject().put("key", "gantry:lost-after").put("value", LOST_AFTER.toSeconds() + "s");
        api.ask(new ApiRequest(
                "CreateService",
                new JsonObject()
                        .put("serviceName", "idle")
                        .put("taskDefinition", "idle")
                        .put("desiredCount", TASKS)
                        .put("tags", new JsonArray().add(lostAfter))));
    }

    /** Lets the program do it, and picks a figure of each round from its report. */
    private static List<Double> chaos(
            LocalInstallation installation, String fault, String whom, int times, Duration away, String figure)
            throws IOException {
        String report = installation.gantry(
                "chaos", fault, whom, "--times=" + times, "--for=" + away.toSeconds() + "s", "--json");
        JsonArray rounds = new JsonObject(report).getJsonArray("rounds");
        return IntStream.range(0, rounds.size())
                .mapToObj(i -> rounds.getJsonObject(i).getDouble(figure))
                .filter(Objects::nonNull)
                .toList();
    }
}
