package io.gantry.control.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.services.elb.ElbFixture;
import io.gantry.control.services.sns.Subscriber;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.applicationautoscaling.ApplicationAutoScalingClient;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.codedeploy.model.TargetGroupPairInfo;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.iam.IamClient;
import tools.jackson.databind.json.JsonMapper;

/** Deployments have the rights of their roles or, without a role, of their caller. */
@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
final class DeploymentRolesTest {
    private static final String ROLE = "arn:aws:iam::123456789012:role/deploy";
    private static final String FUNCTION = "arn:aws:lambda:us-east-1:123456789012:function:notify";
    private static final String INVOKE = "lambda:InvokeFunction";
    private static final String MODIFY = "elasticloadbalancing:ModifyListener";

    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;
    private final IamClient iam = node.client(IamClient.builder());
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final CodeDeployClient deploy = node.client(CodeDeployClient.builder());
    private final String blue = fixture.group("blue");
    private final String green = fixture.group("green");
    private final String listener = fixture.elb
            .createListener(r -> r.loadBalancerArn(fixture.balancer("web", "application"))
                    .protocol("HTTP")
                    .port(8000)
                    .defaultActions(ElbFixture.forward(blue)))
            .listeners()
            .getFirst()
            .listenerArn();
    private final LoadBalancer target = LoadBalancer.builder()
            .targetGroupArn(blue)
            .containerName("main")
            .containerPort(80)
            .build();

