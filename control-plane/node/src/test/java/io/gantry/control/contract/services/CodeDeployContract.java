package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentConfigRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;
import software.amazon.awssdk.services.codedeploy.model.Tag;
import software.amazon.awssdk.services.codedeploy.model.TargetGroupPairInfo;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
final class CodeDeployContract extends ServiceContract<CodeDeployClient> {
    private static final String ROLE = "arn:aws:iam::123456789012:role/deploy";
    private static final String ECS = "arn:aws:ecs:us-east-1:123456789012:";
    private static final String TARGET = "shop:web-group0";
    private static final String APPSPEC =
            "version: 0.0\nResources: [{TargetService: {Type: 'AWS::ECS::Service', Properties: {TaskDefinition: 'web:1'}}}]\n";

    private final ResourceContract<CodeDeployClient> application = tagged("application", this::createApplication)
            .notFound("ApplicationDoesNotExistException")
            .quota("codedeploy.applications", "ApplicationLimitExceededException")
            .delete((c, it) -> c.deleteApplication(r -> r.applicationName(it.name())));
    private final ResourceContract<CodeDeployClient> group = tagged("deploymentgroup", this::createGroup)
            .notFound("DeploymentGroupDoesNotExistException")
            .quota("codedeploy.groups", "DeploymentGroupLimitExceededException")
            .delete((c, it) -> c.deleteDeploymentGroup(
                    r -> r.deploymentGroupName(it.name()).applicationName(application.name())));
    private final ResourceContract<CodeDeployClient> config = tagged("deploymentconfig", this::createConfig)
            .notFound("DeploymentConfigDoesNotExistException")
            .quota("codedeploy.configs", "DeploymentConfigLimitExceededException")
            .delete((c, it) -> c.deleteDeploymentConfig(r -> r.deploymentConfigName(it.name())));
    private String blue;
    private String listener;

    CodeDeployContract() {
        super("codedeploy", CodeDeployClient.class);
        prepare(() -> {
            createCluster();
            createBalancer();
        });
        configure("Delete.*|BatchGet(Applications|DeploymentGroups|Deployments)", Example::succeedsIfMissing);
        applications();
        groupsAndConfigs();
        deployments();
    }

    private void applications() {
        write(c -> c.createApplication(
                        r -> r.applicationName("new").computePlatform("ECS").tags(tags(Tag::builder))))
                .creates(application, arn("application:new"));
        write(c ->
                c.updateApplication(r -> r.applicationName(application.name()).newApplicationName("new")));
        read(c -> c.getApplication(r -> r.applicationName(application.name())));
        read(c -> c.batchGetApplications(r -> r.applicationNames(
                        application.name(), application.get(1).name())))
                .on(application::arn, () -> application.get(1).arn());
        read(c -> c.listApplications(_ -> {})).lists(application);
        write(this::register);
        read(c ->
                c.getApplicationRevision(r -> r.applicationName(withRevision()).revision(revision(""))));
        read(c -> c.batchGetApplicationRevisions(
                r -> r.applicationName(withRevision()).revisions(revision(""))));
        read(c -> c.listApplicationRevisions(r -> r.applicationName(withRevision())));
    }

    private void groupsAndConfigs() {
        write(c -> c.createDeploymentGroup(group("new").tags(tags(Tag::builder)).build()))
                .creates(group, arn("deploymentgroup:app0/new"))
                .needs("iam:PassRole", () -> ROLE);
        write(c -> c.updateDeploymentGroup(r -> r.currentDeploymentGroupName(group.name())
                        .applicationName("app0")
                        .newDeploymentGroupName("new")
                        .serviceRoleArn(ROLE)))
                .needs("iam:PassRole", () -> ROLE);
        read(c -> c.getDeploymentGroup(r -> r.deploymentGroupName(group.name()).applicationName("app0")));
        read(c -> c.batchGetDeploymentGroups(
                r -> r.deploymentGroupNames(group.name()).applicationName("app0")));
        read(c -> c.listDeploymentGroups(r -> r.applicationName(application.name())))
                .lists(group);
        write(c -> c.createDeploymentConfig(config("new"))).creates(config, arn("deploymentconfig:new"));
        read(c -> c.getDeploymentConfig(r -> r.deploymentConfigName(config.name())));
        read(c -> c.listDeploymentConfigs(_ -> {})).lists(config);
    }

    private void deployments() {
        write(c -> c.createDeployment(deployment("")))
                .needs("iam:PassRole", () -> EcsFixtures.EXECUTION_ROLE)
                .needs("ecs:CreateTaskSet", () -> ECS + "task-set/shop/*")
                .needs("ecs:DeleteTaskSet", () -> ECS + "task-set/shop/*")
                .needs("ecs:UpdateServicePrimaryTaskSet", () -> ECS + "service/shop/*")
                .needs("elasticloadbalancing:ModifyListener", () -> listener);
        read(c -> {
            start();
            c.listDeployments(r -> r.deploymentGroupName(group.name()).applicationName("app0"));
        });
        List.of(
                        read(c -> c.getDeployment(r -> r.deploymentId(start()))),
                        read(c -> c.batchGetDeployments(r -> r.deploymentIds(start()))),
                        read(c -> c.listDeploymentTargets(r -> r.deploymentId(start()))),
                        read(c -> c.getDeploymentTarget(
                                r -> r.deploymentId(start()).targetId(TARGET))),
                        read(c -> c.batchGetDeploymentTargets(
                                r -> r.deploymentId(start()).targetIds(TARGET))),
                        write(c -> c.stopDeployment(r -> r.deploymentId(start()))),
                        write(this::endWait),
                        write(this::reportHook))
                .forEach(each -> each.target(group).notFound("DeploymentDoesNotExistException"));
    }

