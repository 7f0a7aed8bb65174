package io.gantry.control.services.cloudformation.types.ecs;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceResponse;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetResponse;
import software.amazon.awssdk.services.ecs.model.DeleteServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DescribeTaskSetsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskSetsResponse;
import software.amazon.awssdk.services.ecs.model.ScaleUnit;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.TaskSet;
import software.amazon.awssdk.services.ecs.model.UpdateServicePrimaryTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceResponse;
import software.amazon.awssdk.services.ecs.model.UpdateTaskSetRequest;

/** The resource types of ECS for services and their task sets. */
final class EcsServiceTypes {
    private static final String[] GONE = {
        "ClusterNotFoundException", "ServiceNotFoundException", "ServiceNotActiveException", "TaskSetNotFoundException"
    };

    /** What UpdateService takes to undo a property. An absent DesiredCount stays as it is. */
    private static final Map<String, Object> DEFAULTS = Map.ofEntries(
            Map.entry("CapacityProviderStrategy", List.of()),
            Map.entry("DeploymentConfiguration", Map.of()),
            Map.entry("DeploymentController", Map.of("Type", "ECS")),
            Map.entry("EnableECSManagedTags", false),
            Map.entry("EnableExecuteCommand", false),
            Map.entry("HealthCheckGracePeriodSeconds", 0),
            Map.entry("LoadBalancers", List.of()),
            Map.entry("PlacementConstraints", List.of()),
            Map.entry("PlacementStrategy", List.of()),
            Map.entry("PlatformVersion", "LATEST"),
            Map.entry("PropagateTags", "NONE"),
            Map.entry("ServiceConnectConfiguration", Map.of("Enabled", false)),
            Map.entry("ServiceRegistries", List.of()),
            Map.entry("VolumeConfigurations", List.of()));

    private EcsServiceTypes() {}

    static List<ResourceHandler> all() {
        return List.of(service(), taskSet(), primaryTaskSet());
    }

    private static ResourceHandler service() {
        return ResourceHandler.of("AWS::ECS::Service")
                .model(CreateServiceRequest::builder)
                .properties("PlacementStrategies", "ForceNewDeployment")
                .normalize(properties -> properties.renamed("PlacementStrategies", "PlacementStrategy"))
                .tags("Tags")
                .notReplacedBy("DeploymentController")
                .replacedIf("LaunchType", (before, after) -> !launchType(before).equals(launchType(after)))
                .create(EcsServiceTypes::createService)
                .configure(EcsServiceTypes::updateService)
                .stable(EcsDeployments::isSteady)
                .delete(
                        context -> context.call(DeleteServiceRequest.builder()
                                .cluster(EcsDeployments.cluster(context))
                                .service(context.id())
                                .force(true)),
                        GONE)
                .deleted(EcsDeployments::isInactive)
                .build();
    }

    private static String createService(ResourceContext context) {
        var request = CreateServiceRequest.builder()
                .serviceName(context.generatedName(EcsTypes.MAX_NAME_LENGTH))
                .desiredCount(isDaemon(context) ? null : 1);
        Service service = context.call(context.request(request), CreateServiceResponse.class)
                .service();
        context.setAttribute("Name", service.serviceName());
        context.setAttribute("ServiceArn", service.serviceArn());
        EcsDeployments.watch(context, service);
        return service.serviceArn();
    }

    /** UpdateService moves between a launch type and the capacity providers of that type. */
    private static String launchType(Properties service) {
        List<Properties> strategy = service.objects("CapacityProviderStrategy");
        if (strategy.isEmpty()) {
            return service.text("LaunchType", "");
        }
        return strategy.getFirst().text("CapacityProvider", "").matches("FARGATE(_SPOT)?") ? "FARGATE" : "EC2";
    }

    private static boolean isDaemon(ResourceContext context) {
        return "DAEMON".equals(context.properties().text("SchedulingStrategy"));
    }

