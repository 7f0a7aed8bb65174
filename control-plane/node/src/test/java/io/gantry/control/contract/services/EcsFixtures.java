package io.gantry.control.contract.services;

import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerStateChange;
import software.amazon.awssdk.services.ecs.model.CreateDaemonRequest;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.DaemonContainerDefinition;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.ecs.model.Tag;

/** The resources of {@link EcsContract}. All that belong to a cluster are in the first one. */
final class EcsFixtures {
    static final String INVALID = "InvalidParameterException";
    static final String CLIENT = "ClientException";
    static final String INFRASTRUCTURE_ROLE = "arn:aws:iam::123456789012:role/infrastructure";
    static final String EXECUTION_ROLE = "arn:aws:iam::123456789012:role/execution";
    static final List<Resource> CAPACITY = List.of(
            Resource.builder().name("CPU").type("INTEGER").integerValue(4096).build(),
            Resource.builder().name("MEMORY").type("INTEGER").integerValue(4096).build());

    final ResourceContract<EcsClient> cluster;
    final ResourceContract<EcsClient> provider;
    final ResourceContract<EcsClient> instance;
    final ResourceContract<EcsClient> definition;
    final ResourceContract<EcsClient> task;
    final ResourceContract<EcsClient> service;
    final ResourceContract<EcsClient> taskSet;
    final ResourceContract<EcsClient> daemonDefinition;
    final ResourceContract<EcsClient> daemon;
    private final ServiceContract<EcsClient> contract;

    EcsFixtures(ServiceContract<EcsClient> contract) {
        this.contract = contract;
        cluster = tagged("cluster", this::createCluster)
                .notFound("ClusterNotFoundException")
                .quota("clusters", CLIENT)
                .delete((c, it) -> c.deleteCluster(r -> r.cluster(it.name())));
        provider = tagged("capacity-provider", this::createProvider)
                .notFound(CLIENT)
                .quota("capacityProviders", "LimitExceededException")
                .delete((c, it) -> c.deleteCapacityProvider(r -> r.capacityProvider(it.name())));
        instance = tagged("container-instance", _ -> registerInstance())
                .notFound(INVALID)
                .quota("workers", CLIENT)
                .delete((c, it) -> c.deregisterContainerInstance(
                        r -> r.containerInstance(it.name()).cluster(cluster.name())));
        definition = tagged("task-definition", this::registerDefinition)
                .notFound(CLIENT)
                .quota("taskDefinitions", "LimitExceededException")
                .delete((c, it) -> c.deregisterTaskDefinition(r -> r.taskDefinition(it.name())));
        task = tagged("task", _ -> runTask()).notFound(INVALID).delete(this::stopTask);
        service = tagged(
                        "service",
                        n -> ecs().createService(service("service" + n).build())
                                .service()
                                .serviceArn())
                .notFound("ServiceNotActiveException")
                .quota("services", CLIENT)
                .deletionTakes(Duration.ofSeconds(1))
                .delete((c, it) -> c.deleteService(
                        r -> r.service(it.name()).cluster(cluster.name()).force(true)));
        taskSet = tagged("task-set", _ -> createTaskSet())
                .notFound("TaskSetNotFoundException")
                .quota(5, INVALID)
                .deletionTakes(Duration.ofSeconds(1))
                .delete((c, it) -> c.deleteTaskSet(
                        r -> r.taskSet(it.arn()).service("external").cluster(cluster.name())));
        daemonDefinition = tagged("daemon-task-definition", this::registerDaemonDefinition)
                .notFound(CLIENT)
                .quota("daemonTaskDefinitions", "LimitExceededException")
                .delete((c, it) -> c.deleteDaemonTaskDefinition(r -> r.daemonTaskDefinition(it.name())));
        daemon = tagged(
                        "daemon",
                        n -> ecs().createDaemon(daemon("daemon" + n).build()).daemonArn())
                .notFound("DaemonNotFoundException")
                .quota("managedDaemons", CLIENT)
                .deletionTakes(Duration.ofSeconds(1))
                .delete((c, it) -> c.deleteDaemon(r -> r.daemonArn(it.arn())));
    }

