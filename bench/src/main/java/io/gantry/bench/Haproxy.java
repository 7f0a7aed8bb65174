package io.gantry.bench;

import io.gantry.worker.balancer.BalancerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Starts HAProxy as the peer of the proxy benchmark, and as the targets of both proxies. */
final class Haproxy {
    static final String LOOPBACK = "127.0.0.1";

    private static final String DEFAULTS = """
            defaults
              mode http
              timeout connect 10s
              timeout client 600s
              timeout server 600s
            """;

    private Haproxy() {}

    static String body(int target) {
        return "target " + target;
    }

    /** One of the further addresses of the second target. */
    static String address(int index) {
        return "127.75." + index / 250 + '.' + (1 + index % 250);
    }

    /** Starts two targets, on this port and the next. The second also listens on so many further addresses. */
    static void targets(Scratch scratch, int port, int addresses) throws IOException {
        var config = new StringBuilder(
                "global\n  nbthread 1\n  no strict-limits\n  maxconn " + (2000 + 5 * addresses) + '\n' + DEFAULTS);
        for (int target = 0; target < 2; target++) {
            config.append("""
                    frontend target%d
                      bind %s:%d
                      http-request return status 200 content-type text/plain string "%s\\n"
                    """.formatted(target, LOOPBACK, port + target, body(target)));
        }
        for (int index = 0; index < addresses; index++) {
            config.append("  bind %s:%d\n".formatted(address(index), port + 1));
        }
        start(scratch, "targets", config);
    }

    /** Starts a proxy that adds the headers that a load balancer adds, with as many threads. */
    static ProxyUnderTest proxy(Scratch scratch, Path keyAndChain, int targetPort, int clients) throws IOException {
        int port = Scratch.freePorts(2);
        int threads = Math.min(Runtime.getRuntime().availableProcessors(), BalancerServer.MAX_EVENT_LOOPS);
        var config = new StringBuilder("global\n  nbthread " + threads + "\n  no strict-limits\n  maxconn "
                        + (clients + 1000) + '\n' + DEFAULTS)
                .append("""
                frontend proxy
                  bind %1$s:%2$d
                  bind %1$s:%3$d ssl crt '%4$s'
                  option forwardfor
                  http-request set-header X-Forwarded-Proto %%[ssl_fc,iif(https,http)]
                  http-request set-header X-Forwarded-Port %%[dst_port]
                  http-request set-header X-Amzn-Trace-Id Root=%%[uuid]
                """.formatted(LOOPBACK, port, port + 1, keyAndChain));
        for (int rule = 1; rule <= ProxyUnderTest.RULES; rule++) {
            config.append("  use_backend targets if { path_beg %s }\n".formatted(ProxyUnderTest.prefix(rule)));
        }
        config.append("backend targets\n  http-reuse always\n  server target %s:%d\n".formatted(LOOPBACK, targetPort));
        return new ProxyUnderTest(start(scratch, "haproxy", config), LOOPBACK, port, port + 1);
    }

    /** Starts a proxy that checks the two {@link #targets} every 2 s, and returns its port. */
    static int checking(Scratch scratch, int targetPort) throws IOException {
        int port = Scratch.freePorts(1);
        start(scratch, "checking", DEFAULTS + """
            listen proxy
              bind %1$s:%2$d
              timeout connect 700ms
                  option redispatch
              option httpchk
              server first %1$s:%3$d check inter 2s
              server second %1$s:%4$d check inter 2s
            """.formatted(LOOPBACK, port, targetPort, targetPort + 1));
        return port;
    }

    private static Process start(Scratch scratch, String name, CharSequence config) throws IOException {
        Path file = Files.writeString(scratch.file(name + ".cfg"), config);
        return scratch.start(name, List.of("haproxy", "-db", "-f", file.toString()));
    }
}
