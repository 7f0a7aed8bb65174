package io.gantry.control.contract;

import io.gantry.control.TestNode;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.AwsClient;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.utils.builder.SdkBuilder;

/**
 * States how one service behaves in AWS; {@code ServiceContractTest} checks Gantry against it. Take every expectation
 * from AWS's documentation, never from Gantry's declarations.
 *
 * <p>Write a class {@code <Name>Contract} in the package {@code services}, and declare everything in its constructor;
 * {@code SchedulerContract} is a short one. {@code -Dgantry.contract=ssm,logs} selects services by signing name.
 *
 * <ul>
 *   <li><b>Resources.</b> {@link #resource} tells how to create the n-th instance. Every case starts on a new node,
 *       where {@code group.name()}, {@code group.arn()} and {@code group.get(n)} create an instance at its first use,
 *       so call them only inside lambdas. A resource's delete and tag calls are examples too; {@link #configure}
 *       adjusts them.
 *   <li><b>Examples.</b> Each served operation needs at least one {@link #read} or {@link #write}, by its access level
 *       in IAM. The one call on the lambda's parameter is the example: it is captured, and the checks send it in many
 *       variants. What precedes it is the set-up, which uses {@link #client()}, {@link #advance} and {@link #node}. The
 *       reply of a read should not be empty.
 *   <li><b>The target</b> of an example is the first instance that its builder lambda mentions. By default the example
 *       needs {@code prefix:Operation} on the target's ARN, or on {@code *} if it has none, and gives the resource's
 *       not-found code once the target is deleted. {@link Example} has the options. Paging members, client tokens and
 *       the tags of a create are found by reflection.
 *   <li><b>Failures</b> are reported as {@code check subject: detail}. A subject is a resource type, {@code Operation},
 *       {@code Operation#2} for a second example, or {@code Operation@type} for a resource's own calls. Where AWS
 *       behaves otherwise than a check expects, use {@link #exempt}.
 * </ul>
 *
 * @param <C> the SDK's client
 */
public abstract class ServiceContract<C extends AwsClient> {
    final String service;
    final Class<C> clientType;
    final Sandbox sandbox = new Sandbox();
    final Findings findings = new Findings();
    final List<ResourceContract<C>> resources = new ArrayList<>();
    final List<Example> examples = new ArrayList<>();
    final List<Map.Entry<String, Consumer<Example>>> options = new ArrayList<>();
    final Set<String> secrets = new HashSet<>();
    String prefix;
    boolean global;
    Runnable preparation = () -> {};
    private CallCapture<C> capture;

    protected ServiceContract(String signingName, Class<C> clientType) {
        this.service = signingName;
        this.prefix = signingName;
        this.clientType = clientType;
    }

    /** Sets the prefix of actions and ARNs, if it is not the signing name. */
    public final void prefix(String name) {
        prefix = name;
    }

    /** States that all regions share the service's resources. */
    public final void global() {
        global = true;
    }

    /** Runs a costly set-up once. All cases inherit its rows, blobs and instances, but no node's memory. */
    public final void prepare(Runnable setUp) {
        preparation = setUp;
    }

    /** Gives each node a provider of machines for Auto Scaling groups. */
    public final void machines(Supplier<MachineProvider> provider) {
        sandbox.machines = provider;
    }

    /**
     * Declares a resource.
     *
     * @param type as in the Resource Groups Tagging API, such as {@code ssm:parameter}
     * @param create creates the n-th instance without tags, and waits until it is usable
     */
    public final ResourceContract<C> resource(String type, IntFunction<Instance> create) {
        var resource = new ResourceContract<C>(this, type, create);
        resources.add(resource);
        return resource;
    }

    /** Adds an example of an operation with the access level List or Read. */
    public final Example read(Consumer<C> call) {
        return example(false, call);
    }

    /** Adds an example of any other operation. */
    public final Example write(Consumer<C> call) {
        return example(true, call);
    }

    private CallCapture<C> capture() {
        if (capture == null) {
            capture = new CallCapture<>(clientType, sandbox::startRequest);
        }
        return capture;
    }

    private Example example(boolean write, Consumer<C> call) {
        var example = new Example(write, () -> capture().of(call));
        examples.add(example);
        return example;
    }

    /** Sets options of all examples whose operation or subject matches a regular expression. */
    public final void configure(String subjects, Consumer<Example> option) {
        options.add(Map.entry(subjects, option));
    }

    /** Accepts the failures that match two regular expressions. An unused exemption fails the test. */
    public final void exempt(String checks, String subjects, String awsBehaviour) {
        findings.exempt(checks, subjects, awsBehaviour);
    }

    /** Marks and returns a value that may be neither audited nor hashed into a call token. */
    public final String secret(String value) {
        secrets.add(value);
        return value;
    }

    /** The owner's client, for set-ups. */
    public final C client() {
        return client(clientType);
    }

    /** The owner's client of another service. */
    public final <T> T client(Class<T> type) {
        return sandbox.client(type, TestNode.REGION);
    }

    /** The node of the current case. */
    public final TestNode node() {
        return sandbox.node;
    }

    /** Lets time pass. Controllers run only then. */
    public final void advance(Duration time) {
        node().time.advance(time);
    }

    /** An ARN of this service in the owner's account, and in its region unless the service is global. */
    public final String arn(String resource) {
        return String.join(":", "arn:aws", prefix, global ? "" : TestNode.REGION, TestNode.ACCOUNT, resource);
    }

    /** The ARN of a role with all rights that trusts a service, such as {@code ecs.amazonaws.com}. */
    public final String role(String principal) {
        IamClient iam = client(IamClient.class);
        if (iam.listRoles().roles().stream().noneMatch(role -> role.roleName().equals(principal))) {
            String trust = Policies.of(List.of(
                    Map.of("Effect", "Allow", "Action", "sts:AssumeRole", "Principal", Map.of("Service", principal))));
            iam.createRole(r -> r.roleName(principal).assumeRolePolicyDocument(trust));
            iam.putRolePolicy(r -> r.roleName(principal)
                    .policyName("all")
                    .policyDocument(Policies.of(List.of(Policies.allow("*", "*")))));
        }
        return "arn:aws:iam::" + TestNode.ACCOUNT + ":role/" + principal;
    }

    /** Converts tags to a service's model, as in {@code tags(map, Tag::builder)}. */
    public static <T> List<T> tags(Map<String, String> tags, Supplier<? extends SdkBuilder<?, T>> builder) {
        var list = new ArrayList<T>();
        new TreeMap<>(tags).forEach((key, value) -> {
            SdkBuilder<?, T> tag = builder.get();
            Models.field((SdkPojo) tag, "(Tag)?Key").set(tag, key);
            Models.field((SdkPojo) tag, "(Tag)?Value").set(tag, value);
            list.add(tag.build());
        });
        return list;
    }

    /** One tag, for the example of a create. */
    public static <T> List<T> tags(Supplier<? extends SdkBuilder<?, T>> builder) {
        return tags(Map.of("team", "blue"), builder);
    }
}
