package io.gantry.control.services.cloudformation.api;

import io.gantry.control.services.cloudformation.deployment.StackLookups;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.DynamicReference;
import io.gantry.control.services.cloudformation.template.Lookups;
import io.gantry.control.services.cloudformation.template.TemplateException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Answers a template's functions from the resources that a stack has, and with placeholders for the rest. */
record PlaceholderLookups(BoundTemplate template, StackLookups deployed, String region) implements Lookups {
    @Override
    public String ref(String logicalId) {
        return Objects.requireNonNullElse(deployed.ref(logicalId), HandlerDryRun.PLACEHOLDER);
    }

    @Override
    public JsonNode attribute(String logicalId, String name) {
        String type =
                Objects.requireNonNull(template.resources().get(logicalId)).type();
        return Objects.requireNonNullElse(
                known(() -> deployed.attribute(logicalId, name)),
                SkippedResource.attribute(type, HandlerDryRun.PLACEHOLDER, name));
    }

    @Override
    public String importValue(String exportName) {
        return Objects.requireNonNullElse(known(() -> deployed.importValue(exportName)), HandlerDryRun.PLACEHOLDER);
    }

    @Override
    public List<String> zones(String other) {
        return Stream.of("a", "b", "c").map(zone -> region + zone).toList();
    }

    @Override
    public String resolve(DynamicReference reference) {
        return HandlerDryRun.PLACEHOLDER;
    }

    @Override
    public String stackOutput(String stackName, String outputName, String other) {
        return HandlerDryRun.PLACEHOLDER;
    }

    /** The deployment may still create an export or an output. */
    private static <T> @Nullable T known(Supplier<@Nullable T> lookup) {
        try {
            return lookup.get();
        } catch (TemplateException absent) {
            return null;
        }
    }
}
