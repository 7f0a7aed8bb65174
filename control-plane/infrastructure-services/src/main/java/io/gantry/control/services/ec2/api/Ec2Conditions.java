package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ec2.core.StoredInstance;
import io.gantry.control.services.ec2.core.VpcConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.LaunchTemplateVersion;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;
import software.amazon.awssdk.services.ec2.model.RunInstancesRequest;

/** Derives the condition keys of EC2's resources, and of the instances that a request launches. */
final class Ec2Conditions {
    /** The key that holds a resource's id, by its type. */
    private static final Map<String, String> ID_KEYS = Map.ofEntries(
            Map.entry("elastic-ip", "AllocationId"),
            Map.entry("instance", "InstanceID"),
            Map.entry("internet-gateway", "InternetGatewayID"),
            Map.entry("network-acl", "NetworkAclID"),
            Map.entry("network-interface", "NetworkInterfaceID"),
            Map.entry("route-table", "RouteTableID"),
            Map.entry("security-group", "SecurityGroupID"),
            Map.entry("snapshot", "SnapshotID"),
            Map.entry("subnet", "SubnetID"),
            Map.entry("volume", "VolumeID"),
            Map.entry("vpc", "VpcID"),
            Map.entry("vpc-peering-connection", "VpcPeeringConnectionID"));

    /** The member that holds a key's value, in the models that have it. */
    private static final Map<String, String> MEMBERS = Map.ofEntries(
            Map.entry("AvailabilityZone", "AvailabilityZone"),
            Map.entry("AvailabilityZoneId", "AvailabilityZoneId"),
            Map.entry("Domain", "Domain"),
            Map.entry("Encrypted", "Encrypted"),
            Map.entry("KeyPairName", "KeyName"),
            Map.entry("KeyPairType", "KeyType"),
            Map.entry("PublicIpAddress", "PublicIp"),
            Map.entry("VolumeIops", "Iops"),
            Map.entry("VolumeSize", "Size"),
            Map.entry("VolumeThroughput", "Throughput"),
            Map.entry("VolumeType", "VolumeType"),
            Map.entry("VpceServiceName", "ServiceName"));

    private static final Map<String, String> INSTANCE_MEMBERS = Map.of(
            "AvailabilityZone", "Placement.AvailabilityZone",
            "EbsOptimized", "EbsOptimized",
            "InstanceMarketType", "InstanceMarketOptions.MarketType",
            "InstanceMetadataTags", "MetadataOptions.InstanceMetadataTags",
            "InstanceProfile", "IamInstanceProfile.Arn",
            "InstanceType", "InstanceType",
            "MetadataHttpEndpoint", "MetadataOptions.HttpEndpoint",
            "MetadataHttpPutResponseHopLimit", "MetadataOptions.HttpPutResponseHopLimit",
            "MetadataHttpTokens", "MetadataOptions.HttpTokens",
            "Tenancy", "Placement.Tenancy");

    private static final Map<String, String> INSTANCE_DEFAULTS = Map.of(
            "EbsOptimized", "false",
            "InstanceMarketType", "on-demand",
            "InstanceMetadataTags", "disabled",
            "InstanceType", "m1.small",
            "MetadataHttpEndpoint", "enabled",
            "MetadataHttpPutResponseHopLimit", "1",
            "MetadataHttpTokens", "optional",
            "Tenancy", "default");

    private final Scope scope;
    private final Map<String, List<String>> keys = new HashMap<>();

    private Ec2Conditions(Scope scope) {
        this.scope = scope;
    }

    /** The keys of an existing resource of a type, such as {@code volume}. */
    static Map<String, List<String>> of(Scope scope, String type, Resource<?> row) {
        var all = new Ec2Conditions(scope);
        String idKey = ID_KEYS.get(type);
        if (idKey != null) {
            all.put(idKey, List.of(row.id()));
        }
        switch (row.model()) {
            case VpcConfig vpc -> all.put("Tenancy", List.of(vpc.tenancy()));
            case StoredInstance instance -> all.addInstance(instance.data());
            case EbsVolume volume -> {
                all.add(MEMBERS, volume.spec());
                all.putArn(
                        "ParentSnapshot",
                        "arn:aws:ec2:" + scope.region().region() + "::snapshot/",
                        volume.spec(),
                        "SnapshotId");
            }
            case EbsSnapshot snapshot -> {
                all.add(Map.of("Encrypted", "Encrypted", "VolumeSize", "VolumeSize"), snapshot.spec());
                all.putArn("ParentVolume", scope.arn("ec2", "volume/"), snapshot.spec(), "VolumeId");
                all.put("Owner", List.of(scope.region().account()));
            }
            case SdkPojo model -> {
                all.add(MEMBERS, model);
                all.putArn("Vpc", scope.arn("ec2", "vpc/"), model, "VpcId");
            }
            default -> {}
        }
        return all.keys;
    }

    /** The keys of the instances that a request launches, whose members override those of its template. */
    static Map<String, List<String>> ofLaunch(Scope scope, RunInstancesRequest request) {
        var all = new Ec2Conditions(scope);
        try {
            LaunchTemplateVersion template = InstanceLaunches.template(scope.state(), request);
            all.addInstance(LaunchPermissions.merge(template, request));
            all.putArn("LaunchTemplate", scope.arn("ec2", "launch-template/"), template, "LaunchTemplateId");
        } catch (IllegalArgumentException missing) {
            // The handler rejects the request.
        }
        return all.keys;
    }

    private void addInstance(ResponseLaunchTemplateData data) {
        INSTANCE_DEFAULTS.forEach((key, value) -> put(key, List.of(value)));
        String profiles = "arn:aws:iam::" + scope.region().account() + ":instance-profile/";
        putArn("InstanceProfile", profiles, data, "IamInstanceProfile.Name");
        putArn("PlacementGroup", scope.arn("ec2", "placement-group/"), data, "Placement.GroupName");
        add(INSTANCE_MEMBERS, data);
    }

    private void add(Map<String, String> members, SdkPojo model) {
        members.forEach((key, path) -> put(key, Permission.texts(RequestMembers.values(model, path))));
    }

    private void putArn(String key, String prefix, SdkPojo model, String path) {
        String name = RequestMembers.text(model, path);
        put(key, name.isEmpty() ? List.of() : List.of(prefix + name));
    }

    private void put(String key, List<String> values) {
        if (!values.isEmpty()) {
            keys.put("ec2:" + key, values);
        }
    }
}