    DeploymentRolesTest() {
        ecs.createCluster(r -> r.clusterName("default"));
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("awsvpc")
                .taskRoleArn("app")
                .containerDefinitions(
                        c -> c.name("main").image("web").memory(8).portMappings(p -> p.containerPort(80))));
    }

    private CreateServiceRequest.Builder service() {
        return CreateServiceRequest.builder()
                .serviceName("web")
                .taskDefinition("web")
                .desiredCount(0)
                .networkConfiguration(n -> n.awsvpcConfiguration(v -> v.subnets(fixture.subnets)));
    }

    private void createRole(String service, String managedPolicy) {
        String trust =
                "{'Statement':{'Effect':'Allow','Action':'sts:AssumeRole','Principal':{'Service':'%s.amazonaws.com'}}}"
                        .formatted(service)
                        .replace('\'', '"');
        iam.createRole(r -> r.roleName("deploy").assumeRolePolicyDocument(trust));
        iam.attachRolePolicy(r -> r.roleName("deploy").policyArn("arn:aws:iam::aws:policy/" + managedPolicy));
    }

    private void denyRole(String action) {
        iam.putRolePolicy(r -> r.roleName("deploy").policyName("p").policyDocument(TestUsers.allExcept(action, "*")));
    }

    private EcsClient ecsWithout(String action, String resource) {
        return node.client(EcsClient.builder(), TestNode.REGION, TestUsers.denied(node, action, resource));
    }

    private CodeDeployClient deployWithout(String action) {
        return node.client(CodeDeployClient.builder(), TestNode.REGION, TestUsers.denied(node, action, "*"));
    }

    private static void assertDenied(String principal, String action, Runnable call) {
        assertThatThrownBy(call::run).hasMessageContainingAll(principal, "not authorized to perform: " + action);
    }

    private void pass() {
        node.time.advance(Duration.ofSeconds(10));
    }

    @Test
    void aTrafficShiftNeedsTheListener() {
        var request = service()
                .deploymentConfiguration(d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(0))
                .loadBalancers(target.copy(b -> b.advancedConfiguration(a -> a.alternateTargetGroupArn(green)
                        .productionListenerRule(listener)
                        .roleArn(ROLE))))
                .build();
        EcsClient user = ecsWithout(MODIFY, listener);
        assertDenied("user/", MODIFY, () -> user.createService(request));
        createRole("ecs", "AmazonECSInfrastructureRolePolicyForLoadBalancers");
        user.createService(request);

        denyRole(MODIFY);
        assertDenied(
                "role/deploy",
                MODIFY,
                () -> ecs.updateService(r -> r.service("web").forceNewDeployment(true)));
        assertDenied(
                "role/deploy",
                MODIFY,
                () -> ecs.updateService(r -> r.service("web").serviceRegistries(List.of())));
        assertThat(user.updateService(r -> r.service("web").desiredCount(1))
                        .service()
                        .desiredCount())
                .isOne();
    }

    private static void deployWithHook(EcsClient client, String function) {
        client.updateService(r -> r.service("web")
                .forceNewDeployment(true)
                .deploymentConfiguration(d -> d.strategy("BLUE_GREEN")
                        .bakeTimeInMinutes(0)
                        .lifecycleHooks(h ->
                                h.hookTargetArn(function).roleArn(ROLE).lifecycleStagesWithStrings("POST_SCALE_UP"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {FUNCTION, "https://hooks.test/notify"})
    void aHookFailsUnderADeletedRole(String hook) {
        ecs.createService(service().build());
        createRole("ecs", "AdministratorAccess");
        iam.detachRolePolicy(r -> r.roleName("deploy").policyArn("arn:aws:iam::aws:policy/AdministratorAccess"));
        iam.deleteRole(r -> r.roleName("deploy"));
        assertThatThrownBy(() -> deployWithHook(ecs, hook)).hasMessageContaining(ROLE + ", which was deleted");
    }

    @Test
    void aRoleWithoutItsPolicyGivesTheErrorThatTerraformRetries() {
        ecs.createService(service().build());
        createRole("ecs", "ReadOnlyAccess");
        assertThatThrownBy(() -> deployWithHook(ecs, FUNCTION))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining("verify that the ECS service role being passed has the proper permissions");
    }

    @Test
    void aHookNeedsItsFunctionUnderAnyArnAndARoleThatTrustsEcs() {
        ecs.createService(service().build());
        EcsClient user = ecsWithout(INVOKE, FUNCTION);
        assertDenied("user/", INVOKE, () -> deployWithHook(user, FUNCTION));
        assertDenied(
                "user/", INVOKE, () -> deployWithHook(user, "arn:aws:lambda:eu-west-1:111122223333:function:notify"));
        assertThat(node.logic.ecs().settings().hooks().address("arn:aws:lambda:function:notify:function:other"))
                .isNull();
        createRole("events", "AdministratorAccess");
        assertThatThrownBy(() -> deployWithHook(ecs, FUNCTION))
                .hasMessageContaining("does not allow ecs.amazonaws.com");
    }

    /** This node's hooks never answer, so a deployment that calls one stays in progress. */
    @ParameterizedTest
    @CsvSource({"lambda:InvokeFunction, ROLLBACK", "s3:GetObject, IN_PROGRESS"})
    void aHookIsAuthorizedAgainWhenItIsCalled(String revoked, String status) {
        ecs.createService(service().build());
        pass();
        createRole("ecs", "AdministratorAccess");
        deployWithHook(ecs, FUNCTION);
        denyRole(revoked);
        pass();
        assertThat(ecs.listServiceDeployments(r -> r.service("web"))
                        .serviceDeployments()
                        .getFirst()
                        .statusAsString())
                .startsWith(status);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "elasticloadbalancing:CreateLoadBalancer",
                "ec2:CreateSecurityGroup",
                "application-autoscaling:RegisterScalableTarget"
            })
    void anExpressServiceNeedsItsInfrastructure(String action) {
        fixture.connectWorker(
                ecs,
                Map.of(VpcNetwork.TUNNEL_ATTRIBUTE, "192.0.2.1:8703", BalancerNode.RANGE_ATTRIBUTE, "192.0.2.224/28"));
        pass();
        var request = CreateExpressGatewayServiceRequest.builder()
                .serviceName("shop")
                .executionRoleArn("execution")
                .infrastructureRoleArn(ROLE)
                .primaryContainer(c -> c.image("web"))
                .scalingTarget(t -> t.maxTaskCount(2))
                .build();
        EcsClient user = ecsWithout(action, "*");
        assertDenied("user/", action, () -> user.createExpressGatewayService(request));
        createRole("ecs", "service-role/AmazonECSInfrastructureRoleforExpressGatewayServices");
        String arn = user.createExpressGatewayService(request).service().serviceArn();

        denyRole(action);
        assertDenied(
                "role/deploy",
                action,
                () -> ecs.updateExpressGatewayService(
                        r -> r.serviceArn(arn).healthCheckPath("/up").scalingTarget(t -> t.maxTaskCount(3))));
    }

    @Test
    void aRoleUnderAnotherPathIsNotAssumed() {
        createGroup();
        deploy.updateDeploymentGroup(r -> r.applicationName("shop")
                .currentDeploymentGroupName("live")
                .serviceRoleArn(ROLE.replace("role/", "role/team/")));
        createRole("codedeploy", "AWSCodeDeployRoleForECS");
        assertDenied("user/", MODIFY, () -> start(deployWithout(MODIFY)));
    }

    private void createGroup() {
        ecs.createService(service()
                .deploymentController(c -> c.type("CODE_DEPLOY"))
                .loadBalancers(target)
                .build());
        deploy.createApplication(r -> r.applicationName("shop").computePlatform("ECS"));
        var pair = TargetGroupPairInfo.builder()
                .targetGroups(g -> g.name("blue"), g -> g.name("green"))
                .prodTrafficRoute(t -> t.listenerArns(listener))
                .build();
        deploy.createDeploymentGroup(r -> r.applicationName("shop")
                .deploymentGroupName("live")
                .serviceRoleArn(ROLE)
                .ecsServices(s -> s.clusterName("default").serviceName("web"))
                .loadBalancerInfo(l -> l.targetGroupPairInfoList(pair)));
    }

    private static String start(CodeDeployClient client) {
        return start(client, "shop", "live", "Hooks: [{AfterInstall: notify}]");
    }

    private static String start(CodeDeployClient client, String application, String group, String hooks) {
        String spec =
                "version: 0.0\nResources: [{TargetService: {Type: 'AWS::ECS::Service', Properties: {TaskDefinition: 'web:1'}}}]\n"
                        + hooks;
        return client.createDeployment(r -> r.applicationName(application)
                        .deploymentGroupName(group)
                        .revision(v -> v.revisionType("AppSpecContent").appSpecContent(a -> a.content(spec))))
                .deploymentId();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ecs:CreateTaskSet", "iam:PassRole", MODIFY, INVOKE})
    void codeDeployActsAsItsServiceRole(String action) {
        createGroup();
        CodeDeployClient user = deployWithout(action);
        assertDenied("user/", action, () -> start(user));
        createRole("codedeploy", "AWSCodeDeployRoleForECS");
        assertThat(start(user)).startsWith("d-");
        denyRole(action);
        assertDenied("role/deploy", action, () -> start(deploy));
    }

    @ParameterizedTest
    @CsvSource({"lambda:InvokeFunction, Failed", "s3:GetObject, InProgress"})
    void anAppSpecHookIsAuthorizedAgainWhenItIsCalled(String revoked, String status) {
        createGroup();
        createRole("codedeploy", "AWSCodeDeployRoleForECS");
        String id = start(deploy);
        denyRole(revoked);
        pass();
        assertThat(deploy.getDeployment(r -> r.deploymentId(id))
                        .deploymentInfo()
                        .statusAsString())
                .isEqualTo(status);
    }

    private void trigger(String topic) {
        deploy.updateDeploymentGroup(r -> r.applicationName("shop")
                .currentDeploymentGroupName("live")
                .triggerConfigurations(t -> t.triggerName("ops")
                        .triggerTargetArn(topic)
                        .triggerEventsWithStrings("DeploymentStart", "DeploymentFailure")));
    }

    @Test
    void aTriggerPublishesItsEventsOnceAsTheServiceRole() {
        var subscriber = new Subscriber(node);
        createGroup();
        createRole("codedeploy", "AWSCodeDeployRoleForECS");
        assertThatThrownBy(() -> trigger(subscriber.topic + 'x')).hasMessageContaining("does not exist");
        trigger(subscriber.topic);

        String failed = start(deploy);
        denyRole(INVOKE);
        pass();
        denyRole("sns:Publish");
        start(deploy, "shop", "live", "");
        pass();

        assertThat(subscriber.messages())
                .map(text -> JsonMapper.shared().readTree(text))
                .map(each -> each.path("deploymentId").asString()
                        + ' '
                        + each.path("status").asString())
                .containsExactlyInAnyOrder(failed + " CREATED", failed + " FAILED");
    }

    @Test
    void anImplicitGroupUpdatesTheServiceAsTheCaller() {
        ecs.createService(service().build());
        assertDenied(
                "user/",
                "ecs:UpdateService",
                () -> start(deployWithout("ecs:UpdateService"), "AppECS-default-web", "DgpECS-default-web", ""));
        assertThat(start(deployWithout("ecs:CreateTaskSet"), "AppECS-default-web", "DgpECS-default-web", ""))
                .startsWith("d-");
    }

    @Test
    void scalingRespectsADenyOnTheTagsOfTheService() {
        ecs.createService(service().tags(t -> t.key("team").value("b")).build());
        var user = node.client(
                ApplicationAutoScalingClient.builder(), TestNode.REGION, TestUsers.denied(node, "s3:*", "*"));
        String policy =
                "{'Statement':{'Effect':'Deny','Action':'ecs:*','Resource':'*','Condition':{'StringEquals':{'aws:ResourceTag/team':'b'}}}}"
                        .replace('\'', '"');
        iam.putUserPolicy(r -> r.userName("user0").policyName("team").policyDocument(policy));
        assertDenied(
                "user/",
                "ecs:UpdateService",
                () -> user.registerScalableTarget(r -> r.serviceNamespace("ecs")
                        .scalableDimension("ecs:service:DesiredCount")
                        .resourceId("service/default/web")
                        .minCapacity(0)
                        .maxCapacity(0)));
    }
}
