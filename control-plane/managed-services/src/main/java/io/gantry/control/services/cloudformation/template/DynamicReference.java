package io.gantry.control.services.cloudformation.template;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The target of {@code {{resolve:...}}} in a property. */
public sealed interface DynamicReference {
    /** A parameter; the name is GetParameter's, with the version after a colon if one is given. */
    record Ssm(String name, boolean secure) implements DynamicReference {}

    /** A secret. {@link Lookups#resolve} returns its whole SecretString; the key is applied here. */
    record Secret(
            String secretId,
            @Nullable String jsonKey,
            @Nullable String versionStage,
            @Nullable String versionId) implements DynamicReference {}

    /** A copy of evaluated properties with their references replaced. It may hold secrets. */
    static ObjectNode resolveAll(ObjectNode properties, Lookups lookups) {
        return (ObjectNode) new ReferenceResolver(lookups, true).resolve(properties);
    }

    /** The same for references to plain parameters alone. */
    static ObjectNode resolvePlain(ObjectNode properties, Lookups lookups) {
        return (ObjectNode) new ReferenceResolver(lookups, false).resolve(properties);
    }
}
