package io.gantry.control.services.cloudformation.template;

import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A template with the values of its parameters. It has only the resources and outputs whose condition is not false.
 * Immutable. Every method throws {@link TemplateException}.
 */
public final class BoundTemplate {
    private static final int MAX_PROBLEMS = 10;

    /** The attributes of a resource that its type acts on, and reads as properties. */
    private static final Map<String, List<String>> ATTRIBUTES_AS_PROPERTIES = Map.of(
            "AWS::AutoScaling::AutoScalingGroup", List.of("UpdatePolicy", "CreationPolicy"),
            "AWS::EC2::Instance", List.of("CreationPolicy"),
            "AWS::CloudFormation::WaitCondition", List.of("CreationPolicy"));

    /** A DeletionPolicy or UpdateReplacePolicy. */
    public enum Policy {
        DELETE,
        RETAIN,
        RETAIN_EXCEPT_ON_CREATE,
        SNAPSHOT
    }

    /**
     * A resource that the stack has.
     *
     * @param dependencies the resources of DependsOn, Ref, Fn::GetAtt and Fn::Sub
     * @param properties as far as they are known without {@link Lookups}
     */
    public record Resource(
            String logicalId,
            String type,
            Set<String> dependencies,
            Policy deletionPolicy,
            Policy updateReplacePolicy,
            ObjectNode properties) {}

    /** An output; its value is null if it is not known yet. */
    public record Output(
            String key,
            @Nullable String value,
            @Nullable String description,
            @Nullable String exportName) {}

    private final Scope scope;
    private final Map<String, Resource> resources;
    private final List<Evaluator.Use> uses;
    private final Set<String> imports;

    private BoundTemplate(Scope scope) {
        this.scope = scope;
        var evaluator = new Evaluator(scope, Lookups.UNKNOWN);
        var active = new LinkedHashMap<String, Resource>();
        for (Template.Resource resource : scope.template().resources().values()) {
            if (scope.isActive(resource.condition())) {
                active.put(resource.logicalId(), bind(resource, evaluator));
            }
        }
        validateResolved(scope, evaluator.uses(), "Resources");
        var _ = outputs(scope, evaluator);
        validateResolved(scope, evaluator.uses(), "Outputs");
        resources = DependencyOrder.of(ImpliedDependencies.addTo(DependencyOrder.of(active)));
        uses = List.copyOf(evaluator.uses());
        imports = Collections.unmodifiableSet(evaluator.imports());
    }

    static BoundTemplate of(Template template, PseudoParameters pseudo, Map<String, String> values) {
        return new BoundTemplate(Scope.of(template, pseudo, values));
    }

    /** Validates the functions and references in every branch, whatever the parameters will be. */
    static void validateReferences(Template template) {
        Scope scope = Scope.of(template, PseudoParameters.UNKNOWN, Map.of());
        Conditions.validateRules(scope, Lookups.UNKNOWN);
        var _ = new BoundTemplate(scope.withUnknownConditions());
    }

    public Template template() {
        return scope.template();
    }

    /** By logical id; each resource comes after its dependencies. */
    public Map<String, Resource> resources() {
        return resources;
    }

    /** The conditions that the parameters decide. */
    public Map<String, Boolean> conditions() {
        return Collections.unmodifiableMap(scope.conditions());
    }

    /** The names of the exports that Fn::ImportValue reads. */
    public Set<String> imports() {
        return imports;
    }

    /**
     * Evaluates the properties of a resource. A value that is not known is a JSON null. Dynamic references stay as they
     * are written, so that the result can be stored and compared: pass it to {@link DynamicReference#resolveAll} before
     * use.
     */
    public ObjectNode properties(String logicalId, Lookups lookups) {
        return properties(
                Objects.requireNonNull(template().resources().get(logicalId)), Evaluator.ofResource(scope, lookups));
    }

    public List<Output> outputs(Lookups lookups) {
        return outputs(scope, new Evaluator(scope, lookups));
    }