    private ResourceContract<CodeDeployClient> tagged(String type, IntFunction<Instance> create) {
        return resource("codedeploy:" + type, create)
                .tags(
                        (c, it, tags) ->
                                c.tagResource(r -> r.resourceArn(it.arn()).tags(tags(tags, Tag::builder))),
                        (c, it, keys) ->
                                c.untagResource(r -> r.resourceArn(it.arn()).tagKeys(keys)),
                        (c, it) -> c.listTagsForResource(r -> r.resourceArn(it.arn()))
                                .tags());
    }

    private void createCluster() {
        EcsClient ecs = client(EcsClient.class);
        var container =
                EcsFixtures.container().portMappings(p -> p.containerPort(80)).build();
        ecs.createCluster(r -> r.clusterName("shop"));
        ecs.registerTaskDefinition(r ->
                r.family("web").executionRoleArn(EcsFixtures.EXECUTION_ROLE).containerDefinitions(container));
    }

    private void createBalancer() {
        var elb = client(ElasticLoadBalancingV2Client.class);
        List<Subnet> subnets = client(Ec2Client.class).describeSubnets().subnets();
        List<String> ids = subnets.stream().map(Subnet::subnetId).toList();
        String vpc = subnets.getFirst().vpcId();
        String balancer = elb.createLoadBalancer(r -> r.name("web").subnets(ids))
                .loadBalancers()
                .getFirst()
                .loadBalancerArn();
        elb.createTargetGroup(r -> r.name("green").protocol("HTTP").port(80).vpcId(vpc));
        blue = elb.createTargetGroup(
                        r -> r.name("blue").protocol("HTTP").port(80).vpcId(vpc))
                .targetGroups()
                .getFirst()
                .targetGroupArn();
        listener = elb.createListener(r -> r.loadBalancerArn(balancer)
                        .protocol("HTTP")
                        .port(8000)
                        .defaultActions(a -> a.type("forward").targetGroupArn(blue)))
                .listeners()
                .getFirst()
                .listenerArn();
    }

    private Instance createApplication(int n) {
        client().createApplication(r -> r.applicationName("app" + n).computePlatform("ECS"));
        return new Instance("app" + n, arn("application:app" + n));
    }

    /** Also creates the group's service. */
    private CreateDeploymentGroupRequest.Builder group(String name) {
        EcsClient ecs = client(EcsClient.class);
        ecs.createService(r -> r.cluster("shop")
                .serviceName("web-" + name)
                .taskDefinition("web")
                .desiredCount(0)
                .deploymentController(d -> d.type("CODE_DEPLOY"))
                .loadBalancers(b -> b.targetGroupArn(blue).containerName("main").containerPort(80)));
        var pair = TargetGroupPairInfo.builder()
                .targetGroups(g -> g.name("blue"), g -> g.name("green"))
                .prodTrafficRoute(t -> t.listenerArns(listener))
                .build();
        return CreateDeploymentGroupRequest.builder()
                .applicationName(application.name())
                .deploymentGroupName(name)
                .serviceRoleArn(ROLE)
                .ecsServices(s -> s.clusterName("shop").serviceName("web-" + name))
                .loadBalancerInfo(l -> l.targetGroupPairInfoList(pair))
                .blueGreenDeploymentConfiguration(b -> b.deploymentReadyOption(
                        o -> o.actionOnTimeout("STOP_DEPLOYMENT").waitTimeInMinutes(5)));
    }

    private Instance createGroup(int n) {
        client().createDeploymentGroup(group("group" + n).build());
        return new Instance("group" + n, arn("deploymentgroup:app0/group" + n));
    }

    private static CreateDeploymentConfigRequest config(String name) {
        return CreateDeploymentConfigRequest.builder()
                .deploymentConfigName(name)
                .computePlatform("ECS")
                .trafficRoutingConfig(t -> t.type("AllAtOnce"))
                .build();
    }

    private Instance createConfig(int n) {
        client().createDeploymentConfig(config("config" + n));
        return new Instance("config" + n, arn("deploymentconfig:config" + n));
    }

    private static RevisionLocation revision(String hooks) {
        return RevisionLocation.builder()
                .revisionType("AppSpecContent")
                .appSpecContent(a -> a.content(APPSPEC + hooks))
                .build();
    }

    private void register(CodeDeployClient client) {
        client.registerApplicationRevision(
                r -> r.applicationName(application.name()).revision(revision("")));
    }

    /** The name of an application that has a revision. */
    private String withRevision() {
        register(client());
        return application.name();
    }

    private CreateDeploymentRequest deployment(String hooks) {
        return CreateDeploymentRequest.builder()
                .deploymentGroupName(group.name())
                .applicationName("app0")
                .revision(revision(hooks))
                .build();
    }

    private String start() {
        return client().createDeployment(deployment("")).deploymentId();
    }

    private void endWait(CodeDeployClient client) {
        String id = start();
        advance(Duration.ofSeconds(10));
        client.continueDeployment(r -> r.deploymentId(id));
    }

    private void reportHook(CodeDeployClient client) {
        String id = client().createDeployment(deployment("Hooks: [{BeforeInstall: notify}]"))
                .deploymentId();
        client.putLifecycleEventHookExecutionStatus(r -> r.deploymentId(id)
                .lifecycleEventHookExecutionId(id + "-BeforeInstall")
                .status("Succeeded"));
    }
}
