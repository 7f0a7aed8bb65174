package io.gantry.control.agent;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.control.ControlPlane;
import io.gantry.control.admin.Peer;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.config.ControlPlaneConfig.Auth;
import io.gantry.control.config.LimitsConfig;
import io.gantry.control.config.PrometheusConfig;
import io.gantry.control.config.StorageConfig;
import io.gantry.control.config.TlsConfig;
import io.gantry.control.kernel.log.LogTiming;
import io.gantry.control.machines.MachinesConfig;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.core.gate.Throttling;
import io.gantry.control.services.engines.client.EngineSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.EcsException;

/** A node of the control plane in this process, with a client of an operator. */
final class ControlNode implements AutoCloseable {
    static final String ACCESS_KEY = "AKIDEXAMPLE";
    static final String SECRET = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY";
    private static final String HOST = "127.0.0.1";
    private static final int PORTS = 3;

    final URI url;
    final EcsClient ecs;
    private final ControlPlane plane;

    private ControlNode(URI url, ControlPlane plane) {
        this.url = url;
        this.plane = plane;
        this.ecs = EcsClient.builder()
                .region(Region.US_EAST_1)
                .endpointOverride(url)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(ACCESS_KEY, SECRET)))
                .build();
    }

    /** A node that is all there is. It leads and has the cluster "demo". */
    static ControlNode alone(Path directory, Auth auth) throws IOException {
        ControlNode node = start(directory, auth, List.of(peer("n1")));
        node.createCluster("demo");
        return node;
    }

    /** A node that waits for two others in vain. */
    static ControlNode abandoned(Path directory, Auth auth) throws IOException {
        return start(directory, auth, three());
    }

    /** Who is to be in a control plane of three. */
    static List<Peer> three() {
        return List.of(peer("n1"), peer("n2"), peer("n3"));
    }

    /** One of these, which accepts unsigned requests. */
    static ControlNode oneOf(List<Peer> peers, Peer self, Path directory) throws IOException {
        awaitFree(self.basePort());
        Path own = Files.createDirectories(directory.resolve(self.id()));
        return start(own, Auth.NONE, self, peers);
    }

    private static ControlNode start(Path directory, Auth auth, List<Peer> peers) throws IOException {
        return start(directory, auth, peers.getFirst(), peers);
    }

    private static ControlNode start(Path directory, Auth auth, Peer self, List<Peer> peers) throws IOException {
        Path key = directory.resolve("root-credentials");
        Files.writeString(
                key, "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n".formatted(ACCESS_KEY, SECRET));
        URI url = URI.create("http://" + HOST + ':' + self.basePort());
        var config = new ControlPlaneConfig(
                self.id(),
                peers,
                HOST,
                url.toString(),
                directory.resolve("data"),
                "us-east-1",
                "123456789012",
                auth,
                ControlPlaneConfig.Iam.LENIENT,
                Timing.FAST,
                Timing.FAST,
                null,
                List.of(),
                key,
                Duration.ofHours(1),
                url.toString(),
                ControlPlaneConfig.Losses.DEFAULT,
                List.of(),
                0,
                Map.of(),
                Throttling.OFF,
                ControlPlaneConfig.Records.DEFAULT,
                StorageConfig.DEFAULT,
                LimitsConfig.DEFAULT,
                PrometheusConfig.NONE,
                MachinesConfig.NONE,
                TlsConfig.DEFAULT,
                LogTiming.DEFAULT,
                List.of(),
                null,
                null,
                EngineSettings.DEFAULT,
                null);
        return new ControlNode(url, ControlPlane.start(config));
    }

    private static Peer peer(String id) {
        return new Peer(id, HOST, TestPorts.reserve(PORTS));
    }

    /** A node that was closed while it joined the live store gives its port back only then. */
    private static void awaitFree(int base) {
        Await.seconds(40).everyMillis(50).until("the ports are free", () -> areFree(base));
    }

    private static boolean areFree(int base) {
        for (int port = base; port < base + PORTS; port++) {
            try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                socket.setReuseAddress(true);
            } catch (IOException taken) {
                return false;
            }
        }
        return true;
    }

    /** Also waits until the node leads. */
    void createCluster(String name) {
        Await.seconds(40)
                .everyMillis(0)
                .ignoring(EcsException.class)
                .value("a leader", () -> ecs.createCluster(request -> request.clusterName(name)));
    }

    @Override
    public void close() {
        ecs.close();
        plane.close();
    }
}
