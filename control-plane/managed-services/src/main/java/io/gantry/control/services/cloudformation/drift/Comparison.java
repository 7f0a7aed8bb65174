package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.drift.Differences.Difference;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.types.ResourceReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.resourcegroupstaggingapi.model.GetResourcesRequest;
import software.amazon.awssdk.utils.builder.Buildable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Collects what the rule of a type finds about one resource. A property that the rule does not compare keeps the
 * resource from being in sync.
 */
final class Comparison {
    private static final Pattern NOT_FOUND = Pattern.compile(".*(NotFound|DoesNotExist|NonExistent).*|NoSuch.*");

    /** The resource does not exist. */
    static final class DeletedException extends RuntimeException {}

    /** What the comparisons of one detection share. */
    record Environment(UnaryOperator<SdkPojo> calls, State state, AccountRegion region, ManagedResources managed) {}

    /** A property that was compared. */
    record Compared(JsonNode expected, JsonNode actual, List<Difference> differences) {}

    private final Environment environment;
    private final PhysicalResource resource;
    private final ObjectNode attributes;
    private final Properties expected;
    private final Set<String> pending;
    private final Set<String> unchecked = new TreeSet<>();
    private final Map<String, Compared> compared = new TreeMap<>();

    Comparison(Environment environment, PhysicalResource resource, ObjectNode attributes, Properties expected) {
        this.environment = environment;
        this.resource = resource;
        this.attributes = attributes;
        this.expected = expected;
        this.pending = new TreeSet<>(expected.json().propertyNames());
    }

    String id() {
        return resource.id();
    }

    String attribute(String name) {
        return attributes.path(name).asString("");
    }

    /** The properties as the type's steps see them. */
    Properties expected() {
        return expected;
    }

    ManagedResources managed() {
        return environment.managed();
    }

    State state() {
        return environment.state();
    }

    AccountRegion region() {
        return environment.region();
    }

    Map<String, Compared> compared() {
        return compared;
    }

    List<String> notCompared() {
        return Stream.concat(pending.stream(), unchecked.stream()).distinct().toList();
    }

    /** The response to a request or its builder; missing if what it names does not exist. */
    JsonNode read(SdkPojo request) {
        try {
            return Values.of(environment
                    .calls()
                    .apply(request instanceof Buildable builder ? (SdkPojo) builder.build() : request));
        } catch (AwsServiceException error) {
            if (NOT_FOUND.matcher(error.awsErrorDetails().errorCode()).matches()) {
                return MissingNode.getInstance();
            }
            throw error;
        }
    }

    /** The part of a response at a JSON pointer, without which the resource counts as deleted. */
    JsonNode require(SdkPojo request, String pointer) {
        JsonNode found = read(request).at(pointer);
        if (Differences.isAbsent(found)) {
            throw new DeletedException();
        }
        return found;
    }

    /** The items of all pages of a listing. */
    List<JsonNode> list(Function<@Nullable String, SdkPojo> request, String items, String next) {
        var all = new ArrayList<JsonNode>();
        String token = null;
        do {
            JsonNode page = read(request.apply(token));
            page.path(items).forEach(all::add);
            token = page.path(next).asString("");
        } while (!token.isEmpty());
        return all;
    }

    /** The model that the type's {@link ResourceReader} finds. */
    JsonNode model() {
        var found = Objects.requireNonNull(ResourceReader.find(resource.type()))
                .read(environment.calls(), region().region(), id());
        if (found == null) {
            throw new DeletedException();
        }
        return Values.of(found.model());
    }

    /** Compares each remaining property with the model's member of its name. */
    void members(JsonNode model) {
        for (String name : List.copyOf(pending)) {
            JsonNode actual = Values.member(model, name);
            if (!actual.isMissingNode()) {
                member(name, null, actual);
            }
        }
    }

    /**
     * Compares a property with a member of a model.
     *
     * @param otherwise expected if the template has no such property; null to compare nothing then
     */
    void member(String name, @Nullable Object otherwise, JsonNode actual) {
        JsonNode wanted = expected.has(name) ? expected.only(name).json().path(name) : Values.of(otherwise);
        pending.remove(name);
        if (!wanted.isNull()) {
            add(name, wanted, actual, Differences.withModel('/' + name, wanted, actual, region().account()));
        }
    }

    /** Compares two whole values under the name of a property. */
    void exactly(String name, @Nullable Object wanted, @Nullable Object actual) {
        add(
                name,
                Values.of(wanted),
                Values.of(actual),
                Differences.exact('/' + name, Values.of(wanted), Values.of(actual)));
    }

    /** Compares a property that is a JSON document. Without the property, there must be none. */
    void document(String name, JsonNode text) {
        exactly(name, Values.document(expected.document(name)), Values.document(text.asString("")));
    }

    /** Compares a document with its copies in other resources. The resource is deleted if there is none. */
    void copies(String name, List<JsonNode> documents) {
        if (documents.stream().allMatch(JsonNode::isNull)) {
            throw new DeletedException();
        }
        for (JsonNode actual : documents) {
            if (!differs(name)) {
                exactly(name, Values.document(expected.document(name)), actual);
            }
        }
    }

    /** Compares the entries that a map, or a list of keys and values, has in the template. */
    void entries(String name, JsonNode pairs) {
        Map<String, String> actual = Values.pairs(pairs, "Key", "Value");
        actual.keySet().retainAll(expected.map(name).keySet());
        exactly(name, expected.map(name), actual);
    }

    /** Compares all tags, except those that services add. */
    void tags(JsonNode pairs) {
        Map<String, String> actual = Values.pairs(pairs, "Key", "Value");
        Map<String, String> wanted = expected.map("Tags");
        actual.keySet().removeIf(key -> key.matches("aws:.*|AmazonECSManaged") && !wanted.containsKey(key));
        exactly("Tags", wanted, actual);
    }

    /** The same through the Tagging API, for a resource whose description has no tags. */
    void tagsOf(String arn) {
        try {
            tags(read(GetResourcesRequest.builder().resourceARNList(arn)).at("/ResourceTagMappingList/0/Tags"));
        } catch (AwsServiceException error) {
            if (!isDenial(error)) {
                throw error;
            }
            cannotCheck("Tags");
        }
    }

    static boolean isDenial(AwsServiceException error) {
        return error.awsErrorDetails().errorCode().matches("AccessDenied.*|Unauthorized.*|AuthorizationError");
    }

    /** For properties that cannot drift: they identify the resource, or only steer a change of it. */
    void ignore(String... names) {
        List.of(names).forEach(pending::remove);
    }

    void cannotCheck(String name) {
        pending.remove(name);
        compared.remove(name);
        unchecked.add(name);
    }

    boolean differs(String name) {
        Compared result = compared.get(name);
        return result != null && !result.differences().isEmpty();
    }

    private void add(String name, JsonNode wanted, JsonNode actual, Differences differences) {
        pending.remove(name);
        differences.unknown().forEach(path -> unchecked.add(path.substring(1)));
        compared.put(name, new Compared(wanted, actual, differences.found()));
    }
}
