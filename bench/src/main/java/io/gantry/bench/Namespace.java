package io.gantry.bench;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The network namespace of a process, and its address. */
record Namespace(Scratch scratch, long pid, String address) {
    static final int IPERF_PORT = 5201;

    /** Creates two that a veth pair joins. They are removed when the benchmark ends. */
    static List<Namespace> vethPair(Scratch scratch) throws IOException {
        List<Namespace> ends = List.of(create(scratch, "192.0.2.1"), create(scratch, "192.0.2.2"));
        ends.getFirst()
                .run("ip link add eth0 type veth peer name eth0 netns "
                        + ends.getLast().pid());
        for (Namespace end : ends) {
            end.run("ip address add " + end.address() + "/24 dev eth0 && ip link set eth0 up");
        }
        return ends;
    }

    private static Namespace create(Scratch scratch, String address) throws IOException {
        Process holder = scratch.start(address, List.of("unshare", "--net", "sh", "-c", "echo; exec cat"));
        // Until it prints, the process may still be in the host's namespace.
        if (holder.getInputStream().read() < 0) {
            throw new IOException("unshare could not create a network namespace");
        }
        return new Namespace(scratch, holder.pid(), address);
    }

    /** Whether a new TCP connection to the server is established within the timeout. */
    boolean connects(Namespace server, int port, Duration timeout) throws IOException {
        String probe = "timeout %s bash -c ': </dev/tcp/%s/%s' 2>/dev/null; echo $?"
                .formatted(timeout.toMillis() / 1e3, server.address(), port);
        return run(probe).strip().equals("0");
    }

    /** The throughput of one TCP connection to the server, in Gbit/s. */
    double throughput(Namespace server, Duration time) throws Exception {
        Process listener =
                scratch.start("iperf3", server.command("exec iperf3 --server --one-off --port " + IPERF_PORT));
        Poll.until(
                "iperf3 to listen",
                () -> !server.run("ss -Hltn sport = " + IPERF_PORT).isBlank());
        String result = run("exec iperf3 --json --connect-timeout 5000 --client "
                + server.address()
                + " --port "
                + IPERF_PORT
                + " --time "
                + time.toSeconds());
        var report = new JsonObject(result);
        if (report.containsKey("error")) {
            throw new IOException("iperf3: " + report.getString("error"));
        }
        listener.waitFor();
        return report.getJsonObject("end").getJsonObject("sum_received").getDouble("bits_per_second") / 1e9;
    }

    private String run(String script) throws IOException {
        return scratch.output(command(script));
    }

    private List<String> command(String script) {
        return List.of("nsenter", "--net", "--target", Long.toString(pid), "sh", "-c", script);
    }
}
