package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.ResourceInput;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.resource.Properties;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Finds the resources of an account's stacks that add to another resource, as a separate rule does to a security group.
 * What they add is not drift.
 */
final class ManagedResources {
    private final State root;
    private final AccountRegion region;
    private final StackDocuments documents;
    private final Map<String, List<PhysicalResource>> byType = new HashMap<>();
    private final Map<Content, Properties> read = new HashMap<>();

    ManagedResources(State root, AccountRegion region, StackDocuments documents) {
        this.root = root;
        this.region = region;
        this.documents = documents;
    }

    /** Those of the region, or of all regions for IAM and S3. */
    Stream<PhysicalResource> of(String type) {
        return byType
                .computeIfAbsent(
                        type,
                        _ -> StackState.instances(root, region)
                                .filter(each -> each.type().equals(type))
                                .toList())
                .stream();
    }

    Properties properties(PhysicalResource resource) {
        return read.computeIfAbsent(
                resource.properties(),
                content -> Properties.of(
                        documents.read(content, ResourceInput.class).resolved()));
    }

    Stream<Properties> properties(String type) {
        return of(type).map(this::properties);
    }

    /** Whether a resource of a type has one of these values in a property, which is a text or a list. */
    boolean anyNames(String type, String property, String... values) {
        return properties(type).anyMatch(each -> Stream.of(values).anyMatch(value -> names(each, property, value)));
    }

    static boolean names(Properties resource, String property, String value) {
        JsonNode given = resource.only(property).json().path(property);
        return (given.isArray() ? given.valueStream() : Stream.of(given))
                .map(each -> each.asString(""))
                .anyMatch(text -> text.equals(value) || text.endsWith('/' + value));
    }
}
