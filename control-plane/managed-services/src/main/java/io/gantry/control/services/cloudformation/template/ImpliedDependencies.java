package io.gantry.control.services.cloudformation.template;

import io.gantry.control.services.cloudformation.template.BoundTemplate.Resource;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Orders resources that templates leave unordered, because in AWS the one is much faster than the other. */
final class ImpliedDependencies {
    private static final Set<String> SERVICES = Set.of("AWS::ECS::Service", "AWS::ECS::TaskSet");

    /** What a service or task set needs, and does not refer to. */
    private static final Set<String> BEFORE_SERVICES = Set.of(
            "AWS::ECS::ClusterCapacityProviderAssociations",
            "AWS::ElasticLoadBalancingV2::Listener",
            "AWS::ElasticLoadBalancingV2::ListenerRule");

    private ImpliedDependencies() {}

    /** Takes resources in the order of their dependencies, and adds no cycle. */
    static Map<String, Resource> addTo(Map<String, Resource> ordered) {
        var afterServices = new HashSet<String>();
        var first = new TreeSet<String>();
        ordered.forEach((id, resource) -> {
            if (SERVICES.contains(resource.type()) || !Collections.disjoint(afterServices, resource.dependencies())) {
                afterServices.add(id);
            } else if (BEFORE_SERVICES.contains(resource.type())) {
                first.add(id);
            }
        });
        var result = new LinkedHashMap<>(ordered);
        result.replaceAll((id, resource) -> {
            if (!SERVICES.contains(resource.type())) {
                return resource;
            }
            var dependencies = new TreeSet<>(resource.dependencies());
            first.stream()
                    .filter(other -> !Collections.disjoint(
                            resource.dependencies(),
                            Objects.requireNonNull(ordered.get(other)).dependencies()))
                    .forEach(dependencies::add);
            return new Resource(
                    id,
                    resource.type(),
                    dependencies,
                    resource.deletionPolicy(),
                    resource.updateReplacePolicy(),
                    resource.properties());
        });
        return result;
    }
}