    /**
     * Validates the rules, the types, the attributes and the properties, before anything is created.
     *
     * @param types the handler of a type; null if Gantry lacks it
     */
    public void validate(Function<String, @Nullable ResourceHandler> types) {
        validate(types, Set.of(), (_, properties) -> properties, Lookups.UNKNOWN);
    }

    /**
     * The same without the resources that are skipped, and with rules that may read the account.
     *
     * @param accepted removes the waived properties of a type
     */
    public void validate(
            Function<String, @Nullable ResourceHandler> types,
            Set<String> skipped,
            BiFunction<String, ObjectNode, ObjectNode> accepted,
            Lookups lookups) {
        Conditions.validateRules(scope, lookups);
        var missing = new TreeMap<String, List<String>>();
        resources.values().stream()
                .filter(resource -> types.apply(resource.type()) == null && !skipped.contains(resource.logicalId()))
                .forEach(resource -> missing.computeIfAbsent(resource.type(), _ -> new ArrayList<>())
                        .add(resource.logicalId()));
        if (!missing.isEmpty()) {
            throw TemplateException.format("Unrecognized resource types: %s. Gantry cannot create the resources %s."
                    .formatted(
                            missing.keySet(),
                            missing.values().stream().flatMap(List::stream).toList()));
        }
        Map<String, List<String>> problems = problems(types, accepted);
        problems.keySet().removeAll(skipped);
        if (!problems.isEmpty()) {
            throw TemplateException.format(problems.entrySet().stream()
                    .map(entry -> "[/Resources/%s] %s".formatted(entry.getKey(), String.join(" ", entry.getValue())))
                    .collect(Collectors.joining(" ")));
        }
    }

    /** The invalid properties and attributes of the resources whose type is known, by logical id. */
    public Map<String, List<String>> problems(Function<String, @Nullable ResourceHandler> types) {
        return problems(types, (_, properties) -> properties);
    }

    private Map<String, List<String>> problems(
            Function<String, @Nullable ResourceHandler> types, BiFunction<String, ObjectNode, ObjectNode> accepted) {
        var problems = new LinkedHashMap<String, List<String>>();
        Map<String, List<Evaluator.Use>> usesById =
                uses.stream().collect(Collectors.groupingBy(Evaluator.Use::logicalId));
        for (Resource resource : resources.values()) {
            ResourceHandler handler = types.apply(resource.type());
            if (handler == null) {
                continue;
            }
            var found = new ArrayList<String>();
            try {
                found.addAll(handler.validate(DynamicReference.resolveAll(
                        accepted.apply(resource.type(), resource.properties()), Lookups.UNKNOWN)));
            } catch (TemplateException malformed) {
                found.add(String.valueOf(malformed.getMessage()));
            }
            for (Evaluator.Use use : usesById.getOrDefault(resource.logicalId(), List.of())) {
                if (found.size() < MAX_PROBLEMS && use.attribute() != null && !handler.hasAttribute(use.attribute())) {
                    found.add("Requested attribute %s does not exist in schema for %s (Fn::GetAtt at %s)."
                            .formatted(use.attribute(), resource.type(), use.place()));
                }
            }
            if (!found.isEmpty()) {
                problems.put(resource.logicalId(), found);
            }
        }
        return problems;
    }

    private Resource bind(Template.Resource resource, Evaluator evaluator) {
        int firstUse = evaluator.uses().size();
        ObjectNode properties = properties(resource, evaluator);
        var dependencies = new TreeSet<String>();
        evaluator.uses().subList(firstUse, evaluator.uses().size()).forEach(use -> dependencies.add(use.logicalId()));
        resource.dependsOn().stream().filter(scope::hasResource).forEach(dependencies::add);
        return new Resource(
                resource.logicalId(),
                resource.type(),
                Collections.unmodifiableSet(dependencies),
                policy(resource, "DeletionPolicy", evaluator),
                policy(resource, "UpdateReplacePolicy", evaluator),
                properties);
    }

