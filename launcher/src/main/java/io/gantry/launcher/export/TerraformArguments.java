package io.gantry.launcher.export;

import io.gantry.launcher.export.Expression.Attribute;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Translates the members of create requests where the AWS provider's arguments differ by more than their case; pure.
 */
final class TerraformArguments {
    private TerraformArguments() {}

    static Struct of(Resource resource, Consumer<String> omit) {
        Struct all = resource.properties();
        return switch (resource.kind()) {
            case MAIN_ROUTE_TABLE -> all.move("VpcId > DefaultRouteTableId");
            case SECURITY_GROUP -> all.move("GroupName > Name");
            case INGRESS, EGRESS, GROUP_EGRESS ->
                all.move("GroupId > SecurityGroupId", "ReferencedGroupInfo > ReferencedSecurityGroupId");
            case BALANCER, TARGET_GROUP, LISTENER, RULE -> TerraformBalancers.of(resource, omit);
            case ROLE -> all.move("RoleName > Name", "AssumeRolePolicyDocument > AssumeRolePolicy");
            case ROLE_POLICY, POLICY_ATTACHMENT, POLICY ->
                all.move("RoleName > Role", "PolicyName > Name", "PolicyDocument > Policy");
            case LOG_GROUP -> all.move("LogGroupName > Name");
            case CLOUD_MAP_SERVICE -> all.has("DnsConfig") ? all.move("NamespaceId > DnsConfig.NamespaceId") : all;
            case CLUSTER -> all.move("ClusterName > Name", "Settings > Setting");
            case TASK_DEFINITION -> taskDefinition(all);
            case SERVICE -> service(all);
            case SCALING_POLICY ->
                all.move(
                        "PolicyName > Name",
                        "StepScalingPolicyConfiguration.StepAdjustments > StepScalingPolicyConfiguration.StepAdjustment");
            case SCHEDULED_ACTION -> all.move("ScheduledActionName > Name");
            case ALARM ->
                all.pairsToMap("Dimensions", "Name")
                        .change("Metrics", Struct.class, TerraformArguments::metricQuery)
                        .move(
                                "Metrics > MetricQuery",
                                "EvaluateLowSampleCountPercentile > EvaluateLowSampleCountPercentiles");
            default -> all;
        };
    }

    /** Sets an absent member to what an import reads for it, where the provider's default differs. */
    private static Struct explicit(Struct struct, String name, Object absent) {
        return struct.has(name) ? struct : struct.with(name, absent);
    }

    private static Struct metricQuery(Struct query) {
        return query.move(
                        "MetricStat.Metric > Metric",
                        "MetricStat.Period > Metric.Period",
                        "MetricStat.Stat > Metric.Stat",
                        "MetricStat.Unit > Metric.Unit")
                .pairsToMap("Metric.Dimensions", "Name");
    }

    private static Struct taskDefinition(Struct all) {
        return all.without(Resource.DEREGISTERED)
                .with(
                        "ContainerDefinitions",
                        new Expression.Json(Objects.requireNonNull(all.get("ContainerDefinitions"))))
                .pairsToMap("ProxyConfiguration.Properties", "Name")
                .change("Volumes.EfsVolumeConfiguration", Struct.class, efs -> explicit(efs, "RootDirectory", ""))
                .move(
                        "EphemeralStorage.SizeInGiB > EphemeralStorage.size_in_gib",
                        "Volumes.Host.SourcePath > Volumes.HostPath",
                        "Volumes.ConfiguredAtLaunch > Volumes.ConfigureAtLaunch",
                        "Volumes > Volume");
    }

    private static Struct service(Struct all) {
        return all
                // An imported service has its task definition in this form.
                .change("TaskDefinition", Expression.Reference.class, TerraformArguments::familyAndRevision)
                .link("NetworkConfiguration.AwsvpcConfiguration.AssignPublicIp", "ENABLED"::equals)
                // Version 5 of the provider has no block for these.
                .withoutDefault("DeploymentConfiguration.Strategy", "ROLLING")
                .withoutDefault("DeploymentConfiguration.BakeTimeInMinutes", 0)
                .change(
                        "DeploymentConfiguration.DeploymentCircuitBreaker",
                        Struct.class,
                        breaker -> breaker.only("Enable", "Rollback"))
                .change("ServiceConnectConfiguration", Struct.class, TerraformArguments::serviceConnect)
                .change("VolumeConfigurations.ManagedEBSVolume", Struct.class, TerraformArguments::managedEbsVolume)
                .move(
                        "ServiceName > Name",
                        "LoadBalancers > LoadBalancer",
                        "PlacementStrategy > OrderedPlacementStrategy",
                        "VolumeConfigurations > VolumeConfiguration",
                        "NetworkConfiguration.AwsvpcConfiguration > NetworkConfiguration",
                        "DeploymentConfiguration.MaximumPercent > DeploymentMaximumPercent",
                        "DeploymentConfiguration.MinimumHealthyPercent > DeploymentMinimumHealthyPercent",
                        "DeploymentConfiguration.DeploymentCircuitBreaker > DeploymentCircuitBreaker",
                        "DeploymentConfiguration.Alarms > Alarms",
                        "DeploymentConfiguration.LifecycleHooks > DeploymentConfiguration.LifecycleHook");
    }

    private static Expression.Join familyAndRevision(Expression.Reference definition) {
        return new Expression.Join(List.of(
                new Expression.Reference(definition.kind(), definition.name(), Attribute.FAMILY),
                ":",
                new Expression.Reference(definition.kind(), definition.name(), Attribute.REVISION)));
    }

    private static Struct serviceConnect(Struct connect) {
        return connect.move(
                "LogConfiguration.SecretOptions > LogConfiguration.SecretOption",
                "Services.ClientAliases > Services.ClientAlias",
                "Services > Service");
    }

    private static Struct managedEbsVolume(Struct volume) {
        return explicit(volume, "Encrypted", false)
                .move("SizeInGiB > size_in_gb", "FilesystemType > FileSystemType")
                .change("TagSpecifications", Struct.class, tags -> tags.pairsToMap("Tags", "Key"));
    }
}
