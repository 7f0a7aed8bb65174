package io.gantry.control;

import io.gantry.common.model.IdSource;
import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.MemoryHttpClient;
import io.gantry.common.wire.SigV4;
import io.gantry.control.admin.WaiverCalls;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.aws.webhook.WebhookClient;
import io.gantry.control.kernel.log.LocalLog;
import io.gantry.control.kernel.log.LogClock;
import io.gantry.control.kernel.raft.ReplicatedState;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.live.LocalLiveStore;
import io.gantry.control.metrics.HeadroomReport;
import io.gantry.control.services.acm.acme.AcmeSettings;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.ecs.EcsModule;
import io.gantry.control.services.ecs.api.SessionApi;
import io.gantry.control.services.ecs.api.common.Endpoints;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.engines.EnginesModule;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.engines.controller.ProbeTransport;
import io.gantry.control.services.engines.controller.Prober;
import io.gantry.control.services.sts.oidc.DocumentFetcher;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.regions.Region;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * One leading node with all services, in this process and in virtual time. Real SDK clients call it through the wire
 * codec.
 */
public final class TestNode {
    public static final String ACCOUNT = "123456789012";
    public static final String REGION = "us-east-1";

    public final VirtualTime time;
    public final NodeTls tls;
    public final LocalLog log;
    public final NodeContext context;
    public final NodeLogic logic;
    public final ApiCatalog catalog;
    public final Dispatcher dispatcher;
    private final List<TransferEndpoint> transfers;
    private final EngineSettings engines;
    private final AcmeSettings acme;

    /** Whether the workers that register from now on are on the machine of the node. */
    public volatile boolean workersBesideNode = true;

    /** Whether a request that has to wait first runs the node's due tasks, as its loops would. */
    public boolean settlesBeforeWaiting;

    /** Fetches the keys of identity providers. */
    public DocumentFetcher documents = DocumentFetcher.OFFLINE;

    /** Answers the posts of services to users' addresses. */
    public WebhookClient webhooks = (_, _, _, _) -> CompletableFuture.failedFuture(new IOException("no network"));

    /** Receives each call that the dispatcher has answered. */
    public Consumer<Dispatcher.Answered> observer = _ -> {};

    /** Answers for the members of databases, caches and queues; null to use their workers. */
    public ProbeTransport probes;

    /** The setting skipped-resource-types. */
    public final List<String> skippedTypes = new ArrayList<>();

    /** Whether requests need a valid signature. */
    public boolean verifiesSignatures;

    /** A new installation at the latest feature level. */
    public TestNode() {
        this(State.EMPTY);
    }

    /** A node that continues from a state. */
    public TestNode(State state) {
        this(state, NodeContext.Storage.inMemory());
    }

    /** The same with a given object store. */
    public TestNode(State state, NodeContext.Storage storage) {
        this(state, storage, null);
    }

    /** The same with a domain for the names of load balancers. */
    public TestNode(State state, NodeContext.Storage storage, String dnsDomain) {
        this(state, storage, dnsDomain, MachineProvider.NONE, EngineSettings.DEFAULT, new VirtualTime(), null);
    }

    /** A node whose Auto Scaling groups get machines. */
    public TestNode(State state, MachineProvider machines) {
        this(state, machines, EngineSettings.DEFAULT);
    }

    /** The same with engines for queues and tables. With a database, its clock starts at that one's time. */
    public TestNode(State state, MachineProvider machines, EngineSettings engines) {
        this(state, NodeContext.Storage.inMemory(), null, machines, engines, timeFor(engines), null);
    }

    private static VirtualTime timeFor(EngineSettings engines) {
        return engines.queueDatabase() == null ? new VirtualTime() : new VirtualTime(System.currentTimeMillis());
    }

    private ServiceModule withProbes(ServiceModule module) {
        if (!(module instanceof EnginesModule own)) {
            return module;
        }
        ProbeTransport transport = (region, task, update, timeout) ->
                (probes == null ? own.prober().transport() : probes).probe(region, task, update, timeout);
        return new EnginesModule(
                context,
                new Prober(context, transport, own.prober().secrets()),
                own.images(),
                own.owners(),
                own.delaysStop());
    }

    /** A node that starts now from a backup of this one. */
    public TestNode restoredFrom(State backup) {
        return successor(backup.asRestored(), NodeContext.Storage.inMemory(), MachineProvider.NONE, Duration.ZERO);
    }

    /** An installation whose other nodes run the previous release. */
    public static TestNode besidePreviousRelease(EngineSettings engines) {
        return new TestNode(
                State.EMPTY,
                NodeContext.Storage.inMemory(),
                null,
                MachineProvider.NONE,
                engines,
                timeFor(engines),
                null,
                FeatureLevel.MINIMUM);
    }

