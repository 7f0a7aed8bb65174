package io.gantry.control.services.ecs.api;

import static io.gantry.control.services.ecs.api.BalancerRows.GREEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.sts.Iam;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStatus;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;
import software.amazon.awssdk.services.codedeploy.model.Tag;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.resourcegroupstaggingapi.ResourceGroupsTaggingApiClient;

@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
class CodeDeployResourcesTest extends CodeDeployFixture {
    private static final String ARN = "arn:aws:codedeploy:us-east-1:123456789012:";

    private void update(Consumer<UpdateServiceRequest.Builder> change) {
        ecs.updateService(r -> change.accept(r.cluster("demo").service("web")));
    }

    @Test
    void updateServiceRejectsWhatNeedsADeployment() {
        String invalid = "InvalidParameter";
        assertRejected(
                invalid,
                "Unable to update task definition on services with a CODE_DEPLOY",
                () -> update(r -> r.taskDefinition("web:2")));
        assertRejected(invalid, "Cannot force a new deployment", () -> update(r -> r.forceNewDeployment(true)));
        assertRejected(invalid, "network parameters", () -> update(r -> r.networkConfiguration(in(B))));
        assertRejected(invalid, "load balancers", () -> update(r -> r.loadBalancers(balancer(GREEN))));
        assertRejected(
                invalid,
                "circuit breaker",
                () -> update(r -> r.deploymentConfiguration(
                        d -> d.deploymentCircuitBreaker(b -> b.enable(true).rollback(true)))));
        assertRejected(
                invalid,
                "managed by AWS CodeDeploy",
                () -> ecs.createTaskSet(r ->
                        r.cluster("demo").service("web").taskDefinition("web").networkConfiguration(in(A))));
        assertRejected(
                invalid,
                "exactly one load balancer",
                () -> create(r -> r.serviceName("bare")
                        .loadBalancers(List.of())
                        .deploymentController(c -> c.type("CODE_DEPLOY"))));

        update(r -> r.taskDefinition("web:1").desiredCount(3));
        pass(2);
        assertThat(service().deploymentController().typeAsString()).isEqualTo("CODE_DEPLOY");
        assertThat(service().taskSets().getFirst().runningCount()).isEqualTo(3);
    }

    @Test
    void theControllerCanBeChangedBothWays() {
        update(r -> r.deploymentController(c -> c.type("ECS")));
        pass(1);
        report(TargetRow.Health.INITIAL, true);
        pass(70);
        assertRejected("InvalidECSService", "CODE_DEPLOY", () -> start(APPSPEC));
        update(r -> r.deploymentController(c -> c.type("CODE_DEPLOY")));
        start(APPSPEC);
        assertThat(watch(15)).containsExactly(0, 100);
    }

