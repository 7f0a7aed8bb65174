package io.gantry.bench;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Certificate;
import io.gantry.common.traffic.BalancerConfig.Listener;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.SharedPort;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.worker.dataplane.DataPlaneProcess;
import io.gantry.worker.network.BalancerFronts;
import io.gantry.worker.network.WiredBalancerNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Drives a data-plane process as a worker does, with one balancer in the host's namespace. */
final class DataPlane {
    private static final String GROUP = "targets";
    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    private final DataPlaneProcess process;
    private final Certificate certificate;
    private final String address;
    private final String sharedAddress;
    private final int sharedPort;
    private long sequence;

    DataPlane(Scratch scratch, Certificate certificate) throws IOException {
        sharedPort = Scratch.freePorts(2);
        this.certificate = certificate;
        process = new DataPlaneProcess(scratch.file("worker"));
        long pid = ProcessHandle.current().pid();
        address = "127.76." + (pid >> 8 & 255) + '.' + (pid & 255);
        sharedAddress = address.replace("127.76.", "127.75.");
        scratch.atTheEnd(() -> {
            try {
                process.stop();
            } catch (IOException | InterruptedException failure) {
                throw new IllegalStateException("cannot stop the data plane", failure);
            }
        });
    }

    ProxyUnderTest start(int targetPort) throws IOException {
        Map<Integer, Integer> ports = BalancerFronts.localPorts(forwardTo(targetPort));
        return new ProxyUnderTest(
                process.start(),
                address,
                Objects.requireNonNull(ports.get(HTTP)),
                Objects.requireNonNull(ports.get(HTTPS)));
    }

    /** The same balancer through the ports that it shares with another. */
    ProxyUnderTest shared(ProxyUnderTest own) {
        return new ProxyUnderTest(own.process(), sharedAddress, sharedPort, sharedPort + 1);
    }

    /** Leaves only this target. */
    BalancerConfig forwardTo(int port) throws IOException {
        var target = new TargetGroupConfig.Target("t" + port, Haproxy.LOOPBACK, port, true, false, true);
        return forwardTo(KeyedList.of(List.of(target), TargetGroupConfig.Target::key));
    }

    /** The targets are checked every 30 s, which is the default. */
    BalancerConfig forwardTo(KeyedList<TargetGroupConfig.Target> targets) throws IOException {
        var group = new TargetGroupConfig(
                GROUP,
                Protocol.HTTP,
                "HTTP1",
                Map.of(),
                new TargetGroupConfig.HealthCheck(Protocol.HTTP, 0, "/", 30, 5, 2, 2, "200"),
                targets);
        var config = new BalancerConfig(
                "bench",
                BalancerConfig.Type.APPLICATION,
                "vpc",
                Map.of("idle_timeout.timeout_seconds", "600"),
                List.of(
                        listener(Protocol.HTTP, HTTP, List.of()),
                        listener(Protocol.HTTPS, HTTPS, List.of(certificate)),
                        listener(Protocol.HTTP, sharedPort, List.of()),
                        listener(Protocol.HTTPS, sharedPort + 1, List.of(certificate))),
                KeyedList.of(List.of(group), TargetGroupConfig::arn));
        var other = new BalancerConfig(
                "other", config.type(), "vpc", Map.of(), config.listeners().subList(2, 4), List.of());
        process.desire(
                ++sequence,
                List.of(node("node", address, config, sharedAddress), node("other", "", other, "other.test")),
                List.of(sharedAddress));
        return config;
    }

    private WiredBalancerNode node(String id, String ownAddress, BalancerConfig config, String name) {
        var shared = new BalancerNode.Shared(
                "account",
                List.of(name),
                List.of(new SharedPort(sharedPort, Protocol.HTTP), new SharedPort(sharedPort + 1, Protocol.HTTPS)),
                false);
        var ingress = List.of(new VpcNetwork.Rule(-1, -1, -1, "0.0.0.0/0", null));
        return new WiredBalancerNode(
                new BalancerNode(id, ownAddress, ingress, List.of(id), config, shared),
                ownAddress.isEmpty() ? null : "/proc/self/ns/net",
                null);
    }

    private static Listener listener(Protocol protocol, int port, List<Certificate> certificates) {
        var forward = new ListenerRule.Forward(List.of(new ListenerRule.Weighted(GROUP, 1)), 0);
        var rules = new ArrayList<ListenerRule>();
        for (int rule = 1; rule <= ProxyUnderTest.RULES; rule++) {
            var path = new ListenerRule.Match(null, ProxyUnderTest.prefix(rule) + '*', false);
            rules.add(new ListenerRule(
                    Integer.toString(rule),
                    List.of(new ListenerRule.Condition(ListenerRule.Field.PATH, List.of(path))),
                    forward,
                    null,
                    null));
        }
        rules.add(new ListenerRule("default", List.of(), null, null, new ListenerRule.FixedResponse(404, null, "")));
        return new Listener("listener" + port, protocol, port, null, List.of(), certificates, Map.of(), rules);
    }
}