    private EcsClient ecs() {
        return contract.client();
    }

    private static Instance named(String arn) {
        return new Instance(arn.substring(arn.lastIndexOf('/') + 1), arn);
    }

    private ResourceContract<EcsClient> tagged(String type, IntFunction<String> create) {
        return contract.resource("ecs:" + type, n -> named(create.apply(n)))
                .tags(
                        (c, it, tags) -> c.tagResource(
                                r -> r.resourceArn(it.arn()).tags(ServiceContract.tags(tags, Tag::builder))),
                        (c, it, keys) ->
                                c.untagResource(r -> r.resourceArn(it.arn()).tagKeys(keys)),
                        (c, it) -> c.listTagsForResource(r -> r.resourceArn(it.arn()))
                                .tags());
    }

    private String createCluster(int n) {
        return ecs().createCluster(r -> r.clusterName("cluster" + n).capacityProviders("FARGATE"))
                .cluster()
                .clusterArn();
    }

    private String createProvider(int n) {
        String group = "arn:aws:autoscaling:us-east-1:999999999999:autoScalingGroup:1:autoScalingGroupName/g" + n;
        return ecs().createCapacityProvider(
                        r -> r.name("provider" + n).autoScalingGroupProvider(p -> p.autoScalingGroupArn(group)))
                .capacityProvider()
                .capacityProviderArn();
    }

    private String registerInstance() {
        // Reports of agents are batched on a loop.
        contract.node().settlesBeforeWaiting = true;
        String arn = ecs().registerContainerInstance(r -> r.cluster(cluster.name())
                        .totalResources(CAPACITY)
                        .attributes(
                                Attribute.builder().name("rack").value("1").build(),
                                Attribute.builder()
                                        .name(GantryStreamMessage.CAPABILITY)
                                        .build(),
                                Attribute.builder()
                                        .name(GantryStreamMessage.TTY_CAPABILITY)
                                        .build()))
                .containerInstance()
                .containerInstanceArn();
        contract.node()
                .submit(new ConnectWorker(
                        WorkerId.parse(named(arn).name()), "n1", new AgentVersion("1.2.3", "abc", "27.0")));
        return arn;
    }

    static ContainerDefinition.Builder container() {
        return ContainerDefinition.builder().name("main").image("busybox").memory(16);
    }

    static DaemonContainerDefinition.Builder daemonContainer() {
        return DaemonContainerDefinition.builder().name("main").image("busybox").memory(16);
    }

    private String registerDefinition(int n) {
        return ecs().registerTaskDefinition(r ->
                        r.family("family" + n).containerDefinitions(container().build()))
                .taskDefinition()
                .taskDefinitionArn();
    }

    private String registerDaemonDefinition(int n) {
        return ecs().registerDaemonTaskDefinition(r -> r.family("agent" + n)
                        .containerDefinitions(daemonContainer().build()))
                .daemonTaskDefinitionArn();
    }

    private String runTask() {
        instance.get(0);
        return ecs().runTask(r -> r.cluster(cluster.name()).taskDefinition(definition.name()))
                .tasks()
                .getFirst()
                .taskArn();
    }

    private void stopTask(EcsClient client, Instance it) {
        client.stopTask(r -> r.task(it.name()).cluster(cluster.name()));
        ecs().submitTaskStateChange(
                        r -> r.cluster(cluster.name()).task(it.arn()).status("STOPPED"));
    }

    CreateServiceRequest.Builder service(String name) {
        return CreateServiceRequest.builder()
                .cluster(cluster.name())
                .serviceName(name)
                .taskDefinition(definition.name())
                .desiredCount(0);
    }

    CreateTaskSetRequest.Builder taskSet() {
        if (ecs().listServices(r -> r.cluster(cluster.name())).serviceArns().stream()
                .noneMatch(arn -> arn.endsWith("/external"))) {
            ecs().createService(r ->
                    r.cluster(cluster.name()).serviceName("external").deploymentController(d -> d.type("EXTERNAL")));
        }
        return CreateTaskSetRequest.builder()
                .cluster(cluster.name())
                .service("external")
                .taskDefinition(definition.name());
    }

