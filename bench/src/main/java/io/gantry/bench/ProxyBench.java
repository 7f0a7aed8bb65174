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
            "Reports requests per second, latency and memory with and without TLS, and the delay of a target change."
        })
final class ProxyBench implements Callable<Integer> {
    private static final double CHANGE_GOAL_MILLIS = 1_000;

    @Mixin
    private Options options = new Options();

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "warm-up time for each listener (default: ${DEFAULT-VALUE})")
    private int warmUpSeconds = 30;

    @Option(names = "--idle", paramLabel = "N", description = "idle connections (default: ${DEFAULT-VALUE})")
    private int idle = 10_000;

    @Override
    public Integer call() throws Exception {
        if (Math.min(Math.min(warmUpSeconds, idle), options.runs()) < 1
                || options.time().toSeconds() < 1) {
            throw new Unprepared("--warm-up, --idle, --runs and --seconds must be at least 1.");
        }
        if (!System.getProperty("user.name").equals("root")) {
            throw new Unprepared("This needs root, as load balancers do.");
        }
        try (Scratch scratch = options.scratch()) {
            Report report = options.report("proxy", "HAProxy");
            int targetPort = Scratch.freePorts(2);
            Haproxy.targets(scratch, targetPort);
            Certificate certificate = selfSigned(scratch);
            Path pem = Files.writeString(scratch.file("both.pem"), certificate.privateKey() + certificate.chain());
            ProxyUnderTest theirs = Haproxy.proxy(scratch, pem, targetPort, idle);
            Poll.until("HAProxy", () -> theirs.reaches(0));

            var dataPlane = new DataPlane(scratch, certificate);
            long began = System.nanoTime();
            ProxyUnderTest ours = dataPlane.start(targetPort);
            Poll.until("the data plane", () -> ours.reaches(0));
            report.add("first response after the start", "ms", List.of(Measured.millisSince(began)), List.of());

            requests(report, new Wrk(scratch), ours, theirs);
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
            report.end();
        }
        return 0;
    }

    private void requests(Report report, Wrk wrk, ProxyUnderTest ours, ProxyUnderTest theirs) throws Exception {
        Measured cold = wrk.run(ours.url(false), options.time());
        report.add("HTTP, cold", "1/s", List.of(cold.perSecond()), List.of());
        report.add("HTTP, cold", "p99 ms", List.of(cold.p99Millis()), List.of());
        for (boolean tls : List.of(false, true)) {
            wrk.run(ours.url(tls), Duration.ofSeconds(warmUpSeconds));
            report.compare(tls ? "HTTPS" : "HTTP", contender(wrk, ours, tls), contender(wrk, theirs, tls));
        }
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
