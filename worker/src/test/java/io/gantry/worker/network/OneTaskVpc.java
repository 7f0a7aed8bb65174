package io.gantry.worker.network;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.dns.DnsConfig;
import io.gantry.common.model.VpcNetwork;
import io.gantry.worker.network.NetworkSettings.Mode;
import io.gantry.worker.runtime.InjectedEnvironment;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A worker's networks with one task, 10.9.1.5, whose group opens port 8080; it has no egress rule. */
public final class OneTaskVpc implements AutoCloseable {
    /** Tells a container the address of the worker's endpoints. */
    public static final InjectedEnvironment ENDPOINT = (_, _, address) -> Map.of("ENDPOINT", address);

    private final HttpServer endpoint;
    private final VpcNetworks networks;
    private final int port;
    private final String publicIp;

    /** The endpoint answers {@code metadata}; its port number also serves as the tunnel port. */
    public OneTaskVpc(Mode mode, Path directory) throws IOException {
        String obstacle = mode == Mode.ENFORCED ? HostNetwork.unsupportedReason() : null;
        assumeTrue(obstacle == null, "awsvpc cannot be enforced here: " + obstacle);
        endpoint = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        endpoint.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("metadata\n".getBytes(StandardCharsets.UTF_8));
            }
        });
        endpoint.start();
        port = endpoint.getAddress().getPort();
        publicIp = "127.78.%d.%d".formatted(port / 256, port % 256);
        networks = new VpcNetworks(
                new NetworkSettings(mode, "127.0.0.1", port, 9051, null, null, List.of(), null), directory, () -> port);
    }

    public VpcNetworks networks() {
        return networks;
    }

    /** Sends the state that the control plane would. */
    public void describe(String taskArn) {
        describe(taskArn, List.of(), false);
    }

    public void describe(String taskArn, List<VpcNetwork.Rule> egress, boolean foreign) {
        String task = taskArn.substring(taskArn.lastIndexOf('/') + 1);
        var eni = new VpcNetwork.Interface(
                "eni-1", task, "127.0.0.1:" + port, "10.9.1.5", "10.9.1.0/24", publicIp, true, List.of("sg-1"));
        var group =
                new VpcNetwork.Group("sg-1", List.of(new VpcNetwork.Rule(6, 8080, 8080, "0.0.0.0/0", null)), egress);
        networks.update(
                List.of(new VpcNetwork("vpc-1", 7, List.of("10.9.0.0/16"), List.of(eni), List.of(group))
                        .withForeign(foreign)),
                DnsConfig.NONE);
    }

    /** What the task answers on a port of its public address; empty if it does not. */
    public String get(int taskPort) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(publicIp), taskPort), 500);
            socket.setSoTimeout(5_000);
            socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException noAnswer) {
            return "";
        }
    }

    @Override
    public void close() throws IOException {
        networks.close();
        endpoint.stop(0);
        DataPlane.remove(port);
    }
}
