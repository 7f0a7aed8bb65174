package io.gantry.control.contract.services;

import io.gantry.control.contract.ServiceContract;
import java.util.List;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.AttachmentStateChange;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.ClusterSetting;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.ServiceDeployment;
import software.amazon.awssdk.services.ecs.model.Tag;

final class EcsContract extends ServiceContract<EcsClient> {
    private static final List<Tag> TAGS = tags(Tag::builder);

    private final KeyValuePair password = KeyValuePair.builder()
            .name("PASSWORD")
            .value(secret("private-value"))
            .build();
    private final EcsFixtures the = new EcsFixtures(this);

    EcsContract() {
        super("ecs", EcsClient.class);
        clusters();
        accountSettings();
        instances();
        agents();
        definitions();
        tasks();
        services();
        deployments();
        taskSets();
        expressServices();
        daemons();
        deletedResources();
    }

    private String cluster() {
        return the.cluster.name();
    }

    private void clusters() {
        var insights = ClusterSetting.builder()
                .name("containerInsights")
                .value("enabled")
                .build();
        write(c -> c.createCluster(r -> r.clusterName("new").tags(TAGS))).creates(the.cluster, arn("cluster/new"));
        read(c -> c.describeClusters(r -> r.clusters(cluster()))).succeedsIfMissing();
        read(c -> c.listClusters(_ -> {})).lists(the.cluster);
        write(c -> c.updateCluster(r -> r.cluster(cluster()).settings(insights)));
        write(c -> c.updateClusterSettings(r -> r.cluster(cluster()).settings(insights)));
        write(c -> c.putClusterCapacityProviders(
                r -> r.cluster(cluster()).capacityProviders("FARGATE").defaultCapacityProviderStrategy(List.of())));
        write(c -> c.createCapacityProvider(r -> r.name("new").tags(TAGS)))
                .creates(the.provider, arn("capacity-provider/new"));
        write(c -> c.updateCapacityProvider(
                r -> r.name(the.provider.name()).autoScalingGroupProvider(p -> p.managedDraining("DISABLED"))));
        read(c -> c.describeCapacityProviders(_ -> {})).lists(the.provider);
        read(c -> c.describeCapacityProviders(r -> r.capacityProviders(the.provider.name())))
                .succeedsIfMissing();
    }

    private void accountSettings() {
        read(c -> c.listAccountSettings(r -> r.effectiveSettings(true))).otherFilter("name", "containerInsights");
        write(c -> c.putAccountSetting(r -> r.name("containerInsights").value("enabled")));
        write(c -> c.putAccountSettingDefault(r -> r.name("containerInsights").value("enabled")));
        write(c -> {
            client().putAccountSetting(r -> r.name("containerInsights").value("enabled"));
            c.deleteAccountSetting(r -> r.name("containerInsights"));
        });
    }

    private void instances() {
        write(c -> c.registerContainerInstance(r -> r.cluster(cluster())
                        .totalResources(EcsFixtures.CAPACITY)
                        .tags(TAGS)))
                .creates(the.instance, arn("cluster/cluster0"));
        configure("DeregisterContainerInstance", e -> e.on(the.cluster::arn));
        read(c -> c.describeContainerInstances(
                        r -> r.containerInstances(the.instance.name()).cluster(cluster())))
                .succeedsIfMissing();
        read(c -> c.listContainerInstances(r -> r.cluster(cluster()))).lists(the.instance);
        write(c -> c.updateContainerInstancesState(r -> r.containerInstances(the.instance.name())
                        .cluster(cluster())
                        .status("DRAINING")))
                .succeedsIfMissing();
        write(c -> c.updateContainerAgent(
                        r -> r.containerInstance(the.instance.name()).cluster(cluster())))
                .failsWith(400, "NoUpdateAvailableException")
                .notFound(EcsFixtures.CLIENT);
        write(c -> c.putAttributes(r -> r.attributes(rack().value("2").build()).cluster(cluster())))
                .notFound("TargetNotFoundException");
        write(c -> c.deleteAttributes(r -> r.attributes(rack().build()).cluster(cluster())))
                .notFound("TargetNotFoundException");
        read(c -> c.listAttributes(r -> r.cluster(cluster()).targetType("container-instance")))
                .lists(the.instance);
    }

    private Attribute.Builder rack() {
        return Attribute.builder().name("rack").targetId(the.instance.arn());
    }

    private void agents() {
        var attached = AttachmentStateChange.builder()
                .attachmentArn("a")
                .status("ATTACHED")
                .build();
        read(c -> c.discoverPollEndpoint(_ -> {}));
        write(c -> c.submitTaskStateChange(
                r -> r.cluster(cluster()).task(the.task.arn()).status("RUNNING")));
        write(c -> c.submitContainerStateChange(r ->
                r.cluster(cluster()).task(the.task.arn()).containerName("main").status("RUNNING")));
        write(c -> c.submitAttachmentStateChanges(r -> r.cluster(cluster()).attachments(attached)));
        exempt("auth.read-only", "DiscoverPollEndpoint", "ReadOnlyAccess does not have it.");
        // Naming another cluster must not avoid the permission on that of the task.
        write(c -> c.submitTaskStateChange(r -> r.cluster(the.cluster.get(1).name())
                        .task(the.task.arn())
                        .status("STOPPED")))
                .on(the.cluster::arn);
        configure("Submit.*", e -> e.report().succeedsIfMissing());
    }