    private static ObjectNode properties(Template.Resource resource, Evaluator evaluator) {
        String place = "/Resources/" + resource.logicalId() + "/Properties";
        JsonNode value =
                evaluator.evaluateUnder(resource.condition(), resource.json().path("Properties"), place);
        ObjectNode properties =
                value.isNull() || value.isMissingNode() ? resource.json().objectNode() : Values.object(value, place);
        Evaluator.validateResourceSize(Values.size(properties), place);
        properties = InitMetadata.addTo(properties, resource, evaluator);
        for (String name : ATTRIBUTES_AS_PROPERTIES.getOrDefault(resource.type(), List.of())) {
            if (resource.json().has(name)) {
                String attribute = "/Resources/" + resource.logicalId() + '/' + name;
                JsonNode given = evaluator.evaluateUnder(
                        resource.condition(), resource.json().path(name), attribute);
                properties = given.isMissingNode()
                        ? properties
                        : properties.deepCopy().set(name, given);
            }
        }
        return properties;
    }

    private static Policy policy(Template.Resource resource, String name, Evaluator evaluator) {
        String place = "/Resources/" + resource.logicalId() + '/' + name;
        JsonNode value =
                evaluator.evaluateUnder(resource.condition(), resource.json().path(name), place);
        return switch (value.isMissingNode() ? null : Values.text(value, place)) {
            case null -> keepsSnapshotByDefault(resource.type()) ? Policy.SNAPSHOT : Policy.DELETE;
            case "Delete" -> Policy.DELETE;
            case "Retain" -> Policy.RETAIN;
            case "Snapshot" -> Policy.SNAPSHOT;
            case String text
            when text.equals("RetainExceptOnCreate") && name.equals("DeletionPolicy") -> Policy.RETAIN_EXCEPT_ON_CREATE;
            default ->
                throw TemplateException.format(
                        place,
                        "Unrecognized %s %s for resource %s".formatted(name, value.asString(), resource.logicalId()));
        };
    }

    private static List<Output> outputs(Scope scope, Evaluator evaluator) {
        var outputs = new ArrayList<Output>();
        var exports = new HashSet<String>();
        for (Template.Output output : scope.template().outputs().values()) {
            if (!scope.isActive(output.condition())) {
                continue;
            }
            String place = "/Outputs/" + output.key();
            JsonNode value =
                    evaluator.evaluateUnder(output.condition(), output.json().path("Value"), place + "/Value");
            int earlierUses = evaluator.uses().size();
            JsonNode name = evaluator.evaluateUnder(
                    output.condition(), output.json().path("Export").path("Name"), place + "/Export/Name");
            if (evaluator.uses().size() > earlierUses) {
                throw TemplateException.format(place, "The Name field of Export must not depend on any resources.");
            }
            String export = name.isMissingNode() ? null : Values.text(name, place + "/Export/Name");
            if (export != null && scope.isDecided(output.condition()) && !exports.add(export)) {
                throw TemplateException.format(
                        place, "The Outputs section contains duplicate Export names: [%s].".formatted(export));
            }
            if (!value.isMissingNode()) {
                outputs.add(
                        new Output(output.key(), Values.text(value, place + "/Value"), output.description(), export));
            }
        }
        return outputs;
    }

    private static void validateResolved(Scope scope, List<Evaluator.Use> uses, String section) {
        List<Evaluator.Use> unresolved =
                uses.stream().filter(use -> !scope.hasResource(use.logicalId())).toList();
        if (!unresolved.isEmpty()) {
            throw TemplateException.format("Unresolved resource dependencies %s in the %s block of the template [%s]"
                    .formatted(
                            unresolved.stream()
                                    .map(Evaluator.Use::logicalId)
                                    .distinct()
                                    .limit(MAX_PROBLEMS)
                                    .toList(),
                            section,
                            unresolved.getFirst().place()));
        }
    }

    /** Whether a type takes the policy Snapshot. */
    public static boolean hasSnapshots(String type) {
        return keepsSnapshotByDefault(type) || type.matches("AWS::ElastiCache::(CacheCluster|ReplicationGroup)");
    }

    private static boolean keepsSnapshotByDefault(String type) {
        return type.matches("AWS::RDS::DB(Instance|Cluster)");
    }
}
