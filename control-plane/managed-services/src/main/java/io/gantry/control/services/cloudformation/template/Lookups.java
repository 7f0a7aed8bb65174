package io.gantry.control.services.cloudformation.template;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Supplies the values that a template does not hold. Null means not known yet, and makes every value that is computed
 * from it a JSON null. A lookup of something that does not exist throws.
 */
public interface Lookups {
    Lookups UNKNOWN = new Lookups() {};

    /** What Ref returns for a resource. */
    default @Nullable String ref(String logicalId) {
        return null;
    }

    /** Text, or a list of texts. */
    default @Nullable JsonNode attribute(String logicalId, String name) {
        return null;
    }

    default @Nullable String importValue(String exportName) {
        return null;
    }

    default @Nullable List<String> zones(String region) {
        return null;
    }

    /** The text of a parameter or secret; see {@link DynamicReference#resolveAll}. */
    default @Nullable String resolve(DynamicReference reference) {
        return null;
    }

    /** An output of another stack; an empty region is the stack's own. */
    default @Nullable String stackOutput(String stackName, String outputName, String region) {
        return null;
    }

    /** An attribute of each resource of a parameter type such as AWS::EC2::VPC::Id, by id. */
    default @Nullable Map<String, String> accountValues(String type, String attribute) {
        return null;
    }

    /** Whether any part of an evaluated value is not known yet. */
    static boolean hasUnknown(JsonNode value) {
        return value.isNull() || value.valueStream().anyMatch(Lookups::hasUnknown);
    }
}
