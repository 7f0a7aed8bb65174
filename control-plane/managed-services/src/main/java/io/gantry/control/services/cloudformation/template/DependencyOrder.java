package io.gantry.control.services.cloudformation.template;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;

/** Sorts resources so that each comes after its dependencies, and rejects a cycle. */
final class DependencyOrder {
    private final Map<String, BoundTemplate.Resource> resources;
    private final SequencedSet<String> path = new LinkedHashSet<>();
    private final Map<String, BoundTemplate.Resource> sorted = new LinkedHashMap<>();

    private DependencyOrder(Map<String, BoundTemplate.Resource> resources) {
        this.resources = resources;
    }

    static Map<String, BoundTemplate.Resource> of(Map<String, BoundTemplate.Resource> resources) {
        var order = new DependencyOrder(resources);
        resources.keySet().forEach(order::visit);
        return Collections.unmodifiableMap(order.sorted);
    }

    private void visit(String id) {
        if (sorted.containsKey(id)) {
            return;
        }
        if (!path.add(id)) {
            throw new TemplateException("Circular dependency between resources: "
                    + path.stream().dropWhile(other -> !other.equals(id)).toList());
        }
        BoundTemplate.Resource resource = Objects.requireNonNull(resources.get(id));
        for (String dependency : resource.dependencies()) {
            visit(dependency);
        }
        sorted.put(path.removeLast(), resource);
    }
}
