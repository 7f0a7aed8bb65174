package io.gantry.control.services.ecs.auth;

import static io.gantry.control.TestNode.ACCOUNT;
import static io.gantry.control.TestNode.REGION;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.PayloadMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.acs.ImagePull;
import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.admin.WorkerKeyCalls;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.agent.Outbound;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import io.gantry.control.services.sts.Iam;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Resource;

/** A node with one worker, which has a key of its own and records the tasks that it gets. */
abstract class AgentFixture {
    final TestNode node;
    final EcsClient root;
    final Iam iam;
    final AwsCredentials workerKey;
    final String instance;
    final List<AcsTask> received = new ArrayList<>();
    final List<ImagePull> prefetches = new ArrayList<>();

    AgentFixture(TestNode node) {
        this.node = node;
        root = node.client(EcsClient.builder());
        iam = Iam.of(node, ACCOUNT);
        root.createCluster(r -> r.clusterName("default").capacityProviders("FARGATE"));
        var key = new WorkerKeyCalls(node.log, node.log, node.context.random())
                .create(new AccountRegion(REGION, ACCOUNT), "default", "w1");
        workerKey = AwsBasicCredentials.create(key.id(), key.secret());
        List<Attribute> capabilities = Stream.of(
                        "ecs.capability.secrets.ssm.environment-variables",
                        "ecs.capability.secrets.asm.environment-variables",
                        "com.amazonaws.ecs.capability.logging-driver.awslogs",
                        "gantry.capability.awslogs",
                        "com.amazonaws.ecs.capability.ecr-auth",
                        "ecs.capability.execution-role-ecr-pull",
                        "ecs.capability.execution-role-awslogs",
                        "ecs.capability.private-registry-authentication.secretsmanager",
                        AcsMessage.GantryPrefetchMessage.CAPABILITY,
                        AcsMessage.GantryLeaseMessage.CAPABILITY)
                .map(name -> Attribute.builder().name(name).build())
                .collect(Collectors.toCollection(ArrayList::new));
        capabilities.add(Attribute.builder()
                .name("gantry.fargate-pool")
                .value("containers")
                .build());
        instance = ecs(workerKey)
                .registerContainerInstance(
                        r -> r.attributes(capabilities).totalResources(resource("CPU"), resource("MEMORY")))
                .containerInstance()
                .containerInstanceArn();

        var channels = node.logic.ecs().channels();
        channels.open(
                channels.connect(instance, new AgentVersion(null, null, null), Identity.ANONYMOUS)
                        .join(),
                new Outbound() {
                    @Override
                    public void send(AcsMessage message) {
                        if (message instanceof PayloadMessage payload) {
                            received.addAll(payload.tasks());
                        } else if (message instanceof AcsMessage.GantryPrefetchMessage(var pulls)) {
                            prefetches.addAll(pulls);
                        }
                    }

                    @Override
                    public boolean writable() {
                        return true;
                    }

                    @Override
                    public void close(String reason) {}
                });
    }

    private static Resource resource(String name) {
        return Resource.builder().name(name).type("INTEGER").integerValue(4096).build();
    }

    final EcsClient ecs(AwsCredentials keys) {
        return node.client(EcsClient.builder(), REGION, keys);
    }

    final AcsTask latest() {
        node.time.advance(Duration.ofSeconds(1));
        return received.getLast();
    }

    static AwsCredentials keys(RoleCredentials role) {
        return AwsSessionCredentials.create(role.accessKeyId(), role.secretAccessKey(), role.sessionToken());
    }
}
