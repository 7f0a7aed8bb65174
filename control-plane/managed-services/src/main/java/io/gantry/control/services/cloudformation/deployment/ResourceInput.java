package io.gantry.control.services.cloudformation.deployment;

import io.gantry.control.aws.JsonDifference;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.template.DynamicReference;
import io.gantry.control.services.cloudformation.template.Lookups;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a physical resource is configured from.
 *
 * @param written the evaluated properties, with dynamic references as the template has them
 * @param resolved the same with the values of those references
 * @param tags of the stack, if the type inherits them
 * @param noEcho what the properties hold of NoEcho values, which the stack's later revisions may lack; null in
 *     documents of feature level 2
 */
public record ResourceInput(
        ObjectNode written,
        ObjectNode resolved,
        Map<String, String> tags,
        @Nullable List<String> noEcho) {
    /** Why the resource is not created; null if it is. */
    public @Nullable String skipReason() {
        return written.path(SkippedResource.REASON).asString(null);
    }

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
     * What to update from after this input was applied only in part: each property has the value of this input or of
     * the one before it, whichever differs from the target's.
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
        return new ResourceInput(
                written,
                merged,
                tags.equals(target.tags) ? applied.tags : tags,
                Stream.concat(secrets(), applied.secrets()).distinct().toList());
    }

    /** The values that dynamic references and NoEcho parameters gave. */
    public Stream<String> secrets() {
        return Stream.concat(
                JsonDifference.values(resolved, written),
                Stream.ofNullable(noEcho).flatMap(List::stream));
    }

    /** Resolves dynamic references. Nested stacks and webhooks get the secure ones unresolved. */
    public static ObjectNode resolve(String type, ObjectNode written, Lookups lookups) {
        return type.equals(StackState.STACK_TYPE) || StackState.isCustom(type)
                ? DynamicReference.resolvePlain(written, lookups)
                : DynamicReference.resolveAll(written, lookups);
    }
}
