package io.gantry.bench;

import static io.gantry.bench.Containers.docker;

import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Sends, receives and deletes messages, beside the same statements from pgbench. */
@Command(
        name = "queue",
        description = {"Measure an SQS queue.", "Compares with pgbench on the queue's own PostgreSQL."})
final class QueueBench implements Callable<Integer> {
    private static final int CLIENTS = 8;
    private static final int MANY_CLIENTS = 64;
    private static final int IDLE_POLLS = 1_000;
    private static final int WAKE_UPS = 101;
    private static final int FILL_BATCH = 1_000;
    private static final Duration WARM_UP = Duration.ofSeconds(30);
    private static final Pattern RATE = Pattern.compile("tps = ([0-9.]+)");

    /** Runs its arguments in the engine's container, with the password and the planner's settings of a node. */
    private static final String AS_NODE = """
    for file in /tmp/gantry/desired/*; do source "$file"; done
    export PGHOST=127.0.0.1 PGUSER=$username PGPASSWORD=$password PGSSLMODE=disable PGOPTIONS='-c search_path=gantry_sqs -c jit=off
    -c plan_cache_mode=force_generic_plan -c enable_seqscan=off -c enable_bitmapscan=off -c enable_sort=off'
    printf '%s' "$0" | "$@" 2>&1""";

    private static final String SEND = """
    SELECT count(*) FROM send(:queue, ARRAY(SELECT gen_random_uuid() FROM generate_series(1, :batch)), '{}', '{}',
        array_fill(0, ARRAY[:batch::int]), array_fill('{}'::bytea, ARRAY[:batch::int]), array_fill(repeat('x', 1024)::bytea, ARRAY[:batch::int]));
    """;
    private static final String RECEIVE_AND_DELETE = """
    SELECT coalesce(array_agg(seq), '{}') seqs, coalesce(array_agg(id), '{}') ids, coalesce(array_agg(receives), '{}') counts, string_agg(body, '') bodies
    FROM receive(:queue, :batch, 9223372036854775807, 345600, 1000, NULL, '', 30, NULL) \\gset
    SELECT * FROM delete_received(:queue, false, :seqs, :ids, :counts);
    """;

    @Mixin
    private Options options = new Options();

    @Option(
            names = "--backlog",
            paramLabel = "N",
            description = "how many messages wait in the last case (default: ${DEFAULT-VALUE})")
    private int backlog = 1_000_000;

    /** One run of a load. */
    private interface Rate {
        double measure() throws Exception;
    }

    /** The engine of an installation's queue. */
    private record Server(Scratch scratch, String container, String queue) {
        static Server of(Scratch scratch) throws IOException {
            String container = docker(scratch, "ps", "-ql", "-f", "status=running", "-f", "label=gantry.settings");
            return new Server(
                    scratch,
                    container,
                    docker(
                            scratch,
                            "exec",
                            container,
                            "bash",
                            "-c",
                            AS_NODE,
                            "SELECT queue FROM totals LIMIT 1",
                            "psql",
                            "-XAt"));
        }

        /** Returns messages a second. */
        double pgbench(String script, int batch, String length) throws IOException {
            String output = docker(
                    scratch,
                    "exec",
                    container,
                    "bash",
                    "-c",
                    AS_NODE,
                    script,
                    "pgbench",
                    "-nf-",
                    "-Mprepared",
                    "-c" + CLIENTS,
                    length,
                    "-Dqueue=" + queue,
                    "-Dbatch=" + batch);
            return batch
                    * Double.parseDouble(RATE.matcher(output)
                            .results()
                            .findFirst()
                            .orElseThrow(() -> new IOException(output))
                            .group(1));
        }
    }

    @Override
    public Integer call() throws Exception {
        Report report = options.report("queue", "what each row names");
        try (Scratch scratch = options.scratch()) {
            Containers.builtImage(scratch, "postgres");
            measureOneWorker(scratch, report);
        }
        try (Scratch scratch = options.scratch()) {
            measureStandby(scratch, report);
        }
        report.end();
        return 0;
    }

    private static LocalInstallation start(Scratch scratch, int nodes, int workers) throws Exception {
        var installation = LocalInstallation.start(scratch, List.of(), "up", nodes, workers, "docker");
        try (var client = new QueueClient(installation.api().port())) {
            client.createQueue();
        }
        rate(installation, 1, WARM_UP);
        return installation;
    }