    private void definitions() {
        exempt(
                "token.secret",
                "Register.*TaskDefinition|UpdateExpressGatewayService",
                "ECS stores and shows a container's environment; only CloudTrail hides it.");
        write(c -> c.registerTaskDefinition(r -> r.family("new")
                        .containerDefinitions(
                                EcsFixtures.container().environment(password).build())
                        .executionRoleArn(EcsFixtures.EXECUTION_ROLE)
                        .tags(TAGS)))
                .creates(the.definition, arn("task-definition/new:*"))
                .needs("iam:PassRole", () -> EcsFixtures.EXECUTION_ROLE);
        configure("DeregisterTaskDefinition", e -> e.on("*").succeedsIfMissing());
        write(c -> {
                    client().deregisterTaskDefinition(r -> r.taskDefinition(the.definition.name()));
                    c.deleteTaskDefinitions(r -> r.taskDefinitions(the.definition.name()));
                })
                .succeedsIfMissing();
        exempt(
                "tags.condition",
                "DeleteTaskDefinitions",
                "Only an inactive definition can be deleted, and it cannot be tagged.");
        read(c -> c.describeTaskDefinition(r -> r.taskDefinition(the.definition.name())))
                .on("*")
                .succeedsIfMissing();
        read(c -> c.listTaskDefinitions(_ -> {})).lists(the.definition);
        read(c -> {
            the.definition.get(0);
            the.definition.get(1);
            c.listTaskDefinitionFamilies(_ -> {});
        });
        write(c -> c.registerDaemonTaskDefinition(r -> r.family("new")
                        .containerDefinitions(EcsFixtures.daemonContainer()
                                .environment(password)
                                .build())
                        .tags(TAGS)))
                .creates(the.daemonDefinition, arn("daemon-task-definition/new:*"));
        read(c -> c.describeDaemonTaskDefinition(r -> r.daemonTaskDefinition(the.daemonDefinition.name())));
        read(c -> c.listDaemonTaskDefinitions(_ -> {})).lists(the.daemonDefinition);
    }

    private void tasks() {
        String tasks = arn("task/cluster0/*");
        write(c -> {
                    the.instance.get(0);
                    c.runTask(r -> r.taskDefinition(the.definition.name())
                            .cluster(cluster())
                            .tags(TAGS));
                })
                .needs("ecs:TagResource", () -> tasks);
        write(c -> c.startTask(r -> r.taskDefinition(the.definition.name())
                        .cluster(cluster())
                        .containerInstances(the.instance.name())
                        .tags(TAGS)))
                .needs("ecs:TagResource", () -> tasks);
        read(c -> c.describeTasks(r -> r.tasks(the.task.name()).cluster(cluster())))
                .succeedsIfMissing();
        read(c -> c.listTasks(r -> r.cluster(cluster()))).lists(the.task).on(arn("container-instance/cluster0/*"));
        read(c -> c.getTaskProtection(r -> r.cluster(cluster()).tasks(the.serviceTask())))
                .on(tasks);
        write(c -> c.updateTaskProtection(
                        r -> r.cluster(cluster()).tasks(the.serviceTask()).protectionEnabled(true)))
                .on(tasks);
        write(c -> c.executeCommand(r ->
                        r.cluster(cluster()).task(the.execTask()).command("sh").interactive(true)))
                .on(tasks)
                .sensitive("session.tokenValue");
        exempt("retry.invocation", "ExecuteCommand", "Each call starts a new session.");
        exempt("quota", "ecs:task", "Capacity limits the running tasks, not a quota.");
    }

    private void services() {
        write(c -> c.createService(
                        the.service("new").clientToken("token").tags(TAGS).build()))
                .creates(the.service, arn("service/cluster0/new"));
        write(c -> c.updateService(r -> r.service(the.service.name())
                .cluster(cluster())
                .taskDefinition(the.definition.get(1).name())));
        read(c -> c.describeServices(r -> r.services(the.service.name()).cluster(cluster())))
                .succeedsIfMissing();
        read(c -> c.listServices(r -> r.cluster(cluster()))).lists(the.service).on("*");
        read(c -> c.listServicesByNamespace(r -> r.namespace(the.namespace())));
    }

