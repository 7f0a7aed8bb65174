package io.gantry.common.traffic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The desired state of one Service Connect namespace within one VPC, for one worker.
 *
 * @param clients the worker's tasks in that namespace and VPC
 */
public record ServiceConnectNamespace(List<Endpoint> endpoints, List<Client> clients) {
    /** The attribute of a worker that serves tasks in network mode bridge. */
    public static final String BRIDGE_CAPABILITY = "gantry.capability.service-connect.bridge";

    /** The {@code appProtocol} of a port mapping; TCP if it has none. */
    public enum AppProtocol {
        TCP,
        HTTP,
        HTTP2,
        GRPC
    }

    /** A name and port at which clients call an endpoint. */
    public record Alias(String dnsName, int port) {
        @Override
        public String toString() {
            return dnsName + ':' + port;
        }
    }

    /**
     * How the proxy treats the traffic of an endpoint. A timeout of 0 is disabled.
     *
     * @param testHeader marks test traffic during a deployment
     * @param testValue the exact value of that header; null for any
     */
    public record Settings(
            String discoveryName,
            AppProtocol protocol,
            int idleSeconds,
            int requestSeconds,
            String testHeader,
            @Nullable String testValue) {}

    /** An alias and the tasks behind it. */
    public record Endpoint(Alias alias, Settings settings, List<Pool> pools) {}

    /**
     * Tasks that share traffic equally.
     *
     * @param id unique within its endpoint
     * @param production its weight for production traffic
     * @param test its weight for test traffic
     */
    public record Pool(String id, int production, int test, List<Server> servers) {}

    /**
     * A task behind an endpoint. Unless it is ready, it only finishes what is under way.
     *
     * @param published whether this is a host port of a container instance, outside the VPC
     */
    public record Server(String task, String address, int port, boolean ready, boolean published) {
        public Server(String task, String address, int port, boolean ready) {
            this(task, address, port, ready, false);
        }
    }

    /**
     * A task that calls endpoints.
     *
     * @param address empty in network mode bridge
     * @param foreign whether it is of another account than the worker, and so must not call from the host's network
     *     namespace
     * @param drainingPorts where it is called, while its stop waits for those calls
     */
    public record Client(
            String task, String address, List<Ingress> ingress, boolean foreign, List<Integer> drainingPorts) {
        public Client {
            drainingPorts = drainingPorts == null ? List.of() : drainingPorts;
        }

        public Client(String task, String address, List<Ingress> ingress, boolean foreign) {
            this(task, address, ingress, foreign, List.of());
        }

        public Client(String task, String address, List<Ingress> ingress) {
            this(task, address, ingress, false);
        }

        public boolean onBridge() {
            return address.isEmpty();
        }
    }

    /** An {@code ingressPortOverride}: a port of the task that is relayed to a container port. */
    public record Ingress(int port, int containerPort) {}
}
