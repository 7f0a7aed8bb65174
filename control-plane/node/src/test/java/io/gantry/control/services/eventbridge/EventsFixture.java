package io.gantry.control.services.eventbridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.aws.webhook.WebhookClient;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.scheduler.SchedulerClient;

/** A node with a cluster that can run the task definition {@code job}, and a webhook. */
public abstract class EventsFixture {
    protected static final String PREFIX = "arn:aws:%s:us-east-1:123456789012:";
    protected static final String CLUSTER = PREFIX.formatted("ecs") + "cluster/default";
    protected static final String JOB = PREFIX.formatted("ecs") + "task-definition/job:1";

    /** One call of the webhook. */
    protected record Post(URI uri, Map<String, String> headers, String body, long atMillis) {}

    protected final List<Post> posts = new ArrayList<>();
    protected int status = 200;
    protected TestNode node;
    protected EcsClient ecs;
    protected EventBridgeClient events;
    protected SchedulerClient scheduler;

    protected EventsFixture() {
        use(new TestNode());
        ecs.createCluster(r -> r.clusterName("default"));
        ecs.registerTaskDefinition(r -> r.family("job")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("job")
                        .image("busybox")
                        .memory(8)
                        .build()));
        String arn = ecs.registerContainerInstance(r -> r.totalResources(
                        Resource.builder()
                                .name("CPU")
                                .type("INTEGER")
                                .integerValue(4096)
                                .build(),
                        Resource.builder()
                                .name("MEMORY")
                                .type("INTEGER")
                                .integerValue(4096)
                                .build()))
                .containerInstance()
                .containerInstanceArn();
        connect(WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1)));
    }

    private void connect(WorkerId worker) {
        node.submit(new ConnectWorker(worker, "n1", new Worker.AgentVersion(null, null, null)));
    }

    /** Continues on another node. */
    protected final void use(TestNode next) {
        node = next;
        ecs = node.client(EcsClient.builder());
        events = node.client(EventBridgeClient.builder());
        scheduler = node.client(SchedulerClient.builder());
        node.webhooks = (uri, headers, body, _) -> {
            posts.add(new Post(uri, Map.copyOf(headers), body, next.time.nowMillis()));
            return CompletableFuture.completedFuture(new WebhookClient.Response(status, "{\"access_token\":\"t0k\"}"));
        };
    }

    protected void pass(int seconds) {
        node.time.advance(Duration.ofSeconds(seconds));
    }

    /** Creates a role that a service may assume and that allows one action. */
    protected String role(String service, String action) {
        IamClient iam = node.client(IamClient.builder());
        String name = service + action.replace(':', '-');
        String arn = iam.createRole(r -> r.roleName(name)
                        .assumeRolePolicyDocument(json(
                                "{'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':'sts:AssumeRole','Principal':{'Service':'"
                                        + service
                                        + ".amazonaws.com'}}}")))
                .role()
                .arn();
        iam.putRolePolicy(r -> r.roleName(name)
                .policyName("p")
                .policyDocument(json("{'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':'"
                        + action
                        + "','Resource':'*'}}")));
        return arn;
    }

    protected List<Task> tasks() {
        var arns = new TreeSet<>(ecs.listTasks().taskArns());
        arns.addAll(ecs.listTasks(r -> r.desiredStatus("STOPPED")).taskArns());
        return arns.isEmpty()
                ? List.of()
                : ecs.describeTasks(r -> r.tasks(arns)).tasks();
    }

    protected static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }

    protected static void fails(String code, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AwsServiceException.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).isEqualTo(code))
                .hasMessageContaining(message);
    }
}