    /** A new installation with an ACME authority. Its clock starts at the real time, which the authority has. */
    public static TestNode withAcme(AcmeSettings acme) {
        return new TestNode(
                State.EMPTY,
                NodeContext.Storage.inMemory(),
                null,
                MachineProvider.NONE,
                EngineSettings.DEFAULT,
                new VirtualTime(System.currentTimeMillis()),
                acme);
    }

    private TestNode(
            State state,
            NodeContext.Storage storage,
            String dnsDomain,
            MachineProvider machines,
            EngineSettings engines,
            VirtualTime time,
            AcmeSettings acme) {
        this(state, storage, dnsDomain, machines, engines, time, acme, FeatureLevel.LATEST);
    }

    private TestNode(
            State state,
            NodeContext.Storage storage,
            String dnsDomain,
            MachineProvider machines,
            EngineSettings engines,
            VirtualTime time,
            AcmeSettings acme,
            FeatureLevel commonLevel) {
        this.acme = acme;
        this.engines = engines;
        this.time = time;
        tls = new NodeTls("n1", List.of("n1.nodes.test"), time);
        log = new LocalLog(time, state);
        var random = new Random(1 + state.sequence());
        context = new NodeContext(
                "n1",
                log,
                log,
                new LocalLiveStore(),
                time,
                new IdSource(time, random),
                random,
                new NodeContext.Loops(time, time, time),
                this::await,
                storage,
                Keyring.inMemory());
        var identity = new InstallationIdentity(REGION, ACCOUNT, new InstallationIdentity.AccessKey("AKIA", "secret"));
        var ecs = new EcsModule.Settings(
                new FixedEndpoints(),
                (_, _) -> new CompletableFuture<>(),
                new HookTargets(Map.of("notify", URI.create("https://hooks.test/notify"))),
                machines);
        logic = NodeLogic.start(
                context,
                new LogClock(time),
                () -> CompletableFuture.completedFuture(commonLevel.number()),
                new NodeLogic.Choices(
                        () -> identity,
                        Policy.DEFAULT.withSelectiveFencing(true),
                        ecs,
                        address -> documents.fetch(address),
                        tls,
                        dnsDomain,
                        Timing.FAST,
                        skippedTypes,
                        engines,
                        acme),
                this::withProbes);
        Authentication authentication = unverified(new Callers(log, time, Modules.principals()));
        var modules = new ArrayList<>(logic.modules());
        modules.add(new SessionApi(logic.ecs().context(), new FixedSessions(new ArrayList<>())));
        catalog = new ApiCatalog(modules);
        dispatcher = new Dispatcher(
                authentication, Modules.authorization(context, catalog), catalog.apis(), new Dispatcher.Observer() {
                    @Override
                    public void answered(String service, String operation, String code, long nanos) {}

                    @Override
                    public void answered(Dispatcher.Answered call) {
                        observer.accept(call);
                    }
                });
        transfers = Modules.transferEndpoints(
                logic.modules(),
                new TransferEndpoint.Context(
                        authentication,
                        new Authorizer(log, time, Modules.principals()),
                        dispatcher,
                        (_, _, _, _) -> {}));
        context.calls()
                .bind(
                        dispatcher,
                        time::run,
                        (target, headers, body, timeout) -> webhooks.post(target, headers, body, timeout));
        time.advance(Duration.ofMillis(1));
    }

    /** Ignores signatures. A key that exists acts as its owner, any other as an account. */
    private Authentication unverified(Callers keys) {
        return request -> {
            if (verifiesSignatures) {
                return SigV4.of(keys, time).authenticate(request);
            }
            Identity claimed = Authentication.none().authenticate(request);
            SigV4.Key key = log.state().realm() == null
                    ? null
                    : keys.find(claimed.accessKey(), request.header("x-amz-security-token"));
            return key == null
                    ? claimed
                    : new Identity(claimed.accessKey(), claimed.region(), claimed.service(), key.role(), key.owner());
        };
    }

    private final class FixedEndpoints implements Endpoints {
        @Override
        public boolean mayHaveNode(String address) {
            return workersBesideNode;
        }

        @Override
        public String agents() {
            return "http://node/acs/";
        }

        @Override
        public String telemetry() {
            return "http://node/tcs/";
        }
    }

    /** A client of the home account and region. */
    public <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> C client(B builder) {
        return client(builder, REGION, ACCOUNT);
    }

