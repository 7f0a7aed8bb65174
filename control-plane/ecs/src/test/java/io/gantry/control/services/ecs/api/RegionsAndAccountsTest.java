package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.DaemonContainerDefinition;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.ListClustersRequest;
import software.amazon.awssdk.services.ecs.model.ListClustersResponse;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.SettingName;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TargetType;
import software.amazon.awssdk.services.ecs.model.TaskDefinitionFamilyStatus;
import software.amazon.awssdk.services.sts.StsClient;

/** Tests the isolation of resources with equal names in two regions and two accounts. */
@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class RegionsAndAccountsTest {
    private static final String OTHER = "999988887777";

    private final ApiFixture fixture = new ApiFixture();
    private final List<Place> places = List.of(
            new Place("us-east-1", ApiFixture.ACCOUNT, "AKIA"),
            new Place("eu-west-1", ApiFixture.ACCOUNT, "AKIA"),
            new Place("us-east-1", OTHER, OTHER),
            new Place("eu-west-1", OTHER, OTHER));

    /** A region and an account with a client, and the names of what is made there. */
    private final class Place {
        private final AccountRegion namespace;
        private final String key;
        private final EcsClient ecs;
        private final Map<String, String> arns = new HashMap<>();

        Place(String region, String account, String key) {
            this.namespace = new AccountRegion(region, account);
            this.key = key;
            this.ecs = fixture.client(EcsClient.builder(), region, key);
        }

        private String arn(String what) {
            return String.valueOf(arns.get(what));
        }

        private ClusterState state() {
            return fixture.log.ecs().in(namespace);
        }

        void fill() {
            Tag tag = Tag.builder().key("of").value(namespace.region()).build();
            arns.put(
                    "cluster",
                    ecs.createCluster(r -> r.clusterName("demo").tags(tag))
                            .cluster()
                            .clusterArn());
            String worker = ecs.registerContainerInstance(r -> r.cluster("demo").totalResources(ApiFixture.resources()))
                    .containerInstance()
                    .containerInstanceArn();
            arns.put("worker", worker);
            var id = WorkerId.parse(worker.substring(worker.lastIndexOf('/') + 1));
            fixture.log
                    .within(namespace)
                    .submit(new ConnectWorker(id, "n1", new AgentVersion("1", "2", "3")))
                    .join();
            ecs.putAttributes(r -> r.cluster("demo")
                    .attributes(a -> a.name("stack")
                            .value("a")
                            .targetType(TargetType.CONTAINER_INSTANCE)
                            .targetId(worker)));
            arns.put("definition", define());
            ecs.putAccountSettingDefault(
                    r -> r.name(SettingName.CONTAINER_INSIGHTS).value("enabled"));
            ecs.createCapacityProvider(r -> r.name("pool")
                    .autoScalingGroupProvider(g -> g.autoScalingGroupArn(
                            "arn:aws:autoscaling:%s:%s:autoScalingGroup:1:autoScalingGroupName/pool"
                                    .formatted(namespace.region(), namespace.account()))));
            ecs.putClusterCapacityProviders(
                    r -> r.cluster("demo").capacityProviders("pool").defaultCapacityProviderStrategy(List.of()));
            run();
        }

        private String define() {
            return ecs.registerTaskDefinition(RegisterTaskDefinitionRequest.builder()
                            .family("app")
                            .containerDefinitions(
                                    ApiFixture.container("main").cpu(100).build())
                            .build())
                    .taskDefinition()
                    .taskDefinitionArn();
        }

        private void run() {
            arns.put(
                    "service",
                    ecs.createService(r -> r.cluster("demo")
                                    .serviceName("web")
                                    .taskDefinition("app")
                                    .clientToken("once")
                                    .desiredCount(1))
                            .service()
                            .serviceArn());
            arns.put("task", runTask());
            ecs.registerDaemonTaskDefinition(r -> r.family("agent")
                    .containerDefinitions(DaemonContainerDefinition.builder()
                            .name("main")
                            .image("busybox")
                            .memory(64)
                            .build()));
        }

        String runTask() {
            return ecs.runTask(r -> r.cluster("demo").taskDefinition("app").clientToken("one"))
                    .tasks()
                    .getFirst()
                    .taskArn();
        }

        /** What all operations that list or describe say. */
        List<SdkPojo> answers() {
            var all = new ArrayList<SdkPojo>();
            all.add(ecs.listClusters());
            all.add(ecs.describeClusters(r -> r.clusters("demo").includeWithStrings("TAGS")));
            all.add(ecs.listContainerInstances(r -> r.cluster("demo")));
            all.add(ecs.describeContainerInstances(r -> r.cluster("demo").containerInstances(arn("worker"))));
            all.add(ecs.listAttributes(r -> r.cluster("demo").targetType(TargetType.CONTAINER_INSTANCE)));
            all.add(ecs.listTaskDefinitions());
            all.add(ecs.listTaskDefinitionFamilies(r -> r.status(TaskDefinitionFamilyStatus.ACTIVE)));
            all.add(ecs.describeTaskDefinition(r -> r.taskDefinition("app")));
            all.add(ecs.listTasks(r -> r.cluster("demo")));
            all.add(ecs.describeTasks(r -> r.cluster("demo").tasks(arn("task"))));
            all.add(ecs.listServices(r -> r.cluster("demo")));
            all.add(ecs.describeServices(r -> r.cluster("demo").services("web")));
            var deployments = ecs.listServiceDeployments(r -> r.cluster("demo").service(arn("service")));
            all.add(deployments);
            all.add(ecs.describeServiceDeployments(r -> r.serviceDeploymentArns(
                    deployments.serviceDeployments().getFirst().serviceDeploymentArn())));
            all.add(ecs.describeCapacityProviders(r -> {}));
            all.add(ecs.listAccountSettings(r -> r.effectiveSettings(true)));
            all.add(ecs.listTagsForResource(r -> r.resourceArn(arn("cluster"))));
            all.add(ecs.listDaemonTaskDefinitions(r -> {}));
            return all;
        }
    }

    @Test
    void eachSeesItsOwnAloneThoughAllNamesAreTheSame() {
        places.forEach(Place::fill);
        for (Place place : places) {
            assertThat(place.ecs.listClusters().clusterArns()).containsExactly(place.arn("cluster"));
            assertThat(place.ecs.listTaskDefinitions().taskDefinitionArns()).containsExactly(place.arn("definition"));
            assertThat(place.ecs.listServices(r -> r.cluster("demo")).serviceArns())
                    .containsExactly(place.arn("service"));
            assertThat(place.ecs.listTasks(r -> r.cluster("demo")).taskArns()).containsExactly(place.arn("task"));
            assertThat(place.ecs.listContainerInstances(r -> r.cluster("demo")).containerInstanceArns())
                    .containsExactly(place.arn("worker"));
        }
        StateInvariants.check(fixture.log.ecs());
    }

    @Test
    void noAnswerTellsOfAnotherRegionOrAccount() {
        places.forEach(Place::fill);
        for (Place place : places) {
            String arn = "arn:aws:ecs:%s:%s:".formatted(place.namespace.region(), place.namespace.account());
            int named = 0;
            for (SdkPojo answer : place.answers()) {
                String text = String.valueOf(answer);
                named += text.contains(arn) ? 1 : 0;
                for (Place other : places) {
                    assertThat(text).doesNotContain(other.namespace.toString() + ':' + "demo");
                    if (!other.namespace.region().equals(place.namespace.region())) {
                        assertThat(text).doesNotContain(other.namespace.region());
                    }
                    if (!other.namespace.account().equals(place.namespace.account())) {
                        assertThat(text).doesNotContain(other.namespace.account());
                    }
                }
            }
            assertThat(named).isGreaterThan(10);
        }
    }

    @Test
    void pagesHoldOnlyTheirOwn() {
        for (Place place : places) {
            IntStream.range(0, 5).forEach(i -> place.ecs.createCluster(r -> r.clusterName("c" + i)));
        }
        for (Place place : places) {
            var seen = new ArrayList<String>();
            String next = null;
            do {
                ListClustersResponse page = place.ecs.listClusters(page(next));
                seen.addAll(page.clusterArns());
                next = page.nextToken();
            } while (next != null);
            assertThat(seen).hasSize(5).allMatch(arn -> arn.contains(':' + place.namespace.toString() + ':'));
        }
    }

    private static ListClustersRequest page(@Nullable String next) {
        return ListClustersRequest.builder().maxResults(2).nextToken(next).build();
    }

    @Test
    void tokensAreOfOneRegionAndAccount() {
        places.forEach(Place::fill);
        var tasks = new HashSet<String>();
        for (Place place : places) {
            assertThat(place.runTask()).isEqualTo(place.arn("task"));
            tasks.add(place.arn("task"));
        }
        assertThat(tasks).hasSize(places.size());
    }

    @Test
    void fullNamesOfOthersAreRefused() {
        places.forEach(Place::fill);
        Place here = places.get(0);
        assertThatThrownBy(() -> here.ecs.describeTasks(
                        r -> r.cluster("demo").tasks(places.get(1).arn("task"))))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining("Unexpected region eu-west-1");
        assertThatThrownBy(() ->
                        here.ecs.deleteCluster(r -> r.cluster(places.get(2).arn("cluster"))))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining("Unexpected account " + OTHER);
    }

    @Test
    void whatIsDoneInOneLeavesTheOthersAsTheyAre() {
        places.forEach(Place::fill);
        Place changed = places.get(1);
        String task = changed.arn("task");
        changed.ecs.submitTaskStateChange(r -> r.cluster("demo").task(task).status("RUNNING"));
        changed.ecs.stopTask(r -> r.cluster("demo").task(task).reason("enough"));
        changed.ecs.deleteService(r -> r.cluster("demo").service("web").force(true));
        changed.ecs.deregisterTaskDefinition(r -> r.taskDefinition("app:1"));
        changed.ecs.untagResource(r -> r.resourceArn(changed.arn("cluster")).tagKeys("of"));

        assertThat(changed.ecs.listServices(r -> r.cluster("demo")).serviceArns())
                .isEmpty();
        assertThat(changed.ecs.listTaskDefinitions().taskDefinitionArns()).isEmpty();
        for (Place other : places) {
            if (other != changed) {
                assertThat(other.ecs.listServices(r -> r.cluster("demo")).serviceArns())
                        .hasSize(1);
                assertThat(other.ecs.listTaskDefinitions().taskDefinitionArns()).hasSize(1);
                assertThat(other.ecs.listTasks(r -> r.cluster("demo")).taskArns())
                        .hasSize(1);
                var tags = other.ecs.listTagsForResource(r -> r.resourceArn(other.arn("cluster")));
                assertThat(tags.tags()).hasSize(1);
                var id = TaskId.parse(task.substring(task.lastIndexOf('/') + 1));
                assertThat(other.state().tasks().get(id)).isNull();
            }
        }
    }

    @Test
    void stsTellsTheAccountOfTheKey() {
        for (Place place : places) {
            StsClient sts = fixture.client(StsClient.builder(), "us-east-1", place.key);
            assertThat(sts.getCallerIdentity().account()).isEqualTo(place.namespace.account());
            assertThat(sts.getCallerIdentity().arn()).contains(place.namespace.account());
        }
    }

    @Test
    void lookingLeavesNothingBehind() {
        EcsClient tokyo = fixture.client(EcsClient.builder(), "ap-northeast-1", "AKIA");
        assertThat(tokyo.listClusters().clusterArns()).isEmpty();
        assertThatThrownBy(() -> tokyo.deleteCluster(r -> r.cluster("none"))).hasMessageContaining("Cluster not found");
        assertThat(fixture.log.state().regions().size()).isZero();
    }
}
