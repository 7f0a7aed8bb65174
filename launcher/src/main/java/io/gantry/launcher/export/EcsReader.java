package io.gantry.launcher.export;

import io.gantry.control.aws.RequestMembers;
import io.gantry.launcher.export.Expression.Attribute;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.ClusterField;
import software.amazon.awssdk.services.ecs.model.CreateClusterRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceField;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskDefinitionFamilyStatus;
import software.amazon.awssdk.services.ecs.model.TaskDefinitionField;
import software.amazon.awssdk.services.ecs.model.TaskDefinitionStatus;

/** Reads a cluster, its services and their task definitions, and follows what they refer to. */
final class EcsReader {
    /** A secret's ARN, then the optional JSON key, version stage and version id. */
    private static final Pattern SECRET =
            Pattern.compile("(arn:[^:]+:secretsmanager:[^:]*:[^:]*:secret:[^:]+)(.*)", Pattern.DOTALL);

    private final EcsClient ecs;
    private final String region;
    private final Graph graph;
    private final NetworkReader network;
    private final BalancerReader balancers;
    private final RoleReader roles;
    private final LogGroupReader logs;
    private final ScalingReader scaling;
    private final CloudMapReader cloudMap;
    private final Set<String> targetGroups = new HashSet<>();
    private final Set<String> alarms = new HashSet<>();

    EcsReader(Clients clients, Graph graph) {
        this.ecs = clients.of(EcsClient.builder());
        this.region = clients.region();
        this.graph = graph;
        this.network = new NetworkReader(clients, graph);
        this.balancers = new BalancerReader(clients, graph, network);
        this.cloudMap = new CloudMapReader(clients, graph, network);
        this.roles = new RoleReader(clients, graph);
        this.logs = new LogGroupReader(clients, graph);
        this.scaling = new ScalingReader(clients, graph, balancers);
    }

    /** Returns the cluster's ARN. */
    String read(String nameOrArn) {
        Cluster cluster = ecs
                .describeClusters(r -> r.clusters(nameOrArn)
                        .include(ClusterField.SETTINGS, ClusterField.CONFIGURATIONS, ClusterField.TAGS))
                .clusters()
                .stream()
                .filter(each -> each.status().equals("ACTIVE"))
                .findFirst()
                .orElseThrow(() -> new ExportException("There is no cluster %s in %s.".formatted(nameOrArn, region)));
        String name = cluster.clusterName();
        Struct properties = Struct.of(cluster, CreateClusterRequest.builder());
        Resource resource = graph.add(
                Kind.CLUSTER,
                name,
                name,
                properties
                        .without("CapacityProviders", "DefaultCapacityProviderStrategy")
                        .link("ServiceConnectDefaults.Namespace", cloudMap::namespace)
                        .link(
                                "Configuration.ExecuteCommandConfiguration.LogConfiguration.CloudWatchLogGroupName",
                                logs::group)
                        .with("Tags", graph.tags(cluster.tags())));
        var first = new ArrayList<Resource>();
        if (!cluster.capacityProviders().isEmpty()) {
            first.add(graph.add(
                    Kind.CAPACITY_PROVIDERS,
                    name,
                    name,
                    properties
                            .only("CapacityProviders", "DefaultCapacityProviderStrategy")
                            .link("CapacityProviders", this::capacityProvider)
                            .link("DefaultCapacityProviderStrategy.CapacityProvider", this::capacityProvider)
                            .with("ClusterName", resource.reference(Attribute.NAME))));
        }
        List<Resource> services = ecs.listServicesPaginator(r -> r.cluster(name)).serviceArns().stream()
                .sorted()
                .flatMap(arn -> describeService(name, arn))
                .filter(this::isExportable)
                .map(service -> read(service, resource, first))
                .toList();
        services.forEach(service -> scaling.read(resource, service));
        scaling.readAlarms(alarms);
        scaling.omitOtherAlarms(name);
        balancers.omitTargets(targetGroups);
        network.omitUnusedGroups();
        omitTheRest(cluster);
        return cluster.clusterArn();
    }

    private Stream<Service> describeService(String cluster, String arn) {
        return ecs
                .describeServices(r -> r.cluster(cluster).services(arn).include(ServiceField.TAGS))
                .services()
                .stream();
    }

    private boolean isExportable(Service service) {
        if ("ECS".equals(service.resourceManagementTypeAsString())) {
            graph.omit("Express service " + service.serviceName());
            return false;
        }
        return service.status().equals("ACTIVE");
    }