    /** A client of any account and region. It does not retry. */
    public <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> C client(
            B builder, String region, String account) {
        return client(builder, region, AwsBasicCredentials.create(account, "secret"));
    }

    /** A client with the key of a user or of a role's session. It does not retry. */
    public <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> C client(
            B builder, String region, AwsCredentials credentials) {
        return builder.region(Region.of(region))
                .endpointOverride(URI.create("http://localhost"))
                .credentialsProvider(StaticCredentialsProvider.create(credentials))
                .overrideConfiguration(o -> o.retryStrategy(AwsRetryStrategy.doNotRetry()))
                .httpClient(new MemoryHttpClient(this::transfer))
                .build();
    }

    /** Answers a request as the server does: by a streaming endpoint, else by the dispatcher. */
    public HttpReply transfer(HttpRequest request) {
        return transfer(request, new ByteArrayInputStream(request.body()));
    }

    /** The same, with the stream that a streaming endpoint reads as the body. */
    public HttpReply transfer(HttpRequest request, InputStream body) {
        HttpRequest head = request.withBody(new byte[0]);
        TransferEndpoint endpoint =
                transfers.stream().filter(each -> each.serves(head)).findFirst().orElse(null);
        if (endpoint == null) {
            return dispatcher.dispatch(request);
        }
        try {
            return buffered(head, endpoint.answer(head, body));
        } catch (IOException failed) {
            try {
                return buffered(head, endpoint.failure(head, failed));
            } catch (IOException again) {
                throw new UncheckedIOException(again);
            }
        }
    }

    private static HttpReply buffered(HttpRequest head, TransferEndpoint.Reply reply) throws IOException {
        var body = new ByteArrayOutputStream();
        if (!head.method().equals("HEAD")) {
            reply.body().writeTo(body);
        }
        var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        headers.put("content-length", Long.toString(reply.length()));
        headers.putAll(reply.headers());
        return new HttpReply(
                reply.status(),
                headers.getOrDefault("content-type", "application/octet-stream"),
                headers,
                body.toByteArray());
    }

    public Reply submit(Command command) {
        return log.submit(command).join().reply();
    }

    /** Does what {@code gantry waivers add} does. */
    public void waive(String... names) {
        var request = JsonNodeFactory.instance.objectNode();
        List.of(names).forEach(request.putArray("names")::add);
        var _ = new WaiverCalls(context, catalog, logic.modules())
                .byName()
                .get("waivers-add")
                .answer(request);
    }

    /** Does what {@code gantry waivers remove} does. */
    public void unwaive(String name) {
        submit(Waivers.WAIVERS.deletion(name));
    }

    /** The warnings of {@code gantry status}. */
    public List<String> warnings() {
        return new HeadroomReport(context, logic.modules(), List::of).sharedWarnings();
    }

    /** The bytes of a snapshot of the current state. */
    public byte[] snapshot() throws IOException {
        return snapshot(log.state());
    }

    private static byte[] snapshot(State state) throws IOException {
        var bytes = new ByteArrayOutputStream();
        SnapshotImage.beginningWith(state).writeTo(bytes);
        return bytes.toByteArray();
    }

    /** Another node, restored from a snapshot of this one. */
    public TestNode restored() throws IOException {
        return new TestNode(decoded(log.state()), context.storage());
    }

    /** The same with this node's keys, and a clock that goes on after an outage. */
    public TestNode successor(Duration outage) throws IOException {
        return successor(log.state(), outage);
    }

    /** The same from an earlier state of this node. */
    public TestNode successor(State state, Duration outage) throws IOException {
        return successor(decoded(state), context.storage(), MachineProvider.NONE, outage);
    }

    /** The same without a snapshot, and with any object store and machines. */
    public TestNode successor(State state, NodeContext.Storage storage, MachineProvider machines, Duration outage) {
        var next = new TestNode(
                state, storage, null, machines, engines, new VirtualTime(time.nowMillis() + outage.toMillis()), acme);

        next.context.keyring().merge(context.keyring().merge(List.of()));
        return next;
    }

    private static State decoded(State state) throws IOException {
        var copy = new ReplicatedState(Release.OWN);
        Path file = Files.write(Files.createTempFile("gantry", ".snapshot"), snapshot(state));
        try (var channel = Files.newByteChannel(file, StandardOpenOption.DELETE_ON_CLOSE)) {
            copy.restore("snapshot", channel);
        }
        return copy.state();
    }

    private <T> T await(CompletableFuture<T> future, long limit, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (settlesBeforeWaiting && !future.isDone()) {
            time.settle();
        }
        return future.get(limit, unit);
    }
}
