package io.gantry.control.services.cloudformation.deployment;

import io.gantry.control.kernel.state.View;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.template.DynamicReference;
import io.gantry.control.services.cloudformation.template.Lookups;
import io.gantry.control.services.cloudformation.template.TemplateException;
import io.gantry.control.services.ec2.core.Ec2State;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Answers a template's functions from a stack's resources.
 *
 * @param instances the physical resource of a logical id; null if it is not known yet
 */
public record StackLookups(
        View state, StackDocuments documents, StackCalls calls, Function<String, @Nullable PhysicalResource> instances)
        implements Lookups {
    /** The current physical resource of a logical id; null if there is none. */
    public static @Nullable PhysicalResource current(View state, String stack, String logicalId) {
        ResourceRow row = state.get(StackState.RESOURCES, stack + '/' + logicalId);
        return row == null ? null : row.instances().current();
    }

    @Override
    public @Nullable String ref(String logicalId) {
        PhysicalResource instance = instances.apply(logicalId);
        return instance == null ? null : instance.id();
    }

    @Override
    public @Nullable JsonNode attribute(String logicalId, String name) {
        PhysicalResource instance = instances.apply(logicalId);
        if (instance == null) {
            return null;
        }
        ObjectNode attributes = documents.attributes(instance);
        if (attributes.has(SkippedResource.REASON)) {
            return SkippedResource.attribute(instance.type(), instance.id(), name);
        }
        // Another resource associates these after the VPC was created.
        var vpc = name.equals("Ipv6CidrBlocks") ? Ec2State.VPCS.find(state, instance.id()) : null;
        JsonNode value = vpc == null
                ? attributes.get(name)
                : JsonMapper.shared().valueToTree(vpc.model().ipv6Cidrs());
        if (value == null || value.isNull()) {
            throw new TemplateException(
                    "The resource %s has no value for the attribute %s.".formatted(logicalId, name));
        }
        return value;
    }

    @Override
    public String importValue(String exportName) {
        String value = OutputValue.exported(state, documents, exportName);
        if (value == null) {
            throw new TemplateException("No export named %s found.".formatted(exportName));
        }
        return value;
    }

    @Override
    public List<String> zones(String region) {
        return calls.zones(region);
    }

    @Override
    public String resolve(DynamicReference reference) {
        return calls.resolve(reference);
    }

    @Override
    public String stackOutput(String stackName, String outputName, String region) {
        return calls.stackOutput(stackName, outputName, region);
    }

    @Override
    public @Nullable Map<String, String> accountValues(String type, String attribute) {
        return calls.accountValues(type, attribute);
    }
}
