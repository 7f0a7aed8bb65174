package io.gantry.control.services.ecs.api;

import io.gantry.common.check.Check;
import io.gantry.common.model.IdSource;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.VirtualTime;
import io.gantry.common.time.Waiting;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.MemoryHttpClient;
import io.gantry.control.FixedSessions;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.log.LocalLog;
import io.gantry.control.kernel.log.TestStates;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.live.LocalLiveStore;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.Endpoints;
import io.gantry.control.services.ecs.api.common.HostRights;
import io.gantry.control.services.ecs.api.task.CommandSessions;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand.DisconnectWorker;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import io.gantry.control.services.sts.api.StsApi;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.sts.StsClient;

/** A single-node installation in virtual time, with SDK clients that call it. */
@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
public final class ApiFixture {
    static final String ACCOUNT = "123456789012";
    static final String ARN = "arn:aws:ecs:us-east-1:" + ACCOUNT + ':';

    public final VirtualTime time;
    public final LocalLog log;
    final LocalLiveStore live = new LocalLiveStore();
    final IdSource ids;
    final Map<String, Integer> codes = new ConcurrentHashMap<>();
    final ApiContext context;
    final EcsApi api;
    final Dispatcher dispatcher;
    public final EcsClient ecs;

    /** The commands that ExecuteCommand has started. */
    final List<CommandSessions.Order> commands = new ArrayList<>();

    final StsClient sts;

    ApiFixture() {
        this((_, _) -> List.of());
    }

    /** An installation that also serves the APIs of services above ECS. */
    public ApiFixture(BiFunction<NodeContext, ApiContext, List<Api>> otherApis) {
        this(new VirtualTime(), ClusterState.of(TestStates.current()), otherApis);
        submit(new Command.FoundRealm(
                new InstallationIdentity("us-east-1", ACCOUNT, new InstallationIdentity.AccessKey("AKIA", "secret"))));
    }

    /** Starts from an existing state; the same requests give the same ids. */
    ApiFixture(VirtualTime time, ClusterState state) {
        this(time, state, (_, _) -> List.of());
    }

    private ApiFixture(VirtualTime time, ClusterState state, BiFunction<NodeContext, ApiContext, List<Api>> otherApis) {
        this.time = time;
        this.log = new LocalLog(time, state.state());
        this.ids = new IdSource(time, new Random(1 + state.sequence()));
        this.context = new ApiContext(
                log,
                log,
                ids,
                new Random(2),
                new FixedEndpoints(),
                new SingleReports(log),
                Duration.ofSeconds(5),
                live,
                time,
                Waiting.BLOCKING,
                _ -> HostRights.ALL);
        this.api = new EcsApi(context);
        var sessions = new SessionApi(context, new FixedSessions(commands));
        var apis = new ArrayList<>(List.of(
                api.api().include(sessions.services().getFirst().protocol()),
                sessions.services().getLast().protocol(),
                new StsApi(log, new Authorizer(log, time, List.of())).service().protocol()));
        apis.addAll(otherApis.apply(node(), context));
        this.dispatcher =
                new Dispatcher(Authentication.none(), apis, (_, _, code, _) -> codes.merge(code, 1, Integer::sum));
        this.ecs = client(EcsClient.builder(), "us-east-1", "AKIA");
        this.sts = client(StsClient.builder(), "us-east-1", "AKIA");
    }

    private NodeContext node() {
        return new NodeContext(
                "n1",
                log,
                log,
                live,
                time,
                ids,
                new Random(3),
                new NodeContext.Loops(time, time, time),
                Waiting.BLOCKING,
                NodeContext.Storage.inMemory(),
                Keyring.inMemory());
    }

    private record FixedEndpoints() implements Endpoints {
        @Override
        public boolean mayHaveNode(String address) {
            return false;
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

    /** A client that signs for any region, with any key. */
    public <B extends AwsSyncClientBuilder<B, C> & AwsClientBuilder<B, C>, C> C client(
            B builder, String region, String key) {
        return builder.region(Region.of(region))
                .endpointOverride(URI.create("http://localhost"))
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(key, "secret")))
                .overrideConfiguration(o -> o.retryStrategy(AwsRetryStrategy.doNotRetry()))
                .httpClient(new MemoryHttpClient(dispatcher))
                .build();
    }