    private Resource read(Service service, Resource cluster, List<Resource> first) {
        Struct primary = service.deployments().stream()
                .filter(each -> each.status().equals("PRIMARY"))
                .findFirst()
                .map(Struct::of)
                .orElse(Struct.EMPTY);
        String advanced = "LoadBalancers.AdvancedConfiguration.";
        Struct properties = Struct.of(service, CreateServiceRequest.builder())
                .with("Cluster", cluster.reference(Attribute.ARN))
                .with("ServiceConnectConfiguration", primary.get("ServiceConnectConfiguration"))
                .with("VolumeConfigurations", primary.get("VolumeConfigurations"))
                .withoutDefault("PropagateTags", "NONE")
                .withoutDefault("HealthCheckGracePeriodSeconds", 0)
                .link("TaskDefinition", this::taskDefinition)
                .link("NetworkConfiguration.AwsvpcConfiguration.Subnets", network::subnet)
                .link("NetworkConfiguration.AwsvpcConfiguration.SecurityGroups", network::group)
                .link("CapacityProviderStrategy.CapacityProvider", this::capacityProvider)
                .link("LoadBalancers.TargetGroupArn", balancers::targetGroup)
                .link(advanced + "AlternateTargetGroupArn", balancers::targetGroup)
                .link(advanced + "ProductionListenerRule", balancers::rule)
                .link(advanced + "TestListenerRule", balancers::rule)
                .link(advanced + "RoleArn", roles::role)
                .link("DeploymentConfiguration.LifecycleHooks.RoleArn", roles::role)
                .link("DeploymentConfiguration.LifecycleHooks.HookTargetArn", arn -> graph.input("hook", arn))
                .link("ServiceRegistries.RegistryArn", cloudMap::service)
                .link("ServiceConnectConfiguration.Namespace", cloudMap::namespace)
                .change("ServiceConnectConfiguration.LogConfiguration", Struct.class, this::logConfiguration)
                .link("VolumeConfigurations.ManagedEBSVolume.RoleArn", roles::role)
                .link("VolumeConfigurations.ManagedEBSVolume.SnapshotId", id -> graph.input("snapshot", id))
                .with("Tags", graph.tags(service.tags()));
        if (service.deploymentConfiguration() != null
                && service.deploymentConfiguration().alarms() != null) {
            // By name only: an alarm may also scale the service, and then depends on it.
            alarms.addAll(service.deploymentConfiguration().alarms().alarmNames());
        }
        if (!service.taskSets().isEmpty()) {
            graph.omit("the task sets of service %s, and what deploys them".formatted(service.serviceName()));
        }
        if (properties.has("VolumeConfigurations")) {
            graph.omit("the EBS volumes of service " + service.serviceName());
        }
        service.loadBalancers().forEach(each -> targetGroups.add(each.targetGroupArn()));
        var dependencies = new ArrayList<>(first);
        RequestMembers.roles(service).forEach(role -> dependencies.addAll(roles.policiesOf(role)));
        service.loadBalancers().forEach(each -> dependencies.addAll(balancers.routesTo(each.targetGroupArn())));
        return graph.add(
                Kind.SERVICE,
                service.serviceName(),
                cluster.id() + '/' + service.serviceName(),
                service.schedulingStrategy() == SchedulingStrategy.DAEMON
                        ? properties.without("DesiredCount")
                        : properties,
                dependencies);
    }

    private Expression taskDefinition(String arn) {
        if (graph.find(Kind.TASK_DEFINITION, arn) == null) {
            DescribeTaskDefinitionResponse described =
                    ecs.describeTaskDefinition(r -> r.taskDefinition(arn).include(TaskDefinitionField.TAGS));
            TaskDefinition definition = described.taskDefinition();
            String efs = "Volumes.EfsVolumeConfiguration.";

            graph.add(
                    Kind.TASK_DEFINITION,
                    definition.family(),
                    arn,
                    Struct.of(definition, RegisterTaskDefinitionRequest.builder())
                            .link("TaskRoleArn", roles::role)
                            .link("ExecutionRoleArn", roles::role)
                            .link("ContainerDefinitions.Image", this::image)
                            .link("ContainerDefinitions.Secrets.ValueFrom", this::secret)
                            .link("ContainerDefinitions.RepositoryCredentials.CredentialsParameter", this::secret)
                            .link(
                                    "ContainerDefinitions.EnvironmentFiles.Value",
                                    file -> graph.input("environment file", file))
                            .change("ContainerDefinitions.LogConfiguration", Struct.class, this::logConfiguration)
                            .link(efs + "FileSystemId", id -> graph.input("file system", id))
                            .link(efs + "AuthorizationConfig.AccessPointId", id -> graph.input("access point", id))
                            .with("Tags", graph.tags(described.tags()))
                            .with(
                                    Resource.DEREGISTERED,
                                    definition.status() == TaskDefinitionStatus.ACTIVE ? null : true));
        }
        return graph.reference(Kind.TASK_DEFINITION, arn, Attribute.PRIMARY_ARN);
    }

    private String image(String image) {
        if (image.contains(".dkr.ecr.")) {
            graph.omit("image %s and its repository".formatted(image));
        }
        return image;
    }

    private Struct logConfiguration(Struct configuration) {
        Struct linked = configuration.link("SecretOptions.ValueFrom", this::secret);
        if ("awslogs".equals(configuration.get("LogDriver"))
                && configuration.get("Options") instanceof Map<?, ?> options
                && options.get("awslogs-group") instanceof String group) {
            var changed = new LinkedHashMap<Object, Object>(options);
            boolean elsewhere = options.get("awslogs-region") instanceof String named && !named.equals(region);
            changed.put("awslogs-group", elsewhere ? graph.input("log group", group) : logs.group(group));
            return linked.with("Options", changed);
        }
        return linked;
    }

    private Expression secret(String valueFrom) {
        Matcher secret = SECRET.matcher(valueFrom);
        if (!secret.matches()) {
            return graph.input("parameter", valueFrom);
        }
        Expression input = graph.input("secret", secret.group(1));
        return secret.group(2).isEmpty() ? input : new Expression.Join(List.of(input, secret.group(2)));
    }

    private Object capacityProvider(String name) {
        return name.equals("FARGATE") || name.equals("FARGATE_SPOT") ? name : graph.input("capacity provider", name);
    }

    private void omitTheRest(Cluster cluster) {
        if (cluster.registeredContainerInstancesCount() > 0) {
            graph.omit("the cluster's container instances");
        }
        Set<Object> exported = graph.resources().stream()
                .map(each -> each.properties().get("Family"))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        ecs.listTaskDefinitionFamiliesPaginator(r -> r.status(TaskDefinitionFamilyStatus.ACTIVE)).families().stream()
                .filter(family -> !exported.contains(family))
                .forEach(family ->
                        graph.omit("task definition %s, which no service of the cluster uses".formatted(family)));
    }
}
