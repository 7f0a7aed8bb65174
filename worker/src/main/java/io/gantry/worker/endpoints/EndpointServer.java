package io.gantry.worker.endpoints;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AwsEndpoints;
import io.gantry.common.model.Arn;
import io.gantry.common.time.Clock;
import io.gantry.common.time.LoopThread;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.endpoints.document.ContainerDocument;
import io.gantry.worker.endpoints.document.TaskDocument;
import io.gantry.worker.endpoints.http.ApiRelay;
import io.gantry.worker.endpoints.http.HttpFront;
import io.gantry.worker.endpoints.http.Reply;
import io.gantry.worker.endpoints.http.Request;
import io.gantry.worker.endpoints.http.TaskShares;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The worker's HTTP servers for its containers and for operators on the machine. */
public final class EndpointServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EndpointServer.class);

    /** Where containers on Amazon's machines find their endpoints; the SDKs trust no other. */
    private static final String LINK_LOCAL = "169.254.170.2";

    private static final int HTTP_PORT = 80;
    private static final int REDIRECTED_PORT = 51_679;
    private static final String LOOPBACK = "127.0.0.1";
    private static final List<String> REGION = List.of("AWS_REGION", "AWS_DEFAULT_REGION");

    private final EndpointSettings settings;
    private final EndpointParts parts;
    private final ContainerIds ids;
    private final String identity = SharedAddress.IDENTITY + UUID.randomUUID();
    private final String token = UUID.randomUUID().toString();
    private final Registrations registrations;
    private final Forwarding forwarding;
    private final LocalTasks tasks;
    private final Routes routes;
    private final Introspection introspection;
    private final LoopThread loop = new LoopThread("endpoints");
    private final PendingAddresses pending = new PendingAddresses(loop);
    private final List<HttpServer> servers = new CopyOnWriteArrayList<>();
    private @Nullable SharedAddress shared;
    private volatile int port;

    /** Prepares servers; none listens yet. */
    public EndpointServer(EndpointSettings settings, EndpointParts parts) {
        this.settings = settings;
        this.parts = parts;
        port = settings.port();
        ids = new ContainerIds(parts.secret());
        tasks = new LocalTasks(parts.state(), ids);
        ContainerDocument containers = new ContainerDocument(parts.cluster(), parts.host());
        routes = new Routes(
                new MetadataRoutes(
                        tasks,
                        containers,
                        new TaskDocument(parts.cluster(), parts.zone(), containers, parts.host()),
                        new ResourceTags(parts.calls(), parts.worker(), parts.instanceArn()),
                        new Statistics(parts.statistics(), parts.clock())),
                new CredentialRoutes(parts.credentials(), tasks),
                new TaskProtection(tasks, parts.credentials(), parts.calls(), parts.cluster(), parts.region()),
                new FaultRoutes(tasks, parts.namespaces(), parts.clock()),
                identity);
        introspection = new Introspection(tasks, parts.cluster(), parts.instanceArn(), parts.logLosses());
        registrations = new Registrations(settings.directory(), identity.substring(SharedAddress.IDENTITY.length()));
        forwarding = new Forwarding(registrations);
    }

    /** Listens on each of {@code addresses} as soon as it exists; one that is taken is left out with a warning. */
    public void listen(Vertx vertx, List<String> addresses) {
        listen(vertx, addresses, null);
    }

    /** The same, and relays the AWS calls of tasks. */
    public void listen(Vertx vertx, List<String> addresses, @Nullable ApiRelay relay) {
        HttpFront front = new HttpFront(vertx, this::answer, new TaskShares(parts.clock(), this::taskOf), token)
                .relaying(relay, this::needsRelay);
        for (String address : addresses) {
            if (!PendingAddresses.exists(address)) {
                pending.add(address, later -> listen(front, later, port));
            } else if (!listen(front, address, port) && address.equals(LOOPBACK)) {
                // A second worker on the machine needs a place of its own.
                if (listen(front, LOOPBACK, 0)) {
                    port = servers.getLast().actualPort();
                }
            }
        }
        if (settings.introspectionPort() != 0) {
            HttpFront operators = new HttpFront(vertx, introspection::answer, null, token);
            listen(operators, LOOPBACK, settings.introspectionPort());
        }
        if (settings.linkLocal()) {
            share(front);
        }
    }

    private boolean listen(HttpFront front, String address, int wanted) {
        try {
            servers.add(front.listen(address, wanted));
            return true;
        } catch (IOException taken) {
            log.atWarn()
                    .addKeyValue("address", address + ':' + wanted)
                    .addKeyValue("error", taken.getMessage())
                    .log("endpoint is not served here");
            return false;
        }
    }

    /** Takes the link-local address off the machine. A worker that still runs restores it. */
    public static void removeAddress() throws IOException {
        try {
            new LinuxMachine(LINK_LOCAL, REDIRECTED_PORT, Clock.system()).reset();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IOException(interrupted);
        }
    }

    private void share(HttpFront front) {
        var address = new SharedAddress(
                LINK_LOCAL,
                HTTP_PORT,
                new LinuxMachine(LINK_LOCAL, REDIRECTED_PORT, parts.clock()),
                front,
                identity,
                loop);
        shared = address;
        try {
            registrations.register(port, token);
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("error", String.valueOf(failure.getMessage()))
                    .log("other workers of this machine cannot find this one");
        }
        address.begin();
    }

    /** A task of another worker is limited here by each of its ids, and there as a whole. */
    private @Nullable String taskOf(Request request) {
        String id = Routes.id(request);
        return forwarding.isKnown(id) ? id : tasks.owner(id);
    }

    /**
     * The relay stays closed until a task is given its address. The tasks of other workers of this machine are not
     * known here.
     */
    private boolean needsRelay() {
        return parts.state()
                        .get()
                        .open()
                        .values()
                        .flatMap(task -> task.spec().attachments().stream())
                        .anyMatch(each -> AwsEndpoints.ATTACHMENT.equals(each.attachmentType()))
                || !registrations.others().isEmpty();
    }

    private Reply answer(Request request) {
        Reply own = routes.answer(request);
        if (own.unknownId() && !request.forwarded()) {
            Reply other = forwarding.ask(request);
            return other == null ? own : other;
        }
        return own;
    }

    /** The port on the loopback at which containers are served. */
    public int port() {
        return port;
    }

    /** The variables that tell a container where to ask. */
    public Map<String, String> environment(ContainerKey key, AcsTask task, String workerAddress) {
        pending.expectSoon();
        SharedAddress address = shared;
        boolean linkLocal = workerAddress.equals(LINK_LOCAL) || (address != null && address.available());
        String base = "http://" + (linkLocal ? LINK_LOCAL : workerAddress + ':' + port);
        String id = ids.of(key);
        Map<String, String> environment = new TreeMap<>();
        environment.put("ECS_CONTAINER_METADATA_URI", base + "/v3/" + id);
        environment.put("ECS_CONTAINER_METADATA_URI_V4", base + "/v4/" + id);
        environment.put("ECS_AGENT_URI", base + "/api/" + id);
        AcsTask.RoleCredentials role = task.roleCredentials();
        if (role != null) {
            String path = "/v2/credentials/" + role.credentialsId();
            // SDKs complete the relative form with the link-local address, and accept the full one for the loopback
            // only.
            if (linkLocal) {
                environment.put("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", path);
            } else {
                environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", base + path);
            }
        }
        if (!choosesRegion(key, task)) {
            // A worker of the Fargate pool runs the tasks of all regions.
            Arn arn = Arn.parse(task.arn());
            REGION.forEach(name -> environment.put(name, arn == null ? parts.region() : arn.region()));
        }
        return environment;
    }

    private static boolean choosesRegion(ContainerKey key, AcsTask task) {
        for (AcsContainer container : task.containers()) {
            if (container.name().equals(key.containerName())) {
                return REGION.stream().anyMatch(container.environment()::containsKey);
            }
        }
        return false;
    }

    @Override
    public void close() {
        SharedAddress address = shared;
        if (address != null) {
            address.close();
        }
        registrations.close();
        forwarding.close();
        servers.forEach(HttpServer::close);
        loop.close();
    }
}
