package io.gantry.control.services.cloudformation.deployment;

import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.template.DynamicReference;
import io.gantry.control.services.cloudformation.template.Lookups;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a physical resource is configured from.
 *
 * @param written the evaluated properties, with dynamic references as the template has them
 * @param resolved the same with the values of those references
 * @param tags of the stack, if the type inherits them
 */
public record ResourceInput(ObjectNode written, ObjectNode resolved, Map<String, String> tags) {
    /** The top-level properties that differ. */
    public static List<String> differences(ObjectNode before, ObjectNode after) {
        Properties old = Properties.of(before);
        Properties now = Properties.of(after);
        return Stream.concat(before.propertyNames().stream(), after.propertyNames().stream())
                .distinct()
                .filter(name -> now.differs(old, List.of(name)))
                .toList();
    }

    /** Whether properties read Parameter Store, whose latest value each update takes. */
    public static boolean readsParameterStore(JsonNode written) {
        return written.toString().contains("{{resolve:ssm:");
    }

    /**
     * What to update from after this input was applied only in part: each property has the value of
     * this input or of the one before it, whichever differs from the target's.
     */
    public ResourceInput orEarlier(ResourceInput applied, ResourceInput target) {
        ObjectNode merged = applied.resolved.deepCopy();
        for (String name : differences(resolved, target.resolved)) {
            if (resolved.has(name)) {
                merged.set(name, resolved.get(name));
            } else {
                merged.remove(name);
            }
        }
        return new ResourceInput(written, merged, tags.equals(target.tags) ? applied.tags : tags);
    }

    /** The values that dynamic references gave. */
    public Stream<String> secrets() {
        return secrets(written, resolved);
    }

    private static Stream<String> secrets(JsonNode written, JsonNode resolved) {
        if (resolved.isObject()) {
            return resolved.propertyStream()
                    .flatMap(member -> secrets(written.path(member.getKey()), member.getValue()));
        }
        if (resolved.isArray()) {
            return IntStream.range(0, resolved.size())
                    .boxed()
                    .flatMap(index -> secrets(written.path(index), resolved.get(index)));
        }
        return resolved.equals(written) ? Stream.empty() : Stream.of(resolved.asString(""));
    }

    /** Resolves dynamic references. Nested stacks and webhooks get the secure ones unresolved. */
    public static ObjectNode resolve(String type, ObjectNode written, Lookups lookups) {
        return type.equals(StackState.STACK_TYPE) || StackState.isCustom(type)
                ? DynamicReference.resolvePlain(written, lookups)
                : DynamicReference.resolveAll(written, lookups);
    }
}
