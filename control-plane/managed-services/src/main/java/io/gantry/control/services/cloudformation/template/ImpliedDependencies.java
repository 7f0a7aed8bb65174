package io.gantry.control.services.cloudformation.template;

import io.gantry.control.services.cloudformation.template.BoundTemplate.Resource;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Orders resources that templates leave unordered. That works in AWS, because the one is much faster there than the
 * other, or because the other is retried.
 */
final class ImpliedDependencies {
    /** Which resources of the awaited types are meant. */
    private enum Match {
        /** Those that refer to something that the waiting resource depends on, as a policy does to its role. */
        ATTACHED,
        /** All, unless the waiting resource depends on one of that type: it can only have that one by name. */
        NAMED
    }

    /** Both types are regular expressions, without {@code AWS::}. */
    private record Rule(Pattern waiting, Match match, Pattern awaited) {
        Rule(String waiting, Match match, String awaited) {
            this(Pattern.compile("AWS::(" + waiting + ')'), match, Pattern.compile("AWS::(" + awaited + ')'));
        }
    }

    private static final String SERVICES = "ECS::(Service|TaskSet)";
    private static final String LISTENERS = "ElasticLoadBalancingV2::Listener(Rule)?";

    /** A rule sees the dependencies that earlier ones have added, and yields to them where there would be a cycle. */
    private static final List<Rule> RULES = List.of(
            new Rule(SERVICES, Match.NAMED, "ECS::Cluster|ServiceDiscovery::\\w+Namespace"),
            new Rule(SERVICES, Match.ATTACHED, "ECS::ClusterCapacityProviderAssociations|" + LISTENERS),
            new Rule(SERVICES, Match.ATTACHED, "EC2::SubnetRouteTableAssociation|EFS::MountTarget"),
            new Rule(SERVICES, Match.ATTACHED, "EC2::Route|SecretsManager::SecretTargetAttachment"),
            new Rule("ECS::ClusterCapacityProviderAssociations", Match.NAMED, "ECS::(Cluster|CapacityProvider)"),
            new Rule(
                    "EC2::(Route|NatGateway)|ElasticLoadBalancingV2::LoadBalancer",
                    Match.ATTACHED,
                    "EC2::VPCGatewayAttachment"),
            new Rule(
                    SERVICES + "|Lambda::EventSourceMapping|CodeDeploy::DeploymentGroup",
                    Match.ATTACHED,
                    "IAM::(Policy|RolePolicy|ManagedPolicy)"),
            new Rule("ApplicationAutoScaling::ScalableTarget|CodeDeploy::DeploymentGroup", Match.NAMED, "ECS::Service"),
            new Rule("ApplicationAutoScaling::ScalingPolicy", Match.NAMED, "ApplicationAutoScaling::ScalableTarget"),
            new Rule("CodeDeploy::DeploymentGroup", Match.NAMED, "CodeDeploy::Application"),
            new Rule("CodeDeploy::DeploymentGroup|ApplicationAutoScaling::ScalingPolicy", Match.ATTACHED, LISTENERS),
            new Rule("Logs::(LogStream|MetricFilter|SubscriptionFilter)", Match.NAMED, "Logs::LogGroup"),
            new Rule("Logs::SubscriptionFilter|SecretsManager::RotationSchedule", Match.ATTACHED, "Lambda::Permission"),
            new Rule("RDS::DB(Instance|Cluster)", Match.NAMED, "RDS::DB(Subnet|Parameter|ClusterParameter)Group"),
            new Rule(
                    "ElastiCache::(CacheCluster|ReplicationGroup)",
                    Match.NAMED,
                    "ElastiCache::(Subnet|Parameter)Group"),
            new Rule("Route53::RecordSet(Group)?", Match.NAMED, "Route53::HostedZone"));

    private final Map<String, Resource> resources;
    private final Map<String, Set<String>> dependencies = new HashMap<>();
    private final Map<String, Set<String>> dependents = new HashMap<>();

    private ImpliedDependencies(Map<String, Resource> resources) {
        this.resources = resources;
        resources.forEach((id, resource) -> resource.dependencies().forEach(other -> add(id, other)));
    }

    /** Adds no cycle. */
    static Map<String, Resource> addTo(Map<String, Resource> resources) {
        var graph = new ImpliedDependencies(resources);
        RULES.forEach(graph::apply);
        var result = new LinkedHashMap<>(resources);
        result.replaceAll((id, resource) -> new Resource(
                id,
                resource.type(),
                graph.dependencies.getOrDefault(id, Set.of()),
                resource.deletionPolicy(),
                resource.updateReplacePolicy(),
                resource.properties()));
        return result;
    }

    private void apply(Rule rule) {
        List<Resource> candidates = ofType(rule.awaited());
        for (Resource waiting : candidates.isEmpty() ? List.<Resource>of() : ofType(rule.waiting())) {
            Set<String> before = reachable(waiting.logicalId(), dependencies);
            Set<String> after = reachable(waiting.logicalId(), dependents);
            Set<String> typesBefore = candidates.stream()
                    .filter(each -> before.contains(each.logicalId()))
                    .map(Resource::type)
                    .collect(Collectors.toSet());
            candidates.stream()
                    .filter(each -> !before.contains(each.logicalId()) && !after.contains(each.logicalId()))
                    .filter(each -> rule.match() == Match.NAMED
                            ? !typesBefore.contains(each.type())
                            : !Collections.disjoint(before, each.dependencies()))
                    .forEach(each -> add(waiting.logicalId(), each.logicalId()));
        }
    }

    private List<Resource> ofType(Pattern types) {
        return resources.values().stream()
                .filter(each -> types.matcher(each.type()).matches())
                .toList();
    }

    private void add(String id, String dependency) {
        dependencies.computeIfAbsent(id, _ -> new TreeSet<>()).add(dependency);
        dependents.computeIfAbsent(dependency, _ -> new HashSet<>()).add(id);
    }

    private static Set<String> reachable(String start, Map<String, Set<String>> edges) {
        var found = new HashSet<String>();
        var open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            edges.getOrDefault(open.pop(), Set.of()).stream().filter(found::add).forEach(open::push);
        }
        return found;
    }
}
