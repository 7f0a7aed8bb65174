package io.gantry.control.contract;

import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.MemoryHttpClient;
import io.gantry.control.TestEngines;
import io.gantry.control.TestNode;
import io.gantry.control.TestPostgres;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.engines.HiddenDatabase;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.iam.model.PutUserPolicyRequest;

/** Holds the node of the current case, its instances, and SDK clients that outlive it. */
final class Sandbox {
    static final String OTHER_ACCOUNT = "222222222222";
    static final String OTHER_REGION = "eu-west-1";
    static final Sender OWNER = Sender.root(TestNode.ACCOUNT, TestNode.REGION);
    private static final TestPostgres QUEUES = new TestPostgres();
    static final String USER = "contract-user";
    private static final String READER = "contract-reader";

    /** Who sends a call. A null header is removed from the request. */
    record Sender(AwsCredentials key, String region, Map<String, String> headers) {
        static Sender root(String account, String region) {
            return new Sender(AwsBasicCredentials.create(account, "secret"), region, Map.of());
        }

        Sender withHeader(String name, String value) {
            return new Sender(key, region, Collections.singletonMap(name, value));
        }
    }

    /** Names the n-th instance of a resource. */
    record Slot(ResourceContract<?> resource, int n) {}

    TestNode node;
    Supplier<MachineProvider> machines = () -> MachineProvider.NONE;
    Dispatcher.Answered lastAnswered;

    /** A user with the policy ReadOnlyAccess. */
    Sender reader;

    /** What the database of {@link #withDatabase} runs on. */
    HiddenDatabase database;

    final Map<Slot, Instance> instances = new LinkedHashMap<>();
    private final Map<String, Object> clients = new HashMap<>();
    private List<Slot> mentions = new ArrayList<>();
    private int requestStart;
    private Sender sender = OWNER;
    private Sender user;
    private TestNode prepared;
    private TestNode withDatabase;
    private boolean hasDatabase;
    private Map<Slot, Instance> preparedInstances;

    /** Builds the state from which every case starts. */
    void prepare(Runnable setUp) {
        node = new TestNode(State.EMPTY, machines.get(), TestEngines.with(QUEUES, 20));
        node.submit(new Command.CreateAccountKey(
                new InstallationIdentity.AccessKey("AKIATENANT", "secret"), OTHER_ACCOUNT));
        user = createUser(USER);
        reader = createUser(READER);
        iam().attachUserPolicy(r -> r.userName(READER).policyArn("arn:aws:iam::aws:policy/ReadOnlyAccess"));
        setUp.run();
        prepared = node;
        preparedInstances = new LinkedHashMap<>(instances);
        reset();
        database = new HiddenDatabase(node);
        withDatabase = node;
    }

    /** Runs cases that start from the prepared state with a running database. */
    void withDatabase(Runnable cases) {
        hasDatabase = true;
        try {
            cases.run();
        } finally {
            hasDatabase = false;
        }
    }

    private IamClient iam() {
        return client(IamClient.class, TestNode.REGION);
    }

    private Sender createUser(String name) {
        iam().createUser(r -> r.userName(name));
        var key = iam().createAccessKey(r -> r.userName(name)).accessKey();
        return new Sender(
                AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey()), TestNode.REGION, Map.of());
    }

    /** Starts a new node from the prepared state. */
    void reset() {
        TestNode base = hasDatabase ? withDatabase : prepared;
        var blobs = new OverlayBlobStore(base.context.storage().blobs());
        node = base.successor(
                base.log.state(),
                new NodeContext.Storage(blobs, NodeContext.Storage.DEFAULT_LOG_QUOTA_BYTES),
                machines.get(),
                Duration.ZERO);
        node.observer = call -> lastAnswered = call;
        instances.clear();
        instances.putAll(preparedInstances);
        mentions = new ArrayList<>();
        requestStart = 0;
    }

    Instance instance(Slot slot) {
        mentions.add(slot);
        if (!instances.containsKey(slot)) {
            // What an instance depends on is not mentioned by the example.
            List<Slot> outer = mentions;
            mentions = new ArrayList<>();
            instances.put(slot, slot.resource().create.apply(slot.n()));
            mentions = outer;
        }
        return instances.get(slot);
    }

    void startRequest() {
        requestStart = mentions.size();
    }

    /** The first mentioned instance that a call names, preferring its builder lambda; or null. */
    Slot targetOf(Call call) {
        Object request = Models.tree(call.request());
        return Stream.concat(mentions.stream().skip(requestStart), mentions.stream())
                .filter(slot -> instances.get(slot).isIn(request))
                .findFirst()
                .orElse(null);
    }

    /** A user of the owner's account whose only policy has these statements. */
    Sender userWith(List<Map<String, Object>> statements) {
        node.dispatcher.call(
                new Identity(TestNode.ACCOUNT, TestNode.REGION, "iam"),
                PutUserPolicyRequest.builder()
                        .userName(USER)
                        .policyName("only")
                        .policyDocument(Policies.of(statements))
                        .build(),
                Map.of());
        return user;
    }

    /** Deletes the user of {@link #userWith}, and creates one of the same name without a policy. */
    Sender recreatedUser() {
        iam().deleteUserPolicy(r -> r.userName(USER).policyName("only"));
        iam().deleteAccessKey(r -> r.userName(USER).accessKeyId(user.key().accessKeyId()));
        iam().deleteUser(r -> r.userName(USER));
        return createUser(USER);
    }

    Answer send(Sender from, Call call) {
        State before = node.log.state();
        Object result;
        sender = from;
        node.verifiesSignatures = from.headers().containsKey("authorization");
        try {
            result = call.invoke(client(call.method().getDeclaringClass(), from.region()));
        } catch (AwsServiceException error) {
            result = error;
        } finally {
            sender = OWNER;
            node.verifiesSignatures = false;
        }
        return Answer.of(result, new StateDiff(before, node.log.state()));
    }

    <T> T client(Class<T> type, String region) {
        return type.cast(clients.computeIfAbsent(type.getName() + region, _ -> newClient(type, region)));
    }

    private Object newClient(Class<?> type, String region) {
        var builder = (AwsClientBuilder<?, ?>) ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(type, "builder").orElseThrow(), null);
        AwsCredentialsProvider keys = () -> sender.key();
        ((AwsSyncClientBuilder<?, ?>) builder).httpClient(new MemoryHttpClient(this::transfer));
        return builder.region(Region.of(region))
                .endpointOverride(URI.create("http://localhost"))
                .credentialsProvider(keys)
                .overrideConfiguration(o -> o.retryStrategy(AwsRetryStrategy.doNotRetry()))
                .build();
    }

    private HttpReply transfer(HttpRequest request) {
        Map<String, String> headers = sender.headers();
        return node.transfer(new HttpRequest(
                request.method(),
                request.path(),
                request.query(),
                name -> headers.getOrDefault(name, request.header(name)),
                request.body()));
    }
}
