package io.gantry.bench;

import io.gantry.common.traffic.BalancerConfig.Certificate;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The proxy of a load balancer beside HAProxy. */
@Command(
        name = "proxy",
        description = {
            "Measure a load balancer against HAProxy.",
            "Reports requests per second, latency and memory with and without TLS, the delay of a target change, and the rate during a rolling deployment."
        })
final class ProxyBench implements Callable<Integer> {
    private static final double CHANGE_GOAL_MILLIS = 1_000;
    private static final int MIN_TARGETS = 100;
    private static final int MAX_TARGETS = 10_000;

    /** For the first checks of all targets, and their first connections. */
    private static final Duration SETTLE = Duration.ofSeconds(3);

    @Mixin
    private Options options = new Options();

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "warm-up time for each listener (default: ${DEFAULT-VALUE})")
    private int warmUpSeconds = 30;

    @Option(names = "--idle", paramLabel = "N", description = "idle connections (default: ${DEFAULT-VALUE})")
    private int idle = 10_000;

    @Option(
            names = "--targets",
            paramLabel = "N",
            description = "targets during the rolling deployment (default: ${DEFAULT-VALUE})")
    private int targets = 1_000;

    @Override
    public Integer call() throws Exception {
        if (Math.min(Math.min(warmUpSeconds, idle), options.runs()) < 1
                || options.time().toSeconds() < 1) {
            throw new Unprepared("--warm-up, --idle, --runs and --seconds must be at least 1.");
        }
        if (targets < MIN_TARGETS || targets > MAX_TARGETS) {
            throw new Unprepared("--targets must be from " + MIN_TARGETS + " to " + MAX_TARGETS + ".");
        }
        if (!System.getProperty("user.name").equals("root")) {
            throw new Unprepared("This needs root, as load balancers do.");
        }
        try (Scratch scratch = options.scratch()) {
            Report report = options.report("proxy", "HAProxy");
            int targetPort = Scratch.freePorts(2);
            Haproxy.targets(scratch, targetPort, RollingDeployment.addresses(targets));
            Certificate certificate = selfSigned(scratch);
            Path pem = Files.writeString(scratch.file("both.pem"), certificate.privateKey() + certificate.chain());
            ProxyUnderTest theirs = Haproxy.proxy(scratch, pem, targetPort, idle);
            Poll.until("HAProxy", () -> theirs.reaches(0));

            var dataPlane = new DataPlane(scratch, certificate);
            long began = System.nanoTime();
            ProxyUnderTest ours = dataPlane.start(targetPort);
            Poll.until("the data plane", () -> ours.reaches(0));
            report.add("first response after the start", "ms", List.of(Measured.millisSince(began)), List.of());

            var wrk = new Wrk(scratch);
            requests(report, wrk, ours, theirs);
            sharedPort(report, wrk, dataPlane.shared(ours), ours);
            report.add(
                    idle + " idle connections, resident memory",
                    "MiB",
                    List.of(idleMemory(ours)),
                    List.of(idleMemory(theirs)));

            var changes = new ArrayList<Double>();
            for (int run = 1; run <= options.runs(); run++) {
                int target = run % 2;
                began = System.nanoTime();
                dataPlane.forwardTo(targetPort + target);
                Poll.until("the new target", () -> ours.reaches(target));
                changes.add(Measured.millisSince(began));
            }
            report.add("target change in force, beside the goal", "ms", changes, List.of(CHANGE_GOAL_MILLIS));
            deployment(report, wrk, ours, dataPlane, targetPort);
            report.end();
        }
        return 0;
    }

    private void requests(Report report, Wrk wrk, ProxyUnderTest ours, ProxyUnderTest theirs) throws Exception {
        Measured cold = wrk.run(ours.url(false), options.time());
        wrk.run(ours.url(false), Duration.ofSeconds(warmUpSeconds));
        Measured warm = wrk.run(ours.url(false), options.time());
        report.add("HTTP, cold, beside warm", "1/s", List.of(cold.perSecond()), List.of(warm.perSecond()));
        report.add("HTTP, cold, beside warm", "p99 ms", List.of(cold.p99Millis()), List.of(warm.p99Millis()));
        report.compare("HTTP", contender(wrk, ours, false), contender(wrk, theirs, false));
        wrk.run(ours.url(true), Duration.ofSeconds(warmUpSeconds));
        report.compare("HTTPS", contender(wrk, ours, true), contender(wrk, theirs, true));
    }

    private void sharedPort(Report report, Wrk wrk, ProxyUnderTest shared, ProxyUnderTest own) throws Exception {
        for (boolean tls : List.of(false, true)) {
            // A second kind of channel makes the compiler start again.
            wrk.run(
                    shared.url(tls),
                    Duration.ofSeconds(warmUpSeconds).dividedBy(2).plusSeconds(1));
            report.compare(
                    (tls ? "HTTPS" : "HTTP") + " through a shared port, beside its own",
                    contender(wrk, shared, tls),
                    contender(wrk, own, tls));
        }
        for (boolean tls : List.of(false, true)) {
            wrk.runClosing(
                    shared.url(tls),
                    Duration.ofSeconds(warmUpSeconds).dividedBy(2).plusSeconds(1));
            report.compare(
                    (tls ? "HTTPS" : "HTTP") + " connections to a shared port, beside its own",
                    new Contender(List.of(own.process()), () -> wrk.runClosing(shared.url(tls), options.time())),
                    new Contender(List.of(own.process()), () -> wrk.runClosing(own.url(tls), options.time())));
        }
    }

    /** Compares the same process with many changing targets and with one, in turns. */
    private void deployment(Report report, Wrk wrk, ProxyUnderTest ours, DataPlane dataPlane, int targetPort)
            throws Exception {
        Contender load = contender(wrk, ours, false);
        var rolling = new ArrayList<Contender.Run>();
        var single = new ArrayList<Contender.Run>();
        for (int run = 0; run < options.runs(); run++) {
            var deployment = new RollingDeployment(dataPlane, targets, targetPort + 1);
            try {
                wrk.run(ours.url(false), run == 0 ? Duration.ofSeconds(warmUpSeconds) : SETTLE);
                rolling.add(load.run());
            } finally {
                deployment.stop();
            }
            dataPlane.forwardTo(targetPort);
            wrk.run(ours.url(false), SETTLE);
            single.add(load.run());
        }
        report.addRuns(targets + " targets being replaced, beside one", rolling, single);
    }

    private Contender contender(Wrk wrk, ProxyUnderTest proxy, boolean tls) {
        return new Contender(List.of(proxy.process()), () -> wrk.run(proxy.url(tls), options.time()));
    }

    /** Each connection has had one response; the first is shown to be still open at the end. */
    private double idleMemory(ProxyUnderTest proxy) throws IOException {
        var sockets = new ArrayList<Socket>();
        try {
            while (sockets.size() < idle) {
                sockets.add(proxy.connect());
                ProxyUnderTest.get(sockets.getLast());
            }
            double resident = new Memory(proxy.process()).resident();
            ProxyUnderTest.get(sockets.getFirst());
            return resident;
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static Certificate selfSigned(Scratch scratch) throws IOException {
        Path key = scratch.file("key.pem");
        scratch.output(List.of(
                "openssl",
                "genpkey",
                "-algorithm",
                "EC",
                "-pkeyopt",
                "ec_paramgen_curve:P-256",
                "-out",
                key.toString()));
        String chain = scratch.output(List.of("openssl", "req", "-x509", "-subj", "/CN=bench", "-key", key.toString()));
        return new Certificate("bench", chain, Files.readString(key));
    }
}
