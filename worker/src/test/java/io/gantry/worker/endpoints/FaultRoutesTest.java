package io.gantry.worker.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.time.Clock;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.endpoints.http.Reply;
import io.gantry.worker.endpoints.http.Request;
import io.gantry.worker.network.Blackhole;
import io.gantry.worker.network.NamespaceFaults;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The requests that are rejected; NamespaceFaultsTest and FaultInjectionIT show the effects. */
@Tag("not-quick")
class FaultRoutesTest {
    private static final String ARN = CapturedTask.ARN;
    private static final String ID = new ContainerIds("s").of(new ContainerKey(ARN, "web"));

    private static FaultRoutes routes(String mode, boolean enabled, Path namespace) {
        LocalTask captured = CapturedTask.state().tasks().get(ARN);
        AcsTask spec = AcsTask.run(ARN, "webapp", "7")
                .networkMode(mode)
                .enableFaultInjection(enabled)
                .containers(captured.spec().containers())
                .build();
        var task = new LocalTask(spec, false, null, captured.containers(), captured.times(), captured.reports(), false);
        return new FaultRoutes(
                new LocalTasks(() -> AgentState.of(List.of(task)), new ContainerIds("s")),
                _ -> namespace,
                Clock.system());
    }

    private static Reply call(FaultRoutes routes, String method, String id, String path, String body) {
        return routes.answer(
                new Request(method, "/api/" + id + "/fault/v1/network-" + path, "", Map.of(), "", body, false));
    }

    private static String error(Reply reply) {
        return reply.status()
                + " "
                + AcsJson.mapper().readTree(reply.body()).path("Error").asString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    blackhole-port/status | ``  | required request body is missing
                    blackhole-port/start | [] | request body is not a JSON object
                    blackhole-port/start | {'Port':null} | required parameter Port is missing
                    blackhole-port/start | {'Port':65536} | invalid value 65536 for parameter Port
                    blackhole-port/start | {'Port':'80 drop'} | invalid value 80 drop for parameter Port
                    blackhole-port/stop | {'port':80,'Protocol':''} | required parameter Protocol is missing
                    blackhole-port/start | {'Port':80,'Protocol':'icmp'} | invalid value icmp for parameter Protocol
                    blackhole-port/start | {'Port':80,'Protocol':'tcp','TrafficType':'both'} | invalid value both for parameter TrafficType
                    blackhole-port/start | {'Port':80,'Protocol':'udp','TrafficType':'egress','SourcesToFilter':['::1 } drop']} | invalid value ::1 } drop for parameter SourcesToFilter
                    latency/start | {'DelayMilliseconds':5} | required parameter JitterMilliseconds is missing
                    latency/start | {'DelayMilliseconds':-1} | invalid value -1 for parameter DelayMilliseconds
                    latency/start | {'DelayMilliseconds':0,'JitterMilliseconds':0} | required either DelayMilliseconds or JitterMilliseconds to be non-zero
                    latency/start | {'DelayMilliseconds':5,'JitterMilliseconds':0,'Sources':[]} | required parameter Sources is missing
                    packet-loss/start | {'LossPercent':0} | invalid value 0 for parameter LossPercent
                    packet-loss/start | {'LossPercent':5,'Sources':['example.com']} | invalid value example.com for parameter Sources
                    packet-loss/start | {'LossPercent':5,'Sources':['10.0.0.0/33']} | invalid value 10.0.0.0/33 for parameter Sources
                    packet-loss/start | {'LossPercent':5,'Sources':['10.0.0.0/8'],'FlowsPercent':101} | invalid value 101 for parameter FlowsPercent
                    """)
    void anInvalidBodyIsRejectedBeforeTheTaskIsLookedUp(String path, String body, String message) {
        assertThat(error(call(routes("awsvpc", true, null), "POST", "unknown", path, body.replace('\'', '"'))))
                .isEqualTo("400 " + message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    awsvpc | false | 400 enableFaultInjection is not enabled for task: arn:aws:ecs:
                    bridge | true | 400 bridge mode is not supported. Please use awsvpc mode.
                    host | true | 400 host mode is not supported: a fault would also affect the worker
                    awsvpc | true | 500 the task has no network interface of its own
                    """)
    void aTaskNeedsTheSwitchAndItsOwnNamespace(String mode, boolean enabled, String message) {
        assertThat(error(call(routes(mode, enabled, null), "POST", ID, "latency/status", "")))
                .startsWith(message);
    }

    @Test
    void theBlackholesOfATaskAreLimited() throws Exception {
        Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo ready; exec cat").start();
        try {
            assertThat(holder.inputReader().readLine()).isEqualTo("ready");
            var faults = new NamespaceFaults(Path.of("/proc/" + holder.pid() + "/ns/net"));
            String tables = IntStream.range(1, 100)
                    .mapToObj("add table inet fault_egress_tcp_%d;"::formatted)
                    .collect(Collectors.joining());
            assertThat(new ProcessBuilder("nsenter", "--net", "--target", Long.toString(holder.pid()), "nft", tables)
                            .start()
                            .waitFor())
                    .isZero();
            var last = new Blackhole(true, true, 100, List.of());
            var excess = new Blackhole(true, true, 101, List.of());

            assertThat(FaultRoutes.start(faults, last).status()).isEqualTo(200);
            assertThat(FaultRoutes.start(faults, last).status()).isEqualTo(200);
            assertThat(error(FaultRoutes.start(faults, excess))).isEqualTo("409 There are already 100 faults running");
            assertThat(faults.running()).hasSize(100);
        } finally {
            holder.destroyForcibly();
        }
    }

    @Test
    void unknownCallersPathsAndMethods() {
        FaultRoutes routes = routes("awsvpc", true, null);

        Reply unknown = call(routes, "POST", "other", "latency/stop", "");
        assertThat(unknown.status()).isEqualTo(404);
        assertThat(unknown.unknownId()).isTrue();
        assertThat(call(routes, "POST", ID, "latency/pause", "").status()).isEqualTo(404);
        assertThat(call(routes, "GET", ID, "latency/status", "").status()).isEqualTo(405);
    }

    @Test
    void eachEndpointHasItsOwnRateLimit(@TempDir Path directory) {
        FaultRoutes routes = routes("awsvpc", true, directory.resolve("gone"));

        assertThat(error(call(routes, "POST", ID, "latency/status", "")))
                .startsWith("500 check status network-latency: ");
        assertThat(call(routes, "POST", ID, "latency/status", "").status()).isEqualTo(429);
        assertThat(call(routes, "POST", ID, "packet-loss/status", "").status()).isEqualTo(500);
    }
}