    /** It computes its timeout from the two waits, and sends the AppSpec as JSON with its hash. */
    @Test
    void theCallsOfTheGitHubActionWork() throws Exception {
        var waits = group().blueGreenDeploymentConfiguration();
        assertThat(waits.deploymentReadyOption().waitTimeInMinutes()).isZero();
        assertThat(waits.terminateBlueInstancesOnDeploymentSuccess().terminationWaitTimeInMinutes())
                .isZero();
        String json = """
{"version":0,"Resources":[{"TargetService":{"Type":"AWS::ECS::Service","Properties":{
"TaskDefinition":"arn:aws:ecs:us-east-1:123456789012:task-definition/web:2",
"LoadBalancerInfo":{"ContainerName":"main","ContainerPort":80}}}}]}""";
        String hash = HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(json.getBytes(StandardCharsets.UTF_8)));
        String id = deploy.createDeployment(r -> r.applicationName("shop")
                        .deploymentGroupName("live")
                        .description("Fix the cart")
                        .deploymentConfigName("CodeDeployDefault.ECSAllAtOnce")
                        .revision(v -> v.revisionType("AppSpecContent")
                                .appSpecContent(a -> a.content(json).sha256(hash))))
                .deploymentId();
        watch(15);
        assertThat(info(id).status()).isEqualTo(DeploymentStatus.SUCCEEDED);
        assertThat(info(id).description()).isEqualTo("Fix the cart");
        assertThat(service().taskDefinition()).endsWith("web:2");
    }

    @Test
    void theTaggingApiFollowsARenamedApplication() {
        deploy.tagResource(r -> r.resourceArn(ARN + "deploymentgroup:shop/live").tags(t -> t.key("team")));
        deploy.updateApplication(r -> r.applicationName("shop").newApplicationName("store"));
        var tagging = new TestNode(fixture.log.state()).client(ResourceGroupsTaggingApiClient.builder());
        assertThat(tagging.getResources(r -> r.resourceTypeFilters("codedeploy:deploymentgroup"))
                        .resourceTagMappingList())
                .extracting(each -> each.resourceARN())
                .containsExactly(ARN + "deploymentgroup:store/live");
    }

    @Test
    void invalidResourcesAreRejected() {
        assertRejected("InvalidArn", "ARN", () -> deploy.listTagsForResource(r -> r.resourceArn("shop")));
        assertRejected("InvalidInput", "autoScalingGroups", () -> updateGroup(r -> r.autoScalingGroups("a")));
        assertRejected("InvalidComputePlatform", "ECS", () -> deploy.createApplication(r -> r.applicationName("a")));
        assertRejected(
                "ApplicationAlreadyExists",
                "shop",
                () -> deploy.createApplication(r -> r.applicationName("shop").computePlatform("ECS")));
        assertRejected(
                "ApplicationDoesNotExist",
                "CODE_DEPLOY",
                () -> deploy.getApplication(r -> r.applicationName("AppECS-demo-web")));
        assertRejected("DeploymentGroupAlreadyExists", "live", () -> createGroup(_ -> {}));
        assertRejected(
                "ECSServiceMappingLimitExceeded", "demo/web", () -> createGroup(r -> r.deploymentGroupName("other")));
        assertRejected(
                "InvalidECSService",
                "none",
                () -> updateGroup(r -> r.ecsServices(s -> s.clusterName("demo").serviceName("none"))));
        assertRejected("DeploymentConfigDoesNotExist", "x", () -> updateGroup(r -> r.deploymentConfigName("x")));
        assertRejected(
                "InvalidDeploymentStyle",
                "BLUE_GREEN",
                () -> updateGroup(r -> r.deploymentStyle(s -> s.deploymentType("IN_PLACE"))));
        assertRejected(
                "InvalidTargetGroupPair",
                "red",
                () -> updateGroup(r ->
                        r.loadBalancerInfo(l -> l.targetGroupPairInfoList(p -> p.targetGroups(g -> g.name("red"))))));
        assertRejected(
                "InvalidTrafficRoutingConfiguration",
                "1 to 99",
                () -> deploy.createDeploymentConfig(r -> r.deploymentConfigName("c")
                        .computePlatform("ECS")
                        .trafficRoutingConfig(t -> t.type("TimeBasedLinear")
                                .timeBasedLinear(l -> l.linearPercentage(0).linearInterval(1)))));
        assertRejected("InvalidRevision", "container port 81", () -> start(APPSPEC.replace("80", "81")));
        assertRejected(
                "InvalidRevision", "<TASK_DEFINITION>", () -> start(APPSPEC.replace("web:2", "<TASK_DEFINITION>")));
        assertRejected("InvalidRevision", "unknown", () -> start(APPSPEC + "Hooks: [{AfterInstall: unknown}]"));
        assertThat(deploy.listDeployments().deployments()).isEmpty();
    }

    @Test
    @SuppressWarnings("deprecation") // Revisions of the type String.
    void aRegisteredRevisionIsDeployedByItsHash() {
        String content = APPSPEC + "        NetworkConfiguration: {AwsvpcConfiguration: {Subnets: [" + B + "]}}\n";
        deploy.registerApplicationRevision(r ->
                r.applicationName("shop").revision(v -> v.revisionType("String").string(s -> s.content(content))));
        RevisionLocation listed = deploy.listApplicationRevisions(r -> r.applicationName("shop"))
                .revisions()
                .getFirst();
        assertThat(listed.string().content()).isNull();
        assertThat(info(start(listed)).revision()).isEqualTo(listed);
        assertThat(service()
                        .taskSets()
                        .getFirst()
                        .networkConfiguration()
                        .awsvpcConfiguration()
                        .subnets())
                .containsExactly(B);
        assertThat(deploy.getApplicationRevision(r -> r.applicationName("shop").revision(listed))
                        .revision()
                        .string()
                        .content())
                .isEqualTo(content);
    }

    @Test
    void resourcesSurviveRenamesAndSnapshotsAndAreDeletedTogether() throws Exception {
        String id = start(APPSPEC);
        deploy.tagResource(r -> r.resourceArn(ARN + "deploymentgroup:shop/live")
                .tags(t -> t.key("team").value("a"), t -> t.key("old")));
        deploy.untagResource(
                r -> r.resourceArn(ARN + "deploymentgroup:shop/live").tagKeys("old"));
        updateGroup(r -> r.newDeploymentGroupName("main")
                .alarmConfiguration(a -> a.enabled(true).alarms(m -> m.name("errors"))));
        deploy.updateApplication(r -> r.applicationName("shop").newApplicationName("store"));

        var restored = new TestNode(fixture.log.state()).restored().client(CodeDeployClient.builder());
        assertThat(restored.listTagsForResource(r -> r.resourceArn(ARN + "deploymentgroup:store/main"))
                        .tags())
                .extracting(Tag::key)
                .containsExactly("team");
        assertThat(restored.batchGetDeployments(r -> r.deploymentIds(id, "d-NONE"))
                        .deploymentsInfo())
                .containsExactly(info(id));
        assertThat(info(id).applicationName()).isEqualTo("store");
        assertThat(restored.batchGetDeploymentGroups(
                                r -> r.applicationName("store").deploymentGroupNames("main"))
                        .deploymentGroupsInfo()
                        .getFirst()
                        .alarmConfiguration()
                        .alarms())
                .hasSize(1);
        restored.deleteApplication(r -> r.applicationName("store"));
        assertThat(restored.listApplications().applications()).isEmpty();
        assertThat(restored.listDeployments().deployments()).isEmpty();
    }

    @Test
    void aServiceThatHasDisabledServiceConnectCanUseCodeDeploy() {
        ecs.updateCluster(r -> r.cluster("demo").serviceConnectDefaults(d -> d.namespace("shop")));
        Consumer<Consumer<UpdateServiceRequest.Builder>> deployed = change -> {
            update(change);
            pass(2);
            report(TargetRow.Health.INITIAL, true);
            pass(70);
            skip(10);
            pass(5);
        };
        deployed.accept(r -> r.deploymentController(c -> c.type("ECS")));
        deployed.accept(r -> r.serviceConnectConfiguration(c -> c.enabled(true)));
        assertThatThrownBy(() -> update(r -> r.deploymentController(c -> c.type("CODE_DEPLOY"))))
                .hasMessageContaining("Service Connect");
        deployed.accept(r -> r.serviceConnectConfiguration(c -> c.enabled(false)));
        update(r -> r.deploymentController(c -> c.type("CODE_DEPLOY")));
        assertThat(service().deploymentController().typeAsString()).isEqualTo("CODE_DEPLOY");
    }

    @Test
    void theCallerOfADeploymentBecomesTheLauncherOfTheService() {
        var node = new TestNode(fixture.log.state());
        var ann = Iam.of(node, TestNode.ACCOUNT).user("ann", Iam.allow("*", "*"));
        var revision = RevisionLocation.builder()
                .revisionType("AppSpecContent")
                .appSpecContent(a -> a.content(APPSPEC))
                .build();

        node.client(CodeDeployClient.builder(), TestNode.REGION, ann)
                .createDeployment(r ->
                        r.applicationName("shop").deploymentGroupName("live").revision(revision));

        assertThat(node.log.state().get(ServiceLauncher.TABLE).values().map(ServiceLauncher::launchedBy))
                .singleElement()
                .asString()
                .contains("user/ann");
    }
}