    private String createTaskSet() {
        String arn = ecs().createTaskSet(taskSet().build()).taskSet().taskSetArn();
        contract.advance(Duration.ofSeconds(1));
        return arn;
    }

    /** Creates two services that use Service Connect, and returns their namespace. */
    String namespace() {
        String subnet = contract.client(Ec2Client.class)
                .describeSubnets()
                .subnets()
                .getFirst()
                .subnetId();
        ecs().updateCluster(r -> r.cluster(cluster.name()).serviceConnectDefaults(d -> d.namespace("mesh")));
        ecs().registerTaskDefinition(r -> r.family("vpc")
                .networkMode("awsvpc")
                .containerDefinitions(container().build()));
        for (String name : List.of("one", "two")) {
            ecs().createService(service(name)
                    .taskDefinition("vpc")
                    .networkConfiguration(n -> n.awsvpcConfiguration(v -> v.subnets(subnet)))
                    .serviceConnectConfiguration(s -> s.enabled(true))
                    .build());
        }
        return "mesh";
    }

    CreateDaemonRequest.Builder daemon(String name) {
        return CreateDaemonRequest.builder()
                .clusterArn(cluster.arn())
                .daemonName(name)
                .daemonTaskDefinitionArn(daemonDefinition.arn())
                .capacityProviderArns("FARGATE");
    }

    CreateExpressGatewayServiceRequest.Builder express() {
        return CreateExpressGatewayServiceRequest.builder()
                .cluster(cluster.name())
                .serviceName("express")
                .infrastructureRoleArn(INFRASTRUCTURE_ROLE)
                .executionRoleArn(EXECUTION_ROLE)
                .primaryContainer(p -> p.image("busybox"));
    }

    String createExpress() {
        return ecs().createExpressGatewayService(express().build()).service().serviceArn();
    }

    /** The ARN of a running task that accepts ECS Exec. */
    String execTask() {
        instance.get(0);
        String arn = ecs().runTask(r -> r.cluster(cluster.name())
                        .taskDefinition(definition.name())
                        .enableExecuteCommand(true))
                .tasks()
                .getFirst()
                .taskArn();
        var main = ContainerStateChange.builder()
                .containerName("main")
                .status("RUNNING")
                .build();
        ecs().submitTaskStateChange(r ->
                r.cluster(cluster.name()).task(arn).status("RUNNING").containers(main));
        return arn;
    }

    /** The ARN of a running task of the first service. */
    String serviceTask() {
        instance.get(0);
        ecs().updateService(
                        r -> r.service(service.name()).cluster(cluster.name()).desiredCount(1));
        contract.advance(Duration.ofSeconds(1));
        String arn = ecs().listTasks(r -> r.cluster(cluster.name())).taskArns().getFirst();
        ecs().submitTaskStateChange(r -> r.cluster(cluster.name()).task(arn).status("RUNNING"));
        return arn;
    }

    /** The ARN of a second deployment of the first service, which waits for a decision. */
    String pausedDeployment() {
        service.get(0);
        contract.advance(Duration.ofSeconds(1));
        var pause = DeploymentLifecycleHook.builder()
                .targetType("PAUSE")
                .lifecycleStagesWithStrings("POST_SCALE_UP")
                .build();
        ecs().updateService(r -> r.service(service.name())
                .cluster(cluster.name())
                .forceNewDeployment(true)
                .deploymentConfiguration(
                        d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(1).lifecycleHooks(pause)));
        contract.advance(Duration.ofSeconds(1));
        return ecs().listServiceDeployments(r -> r.service(service.name()).cluster(cluster.name()))
                .serviceDeployments()
                .getFirst()
                .serviceDeploymentArn();
    }

    /** The ARN of a second deployment of the first daemon. */
    String daemonDeployment() {
        return ecs().updateDaemon(r -> r.daemonArn(daemon.arn())
                        .daemonTaskDefinitionArn(daemonDefinition.get(1).arn())
                        .capacityProviderArns("FARGATE"))
                .deploymentArn();
    }
}
