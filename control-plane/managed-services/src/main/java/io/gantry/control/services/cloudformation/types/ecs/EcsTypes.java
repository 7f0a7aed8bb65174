package io.gantry.control.services.cloudformation.types.ecs;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AutoScalingGroupProviderUpdate;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStatus;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.CreateCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.CreateClusterRequest;
import software.amazon.awssdk.services.ecs.model.DeleteCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.DeleteClusterRequest;
import software.amazon.awssdk.services.ecs.model.DeregisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DescribeCapacityProvidersRequest;
import software.amazon.awssdk.services.ecs.model.DescribeCapacityProvidersResponse;
import software.amazon.awssdk.services.ecs.model.DescribeClustersRequest;
import software.amazon.awssdk.services.ecs.model.DescribeClustersResponse;
import software.amazon.awssdk.services.ecs.model.ManagedScalingStatus;
import software.amazon.awssdk.services.ecs.model.ManagedTerminationProtection;
import software.amazon.awssdk.services.ecs.model.PutClusterCapacityProvidersRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.TagResourceRequest;
import software.amazon.awssdk.services.ecs.model.UntagResourceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.UpdateClusterRequest;

/** The resource types of ECS for clusters, their capacity, and task definitions. */
public final class EcsTypes {
    static final int MAX_NAME_LENGTH = 255;

    private EcsTypes() {}

    public static List<ResourceHandler> all() {
        return Stream.of(
                        List.of(cluster(), capacityProvider(), associations(), taskDefinition()),
                        EcsServiceTypes.all(),
                        EcsManagedTypes.all())
                .flatMap(List::stream)
                .toList();
    }