    private void deployments() {
        read(c -> {
            the.pausedDeployment();
            c.listServiceDeployments(r -> r.service(the.service.name()).cluster(cluster()));
        });
        read(c -> c.describeServiceDeployments(r -> r.serviceDeploymentArns(the.pausedDeployment())));
        read(c -> c.describeServiceRevisions(r ->
                        r.serviceRevisionArns(paused().targetServiceRevision().arn())))
                .on(the.service::arn, () -> arn("service-revision/cluster0/service0/*"));
        write(c -> c.stopServiceDeployment(
                r -> r.serviceDeploymentArn(the.pausedDeployment()).stopType("ROLLBACK")));
        write(c -> {
            ServiceDeployment paused = paused();
            c.continueServiceDeployment(r -> r.serviceDeploymentArn(paused.serviceDeploymentArn())
                    .hookId(paused.lifecycleHookDetails().getFirst().hookId())
                    .action("CONTINUE"));
        });
        configure(
                "(Describe|Stop|Continue)ServiceDeployments?",
                e -> e.on(the.service::arn, () -> arn("service-deployment/cluster0/service0/*")));
    }

    private ServiceDeployment paused() {
        return client().describeServiceDeployments(r -> r.serviceDeploymentArns(the.pausedDeployment()))
                .serviceDeployments()
                .getFirst();
    }

    private void taskSets() {
        write(c -> c.createTaskSet(the.taskSet().clientToken("token").tags(TAGS).build()))
                .creates(the.taskSet, arn("task-set/cluster0/external/*"));
        write(c -> c.updateTaskSet(r -> r.taskSet(the.taskSet.arn())
                .service("external")
                .cluster(cluster())
                .scale(s -> s.value(50.0).unit("PERCENT"))));
        write(c -> c.updateServicePrimaryTaskSet(r ->
                        r.primaryTaskSet(the.taskSet.arn()).service("external").cluster(cluster())))
                .on(arn("service/cluster0/external"));
        read(c -> c.describeTaskSets(
                        r -> r.taskSets(the.taskSet.arn()).service("external").cluster(cluster())))
                .succeedsIfMissing();
    }

    private void expressServices() {
        String express = arn("service/cluster0/express");
        write(c -> c.createExpressGatewayService(the.express().tags(TAGS).build()))
                .creates(the.service, express)
                .needs("iam:PassRole", () -> EcsFixtures.EXECUTION_ROLE)
                .needs("iam:PassRole", () -> EcsFixtures.INFRASTRUCTURE_ROLE);
        read(c -> c.describeExpressGatewayService(r -> r.serviceArn(the.createExpress())))
                .on(express);
        write(c -> c.updateExpressGatewayService(r -> r.serviceArn(the.createExpress())
                        .primaryContainer(p -> p.image("other").environment(password))))
                .on(express)
                .needs("iam:PassRole", () -> EcsFixtures.EXECUTION_ROLE);
        write(c -> c.deleteExpressGatewayService(r -> r.serviceArn(the.createExpress())))
                .on(express);
    }

    private void daemons() {
        write(c -> c.createDaemon(
                        the.daemon("new").clientToken("token").tags(TAGS).build()))
                .creates(the.daemon, arn("daemon/cluster0/new"));
        write(c -> c.updateDaemon(r -> r.daemonArn(the.daemon.arn())
                .daemonTaskDefinitionArn(the.daemonDefinition.get(1).arn())
                .capacityProviderArns("FARGATE")));
        read(c -> c.describeDaemon(r -> r.daemonArn(the.daemon.arn())));
        read(c -> c.listDaemons(r -> r.clusterArn(the.cluster.arn())))
                .lists(the.daemon)
                .on("*");
        read(c -> {
            the.daemonDeployment();
            c.listDaemonDeployments(r -> r.daemonArn(the.daemon.arn()));
        });
        read(c -> c.describeDaemonDeployments(r -> r.daemonDeploymentArns(the.daemonDeployment())))
                .on(the.daemon::arn, () -> arn("daemon-deployment/cluster0/daemon0/*"));
        read(c -> c.describeDaemonRevisions(r -> r.daemonRevisionArns(daemonRevision())))
                .on(the.daemon::arn, () -> arn("daemon-revision/cluster0/daemon0/*"));
    }

    private String daemonRevision() {
        return client().describeDaemonDeployments(r -> r.daemonDeploymentArns(the.daemonDeployment()))
                .daemonDeployments()
                .getFirst()
                .targetDaemonRevision()
                .arn();
    }

    /** ECS keeps most deleted resources for a while, with the status INACTIVE or STOPPED. */
    private void deletedResources() {
        exempt(
                "retry.invocation",
                "DeleteAttributes|DeleteDaemon",
                "They have no client token, so a repeated reply describes only what is left.");
        configure("(Tag|Untag|ListTagsFor)Resource", e -> e.notFound(EcsFixtures.INVALID));
        configure("(Tag|Untag)Resource@ecs:(task-set|daemon)", e -> e.notFound("ResourceNotFoundException"));
        configure(
                "StopTask|List.*Deployments|DescribeDaemonTaskDefinition|ListTagsForResource@ecs:task",
                e -> e.succeedsIfMissing());
        exempt(
                "deleted.target",
                "ListTagsForResource@ecs:(capacity-provider|container-instance|service|.*task-definition)",
                "An inactive resource can still be read.");
    }
}