    /** Sends a request given as its JSON body. */
    HttpReply send(String operation, byte[] json) {
        return send(operation, json, Map.of());
    }

    /** The same with further headers, by their lower-case names. */
    HttpReply send(String operation, byte[] json, Map<String, String> more) {
        Map<String, String> headers = new HashMap<>(Map.of(
                "x-amz-target",
                "AmazonEC2ContainerServiceV20141113." + operation,
                "content-type",
                "application/x-amz-json-1.1",
                "host",
                "localhost"));
        headers.putAll(more);
        return dispatcher.dispatch(new HttpRequest("POST", "/", null, headers::get, json));
    }

    Reply submit(Command command) {
        return log.submit(command).join().reply();
    }

    /** Creates a cluster. */
    public ApiFixture withCluster(String name) {
        ecs.createCluster(r -> r.clusterName(name));
        return this;
    }

    /** Registers a container instance with one core and 1 GiB through the API, and connects its agent. */
    public String worker(String cluster, String... attributes) {
        var all = new ArrayList<Attribute>();
        for (String attribute : attributes) {
            String[] parts = attribute.split("=", 2);
            all.add(Attribute.builder()
                    .name(parts[0])
                    .value(parts.length > 1 ? parts[1] : null)
                    .build());
        }
        String arn = ecs.registerContainerInstance(
                        r -> r.cluster(cluster).attributes(all).totalResources(resources()))
                .containerInstance()
                .containerInstanceArn();
        connect(arn);
        return arn;
    }

    void connect(String arn) {
        var id = WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
        submit(new ConnectWorker(id, "n1", new AgentVersion("1.2.3", "abc", "27.0")));
    }

    void disconnect(String arn) {
        var id = WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
        var worker = Check.present(log.ecs().workers().get(id), arn);
        submit(new DisconnectWorker(id, worker.session()));
    }

    static List<Resource> resources() {
        return List.of(
                Resource.builder()
                        .name("CPU")
                        .type("INTEGER")
                        .integerValue(1024)
                        .build(),
                Resource.builder()
                        .name("MEMORY")
                        .type("INTEGER")
                        .integerValue(1024)
                        .build(),
                Resource.builder()
                        .name("PORTS")
                        .type("STRINGSET")
                        .stringSetValue("22")
                        .build(),
                Resource.builder()
                        .name("PORTS_UDP")
                        .type("STRINGSET")
                        .stringSetValue("53")
                        .build());
    }

    static ContainerDefinition.Builder container(String name) {
        return ContainerDefinition.builder().name(name).image("busybox:local").memory(128);
    }

    /** Registers a definition of one small container. */
    public String definition(String family) {
        return ecs.registerTaskDefinition(RegisterTaskDefinitionRequest.builder()
                        .family(family)
                        .containerDefinitions(container("main").cpu(100).build())
                        .build())
                .taskDefinition()
                .taskDefinitionArn();
    }

    /** Reconciles a service until there is no further plan. */
    void reconcile(ServiceKey key) {
        for (int round = 0; round < 50; round++) {
            Service service = log.ecs().services().get(key);
            Command plan = service == null ? null : Reconciler.next(log.ecs(), service, ids, new Random(round));
            if (plan == null) {
                return;
            }
            submit(plan);
        }
    }

    /** Reports the status of a task whose only container is {@code main}. */
    void report(String task, String status) {
        ecs.submitTaskStateChange(r -> r.cluster("demo")
                .task(task)
                .status(status)
                .containers(c -> c.containerName("main").runtimeId("abc").status(status)));
    }

    /** Reports the port bindings of a running task whose only container is {@code main}. */
    void reportBindings(String task, NetworkBinding... bindings) {
        ecs.submitTaskStateChange(r -> r.cluster("demo")
                .task(task)
                .status("RUNNING")
                .containers(c -> c.containerName("main").status("RUNNING").networkBindings(bindings)));
    }
}