    private void measureOneWorker(Scratch scratch, Report report) throws Exception {
        LocalInstallation gantry = start(scratch, 1, 1);
        var server = Server.of(scratch);
        for (int batch : List.of(1, 10)) {
            compare(
                    report,
                    batch + " a call, beside pgbench",
                    () -> rate(gantry, batch, options.time()),
                    () -> server.pgbench(
                            SEND + RECEIVE_AND_DELETE,
                            batch,
                            "-T" + options.time().toSeconds()));
        }
        compare(
                report,
                "1 a call, %d clients, beside %d".formatted(MANY_CLIENTS, CLIENTS),
                () -> rate(gantry, MANY_CLIENTS, 1, options.time()),
                () -> rate(gantry, 1, options.time()));
        report.add(
                "heap for %d idle long polls".formatted(IDLE_POLLS),
                "MiB",
                List.of(heapOfLongPolls(gantry)),
                List.of());
        List<Double> empty = rates(gantry, 10);
        server.pgbench(SEND, FILL_BATCH, "-t" + Math.max(1, backlog / FILL_BATCH / CLIENTS));
        rate(gantry, 10, WARM_UP);
        report.add("10 a call, %d waiting, beside none".formatted(backlog), "1/s", rates(gantry, 10), empty);
    }

    private void measureStandby(Scratch scratch, Report report) throws Exception {
        LocalInstallation gantry = start(scratch, 3, 2);
        Poll.until("the standby", () -> {
            for (String each : docker(scratch, "ps", "-q", "-f", "label=gantry.settings")
                    .lines()
                    .toList()) {
                if (docker(scratch, "exec", each, "cat", "/tmp/gantry/engine.conf")
                        .contains("synchronous_standby_names")) {
                    return true;
                }
            }
            return false;
        });
        for (int batch : List.of(1, 10)) {
            report.add(batch + " a call, three nodes and a standby", "1/s", rates(gantry, batch), List.of());
        }
        report.add("from a send to a long poll on another node", "ms", wakeUps(gantry), List.of());
    }

    private void compare(Report report, String what, Rate gantry, Rate peer) throws Exception {
        var ours = new ArrayList<Double>();
        var theirs = new ArrayList<Double>();
        for (int run = 0; run < Math.max(1, options.runs()); run++) {
            ours.add(gantry.measure());
            theirs.add(peer.measure());
        }
        report.add(what, "1/s", ours, theirs);
    }

    private List<Double> rates(LocalInstallation installation, int batch) throws Exception {
        var rates = new ArrayList<Double>();
        for (int run = 0; run < Math.max(1, options.runs()); run++) {
            rates.add(rate(installation, batch, options.time()));
        }
        return rates;
    }

    private static double rate(LocalInstallation installation, int batch, Duration time) throws Exception {
        return rate(installation, CLIENTS, batch, time);
    }

    private static double rate(LocalInstallation installation, int clients, int batch, Duration time) throws Exception {
        long begun = System.nanoTime();
        Callable<Integer> work = () -> {
            int done = 0;
            try (var client = new QueueClient(installation.api().port())) {
                while (System.nanoTime() - begun < time.toNanos()) {
                    done += client.pass(batch);
                }
            }
            return done;
        };
        double messages = 0;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var each : threads.invokeAll(Collections.nCopies(clients, work))) {
                messages += each.get();
            }
        }
        return messages * 1e9 / (double) (System.nanoTime() - begun);
    }

    private static double heapOfLongPolls(LocalInstallation installation) throws Exception {
        var memory = new Memory(Long.parseLong(
                Files.readString(installation.home().resolve("run/n1.pid")).split("\\s", 2)[0]));
        empty(installation);
        double before = memory.heap();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<JsonArray>> polls = Stream.generate(() -> threads.submit(() -> {
                        try (var client = new QueueClient(installation.api().port())) {
                            return client.receive(1, 15);
                        }
                    }))
                    .limit(IDLE_POLLS)
                    .toList();
            Thread.sleep(Duration.ofSeconds(8));
            double during = memory.heap();
            for (var each : polls) {
                each.get();
            }
            return (during - before) / (1 << 20);
        }
    }

    private static void empty(LocalInstallation installation) throws Exception {
        try (var client = new QueueClient(installation.api().port())) {
            Poll.until("an empty queue", () -> client.delete(client.receive(10, 0)) == 0);
        }
    }

    /** Each time counts from the start of the send. */
    private static List<Double> wakeUps(LocalInstallation installation) throws Exception {
        var times = new ArrayList<Double>();
        int port = installation.api().port();
        empty(installation);
        try (var sender = new QueueClient(port);
                var receiver = new QueueClient(port + LocalInstallation.PORTS_OF_A_PROCESS);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < WAKE_UPS; i++) {
                Future<JsonArray> poll = threads.submit(() -> receiver.receive(1, 20));
                Thread.sleep(Duration.ofMillis(100));
                long begun = System.nanoTime();
                sender.send(1);
                JsonArray messages = poll.get();
                times.add(Measured.millisSince(begun));
                receiver.delete(messages);
            }
        }
        return times;
    }
}