    static void updateTags(ResourceContext context, String arn) {
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceArn(arn),
                keys -> UntagResourceRequest.builder().resourceArn(arn).tagKeys(keys));
    }

    private static ResourceHandler cluster() {
        return ResourceHandler.of("AWS::ECS::Cluster")
                .model(CreateClusterRequest::builder)
                .properties("ClusterSettings")
                .normalize(properties -> properties.renamed("ClusterSettings", "Settings"))
                .name("ClusterName", MAX_NAME_LENGTH)
                .tags("Tags")
                .create(context -> {
                    String name = context.properties().required("ClusterName");
                    context.setAttribute("Arn", context.arn("ecs", "cluster/" + name));
                    return Upserts.requireNew(name, activeCluster(context, name) != null);
                })
                .configure(EcsTypes::configureCluster)
                .delete(
                        context -> context.call(DeleteClusterRequest.builder().cluster(context.id())),
                        "ClusterNotFoundException")
                .build();
    }

    private static @Nullable Cluster activeCluster(ResourceContext context, String name) {
        return context
                .call(DescribeClustersRequest.builder().clusters(name), DescribeClustersResponse.class)
                .clusters()
                .stream()
                .filter(cluster -> "ACTIVE".equals(cluster.status()))
                .findFirst()
                .orElse(null);
    }

    private static void configureCluster(ResourceContext context) {
        if (!context.isUpdate()) {
            context.call(context.request(CreateClusterRequest.builder()));
            return;
        }
        Properties changes = context.changes(Map.of(
                        "Settings", List.of(Map.of("Name", "containerInsights", "Value", "disabled")),
                        "Configuration", Map.of(),
                        "ServiceConnectDefaults", Map.of("Namespace", "")))
                .only("Settings", "Configuration", "ServiceConnectDefaults");
        if (!changes.equals(Properties.EMPTY)) {
            context.call(changes.into(UpdateClusterRequest.builder()).cluster(context.id()));
        }
        if (context.changed("CapacityProviders", "DefaultCapacityProviderStrategy")) {
            context.call(context.request(noProviders(context)));
        }
        updateTags(context, context.attribute("Arn"));
    }

    private static PutClusterCapacityProvidersRequest.Builder noProviders(ResourceContext context) {
        return PutClusterCapacityProvidersRequest.builder()
                .cluster(context.id())
                .capacityProviders(List.of())
                .defaultCapacityProviderStrategy(List.of());
    }

    private static ResourceHandler associations() {
        return ResourceHandler.of("AWS::ECS::ClusterCapacityProviderAssociations")
                .model(PutClusterCapacityProvidersRequest::builder)
                .create(context -> {
                    String name = context.properties().required("Cluster");
                    Cluster cluster = activeCluster(context, name);
                    if (cluster != null && !cluster.capacityProviders().isEmpty()) {
                        throw new ResourceException("The cluster %s already has capacity providers.".formatted(name));
                    }
                    return name;
                })
                .configure(context -> context.call(context.request(noProviders(context))))
                .delete(context -> context.call(noProviders(context)), "ClusterNotFoundException")
                .build();
    }

    private static ResourceHandler capacityProvider() {
        return ResourceHandler.of("AWS::ECS::CapacityProvider")
                .model(CreateCapacityProviderRequest::builder)
                .unsupported("ManagedInstancesProvider")
                .properties("Name")
                .tags("Tags")
                .replacedIf(
                        "AutoScalingGroupProvider",
                        (before, after) -> before.object("AutoScalingGroupProvider")
                                .differs(after.object("AutoScalingGroupProvider"), List.of("AutoScalingGroupArn")))
                .create(context -> {
                    // A name must not start with aws, ecs or fargate, as that of a stack
                    // may.
                    String generated =
                            context.generatedName(MAX_NAME_LENGTH - 4).replaceFirst("(?i)^(?=aws|ecs|fargate)", "CFN-");
                    String name = context.properties().text("Name", generated);
                    context.call(context.request(CreateCapacityProviderRequest.builder())
                            .name(name));
                    return name;
                })
                .configure(EcsTypes::configureProvider)
                .delete(context -> {
                    if (isActiveProvider(context)) {
                        context.call(DeleteCapacityProviderRequest.builder().capacityProvider(context.id()));
                    }
                })
                .build();
    }

    private static boolean isActiveProvider(ResourceContext context) {
        return context
                .call(
                        DescribeCapacityProvidersRequest.builder().capacityProviders(context.id()),
                        DescribeCapacityProvidersResponse.class)
                .capacityProviders()
                .stream()
                .anyMatch(provider -> provider.status() == CapacityProviderStatus.ACTIVE);
    }

    private static void configureProvider(ResourceContext context) {
        if (context.isUpdate() && context.changed("AutoScalingGroupProvider")) {
            var defaults = AutoScalingGroupProviderUpdate.builder()
                    .managedScaling(scaling -> scaling.status(ManagedScalingStatus.DISABLED))
                    .managedTerminationProtection(ManagedTerminationProtection.DISABLED);
            context.call(UpdateCapacityProviderRequest.builder()
                    .name(context.id())
                    .autoScalingGroupProvider(context.properties()
                            .object("AutoScalingGroupProvider")
                            .into(defaults)
                            .build()));
        }
        updateTags(context, context.arn("ecs", "capacity-provider/" + context.id()));
    }

    /** The family is not a name: a replacement is its next revision. */
    private static ResourceHandler taskDefinition() {
        return ResourceHandler.of("AWS::ECS::TaskDefinition")
                .model(RegisterTaskDefinitionRequest::builder)
                .unsupported("ProxyConfiguration", "TrustedExecutionConfiguration")
                .tags("Tags")
                .replacedByAllBut("Tags")
                .create(context -> {
                    var request =
                            RegisterTaskDefinitionRequest.builder().family(context.generatedName(MAX_NAME_LENGTH));
                    String arn = context.call(context.request(request), RegisterTaskDefinitionResponse.class)
                            .taskDefinition()
                            .taskDefinitionArn();
                    context.setAttribute("TaskDefinitionArn", arn);
                    return arn;
                })
                .configure(context -> updateTags(context, context.id()))
                .delete(
                        context -> context.call(
                                DeregisterTaskDefinitionRequest.builder().taskDefinition(context.id())),
                        "ClientException")
                .build();
    }
}