    /** Sends only what changed, so that the count of Auto Scaling and CodeDeploy's work stay. */
    private static void updateService(ResourceContext context) {
        if (!context.isUpdate()) {
            return;
        }
        EcsTypes.updateTags(context, context.id());
        Properties changes = context.changes(DEFAULTS).without("Tags");
        if (changes.equals(Properties.EMPTY)) {
            EcsDeployments.unwatch(context);
            return;
        }
        var request = changes.without("ForceNewDeployment")
                .into(UpdateServiceRequest.builder())
                .cluster(EcsDeployments.cluster(context))
                .service(context.id());
        if (changes.object("ForceNewDeployment").flag("EnableForceNewDeployment", false)) {
            request.forceNewDeployment(true);
        }
        if (changes.has("DeploymentConfiguration")) {
            request.deploymentConfiguration(deploymentConfiguration(context));
        }
        Service service = context.call(request, UpdateServiceResponse.class).service();
        if (EcsDeployments.hasFailed(service)) {
            // A failed deployment starts no more tasks, and this change did not start another.
            service = context.call(request.forceNewDeployment(true), UpdateServiceResponse.class)
                    .service();
        }
        EcsDeployments.watch(context, service);
    }

    /** UpdateService keeps the members that a request omits, so removed ones are reset. */
    private static DeploymentConfiguration deploymentConfiguration(ResourceContext context) {
        Map<String, Object> defaults = Map.of(
                "MaximumPercent",
                isDaemon(context) ? 100 : 200,
                "MinimumHealthyPercent",
                isDaemon(context) ? 0 : 100,
                "Strategy",
                "ROLLING",
                "BakeTimeInMinutes",
                0,
                "DeploymentCircuitBreaker",
                Map.of("Enable", false, "Rollback", false),
                "Alarms",
                Map.of("AlarmNames", List.of(), "Enable", false, "Rollback", false),
                "LifecycleHooks",
                List.of(),
                "EarlySuccessCriteria",
                Map.of("Enable", false));
        return context.properties()
                .object("DeploymentConfiguration")
                .changesSince(context.previous().object("DeploymentConfiguration"), defaults)
                .into(DeploymentConfiguration.builder())
                .build();
    }

    private static ResourceHandler taskSet() {
        return ResourceHandler.of("AWS::ECS::TaskSet")
                .model(CreateTaskSetRequest::builder)
                .tags("Tags")
                .replacedByAllBut("Scale", "Tags")
                .create(EcsServiceTypes::createTaskSet)
                .configure(EcsServiceTypes::configureTaskSet)
                .stable(context -> context.until(
                        describeTaskSet(context).stream().allMatch(EcsDeployments::isSteady),
                        () -> EcsDeployments.waitReason(
                                context, context.properties().required("Service"))))
                .delete(EcsServiceTypes::deleteTaskSet, GONE)
                .deleted(context ->
                        context.until(!isDeletable(context), () -> "Waiting for the tasks of the task set to stop."))
                .build();
    }

    private static String createTaskSet(ResourceContext context) {
        TaskSet set = context.call(context.request(CreateTaskSetRequest.builder()), CreateTaskSetResponse.class)
                .taskSet();
        context.setAttribute("Id", set.id());
        context.setAttribute("Arn", set.taskSetArn());
        return String.join(
                "|",
                context.properties().required("Cluster"),
                context.properties().required("Service"),
                set.id());
    }

    private static void configureTaskSet(ResourceContext context) {
        if (context.isUpdate() && context.changed("Scale")) {
            var request = UpdateTaskSetRequest.builder()
                    .taskSet(context.attribute("Id"))
                    .scale(scale -> scale.unit(ScaleUnit.PERCENT).value(0.0));
            context.call(context.request(request));
        }
        EcsTypes.updateTags(context, context.attribute("Arn"));
    }

    private static void deleteTaskSet(ResourceContext context) {
        if (isDeletable(context)) {
            context.call(context.request(DeleteTaskSetRequest.builder())
                    .taskSet(context.attribute("Id"))
                    .force(true));
        }
    }

    /** ECS deletes the primary task set only with its service. */
    private static boolean isDeletable(ResourceContext context) {
        return describeTaskSet(context).stream().anyMatch(set -> !"PRIMARY".equals(set.status()));
    }

    private static List<TaskSet> describeTaskSet(ResourceContext context) {
        var request = context.request(DescribeTaskSetsRequest.builder()).taskSets(context.attribute("Id"));
        return context.call(request, DescribeTaskSetsResponse.class).taskSets();
    }

    private static ResourceHandler primaryTaskSet() {
        return ResourceHandler.of("AWS::ECS::PrimaryTaskSet")
                .properties("Cluster", "Service", "TaskSetId")
                .create(context -> context.properties().required("Cluster")
                        + '|'
                        + context.properties().required("Service"))
                .configure(context -> context.call(context.request(UpdateServicePrimaryTaskSetRequest.builder())
                        .primaryTaskSet(context.properties().required("TaskSetId"))))
                .build();
    }
}
