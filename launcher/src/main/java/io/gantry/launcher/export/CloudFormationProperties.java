package io.gantry.launcher.export;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Translates the members of create requests where CloudFormation's properties differ; pure. */
final class CloudFormationProperties {
    private static final Struct ALLOW_ALL =
            Struct.EMPTY.with("IpProtocol", "-1").with("CidrIp", "0.0.0.0/0");

    /** A group without egress rules gets the default one; this rule matches no traffic. */
    private static final Struct ALLOW_NONE = Struct.EMPTY
            .with("IpProtocol", "icmp")
            .with("FromPort", 252)
            .with("ToPort", 86)
            .with("CidrIp", "255.255.255.255/32")
            .with("Description", "Disallow all traffic");

    private record Owner(String name, Kind ofKind) {}

    private final Map<Owner, List<Resource>> parts = new HashMap<>();
    private final Consumer<String> omit;

    CloudFormationProperties(List<Resource> resources, Consumer<String> omit) {
        this.omit = omit;
        for (Resource part : resources) {
            Object owner = switch (part.kind()) {
                case EGRESS, GROUP_EGRESS -> part.properties().get("GroupId");
                case ROLE_POLICY, POLICY_ATTACHMENT -> part.properties().get("RoleName");
                case CAPACITY_PROVIDERS -> part.properties().get("ClusterName");
                case SCHEDULED_ACTION -> part.dependencies().getFirst().reference(Expression.Attribute.ID);
                default -> null;
            };
            if (owner instanceof Expression.Reference reference) {
                parts.computeIfAbsent(new Owner(reference.name(), part.kind()), _ -> new ArrayList<>())
                        .add(part);
            }
        }
    }

    Struct of(Resource resource) {
        Struct all = pairs(pairs(resource.properties(), "Tags"), "Attributes");
        return switch (resource.kind()) {
            case SECURITY_GROUP ->
                all.move("Description > GroupDescription").with("SecurityGroupEgress", egress(resource));
            case INGRESS -> ingressRule(resource);
            case EGRESS, GROUP_EGRESS -> egressRule(resource);
            case BALANCER -> all.move("Attributes > LoadBalancerAttributes");
            case TARGET_GROUP -> all.move("Attributes > TargetGroupAttributes");
            case LISTENER -> all.move("Attributes > ListenerAttributes");
            case LISTENER_CERTIFICATE ->
                all.only("ListenerArn").with("Certificates", List.of(all.only("CertificateArn")));
            case ROLE -> role(resource, all);
            case POLICY -> untagged(resource).move("PolicyName > ManagedPolicyName");
            case CLUSTER -> {
                Struct providers =
                        parts(resource, Kind.CAPACITY_PROVIDERS).findFirst().orElse(Struct.EMPTY);
                yield all.move("Settings > ClusterSettings")
                        .with("CapacityProviders", providers.get("CapacityProviders"))
                        .with("DefaultCapacityProviderStrategy", providers.get("DefaultCapacityProviderStrategy"));
            }
            case TASK_DEFINITION ->
                all.without(Resource.DEREGISTERED)
                        .move("ProxyConfiguration.Properties > ProxyConfiguration.ProxyConfigurationProperties")
                        .change("Volumes", Struct.class, CloudFormationProperties::volume);
            case SERVICE -> all.move("PlacementStrategy > PlacementStrategies");
            case SCALABLE_TARGET -> untagged(resource).with("ScheduledActions", scheduledActions(resource));
            default -> all;
        };
    }

    private Struct ingressRule(Resource resource) {
        return untagged(resource)
                .move(
                        "CidrIpv4 > CidrIp",
                        "ReferencedGroupInfo > SourceSecurityGroupId",
                        "PrefixListId > SourcePrefixListId");
    }

    private Struct egressRule(Resource resource) {
        return untagged(resource)
                .move(
                        "CidrIpv4 > CidrIp",
                        "ReferencedGroupInfo > DestinationSecurityGroupId",
                        "PrefixListId > DestinationPrefixListId");
    }

    private Struct role(Resource resource, Struct all) {
        List<Struct> policies = parts(resource, Kind.ROLE_POLICY)
                .map(policy -> policy.without("RoleName"))
                .toList();
        var policyArns = parts(resource, Kind.POLICY_ATTACHMENT)
                .map(attachment -> attachment.get("PolicyArn"))
                .toList();
        return all.with("Policies", policies).with("ManagedPolicyArns", policyArns);
    }

    private static Struct volume(Struct volume) {
        return volume.move("EfsVolumeConfiguration > EFSVolumeConfiguration")
                .change(
                        "EFSVolumeConfiguration",
                        Struct.class,
                        efs -> efs.move(
                                "FileSystemId > FilesystemId", "AuthorizationConfig.Iam > AuthorizationConfig.IAM"));
    }

    private List<Struct> scheduledActions(Resource resource) {
        return parts(resource, Kind.SCHEDULED_ACTION)
                .map(action -> action.without("ServiceNamespace", "ResourceId", "ScalableDimension"))
                .toList();
    }

    private Stream<Struct> parts(Resource owner, Kind kind) {
        return parts.getOrDefault(new Owner(owner.name(), kind), List.of()).stream()
                .map(this::of);
    }

    private List<Struct> egress(Resource group) {
        List<Struct> rules =
                parts(group, Kind.EGRESS).map(rule -> rule.without("GroupId")).toList();
        if (parts(group, Kind.GROUP_EGRESS).findAny().isPresent()) {
            return rules;
        }
        if (rules.isEmpty()) {
            return List.of(ALLOW_NONE);
        }
        return rules.equals(List.of(ALLOW_ALL)) ? List.of() : rules;
    }

    private Struct untagged(Resource resource) {
        if (resource.properties().has("Tags")) {
            omit.accept("the tags of %s, for which CloudFormation has no property".formatted(resource.id()));
        }
        return resource.properties().without("Tags");
    }

    private static Struct pairs(Struct struct, String name) {
        return struct.get(name) instanceof Map<?, ?> map
                ? struct.with(
                        name,
                        map.entrySet().stream()
                                .map(entry ->
                                        Struct.EMPTY.with("Key", entry.getKey()).with("Value", entry.getValue()))
                                .toList())
                : struct;
    }
}
