package io.gantry.launcher.check;

import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.DynamicReference;
import io.gantry.control.services.cloudformation.template.Lookups;
import io.gantry.control.services.cloudformation.template.Parameter;
import io.gantry.control.services.cloudformation.template.PseudoParameters;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.types.ResourceTypes;
import io.gantry.control.services.cloudformation.types.SkipRules;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks a CloudFormation template with the validation of CreateStack, and then by creating its resources in memory.
 */
final class TemplateCheck {
    private static final Map<String, String> ECS_OPERATIONS = Map.of(
            "AWS::ECS::TaskDefinition", DefinitionCheck.OPERATION,
            "AWS::ECS::Service", "CreateService",
            "AWS::ECS::Cluster", "CreateCluster",
            "AWS::ECS::TaskSet", "CreateTaskSet",
            "AWS::ECS::CapacityProvider", "CreateCapacityProvider");

    /** A loop may depend on the region, and cannot stay undecided. */
    private static final PseudoParameters FOR_LOOPS =
            new PseudoParameters(OfflineNode.ACCOUNT, "us-east-1", "check", null, List.of());

    private TemplateCheck() {}

    /** A parameter with neither a value nor a default is unknown, and decides no condition. */
    static List<Finding> check(Template template, Map<String, String> given) {
        var values = new HashMap<String, String>();
        for (Parameter parameter : template.parameters().values()) {
            String value = given.containsKey(parameter.name()) ? given.get(parameter.name()) : parameter.defaultValue();
            if (value != null
                    && (!parameter.isSsmValue()
                            || (given.containsKey(parameter.name())
                                    && parameter.type().contains("List")))) {
                if (given.containsKey(parameter.name())) {
                    parameter.validate(value);
                }
                values.put(parameter.name(), value);
            }
        }
        BoundTemplate bound =
                template.bind(template.json().has("Resources") ? PseudoParameters.UNKNOWN : FOR_LOOPS, values);
        Map<String, List<String>> problems = bound.problems(ResourceTypes::find);
        Map<String, String> skipped = SkipRules.NONE.of(bound, _ -> false);

        var findings = new LinkedHashMap<String, Finding.Resource>();
        var deployed = new HashMap<String, Finding.Resource>();
        for (String id : bound.template().resources().keySet()) {
            BoundTemplate.Resource declared = bound.resources().get(id);
            if (declared == null) {
                continue;
            }
            var resource = new Finding.Resource(id, declared.type());
            findings.put(id, resource);
            String condition =
                    Objects.requireNonNull(bound.template().resources().get(id)).condition();
            if (condition != null && !bound.conditions().containsKey(condition)) {
                resource.onlyIf("the condition %s holds".formatted(condition));
            }
            if (skipped.containsKey(id)) {
                resource.stored(skipped.get(id), "");
            } else {
                check(declared, ResourceTypes.find(declared.type()), problems.getOrDefault(id, List.of()), resource);
                deployed.put(id, resource);
            }
        }
        try (var node = new OfflineNode(
                OfflineNode.regionOf(bound.template().json().path("Resources").toString()))) {
            new TemplateRun(node).run(bound, values, deployed);
        }
        return findings.values().stream()
                .flatMap(resource -> resource.findings().stream())
                .toList();
    }

    private static void check(
            BoundTemplate.Resource declared,
            @Nullable ResourceHandler handler,
            List<String> problems,
            Finding.Resource resource) {
        if (handler == null) {
            String service = declared.type().substring(0, declared.type().lastIndexOf(':') + 1);
            resource.missing(
                    "",
                    Advice.forTemplate(
                            declared.type(),
                            !service.isEmpty()
                                    && ResourceTypes.names().stream().anyMatch(name -> name.startsWith(service))));
            return;
        }
        if (!BoundTemplate.hasSnapshots(declared.type())
                && (declared.deletionPolicy() == BoundTemplate.Policy.SNAPSHOT
                        || declared.updateReplacePolicy() == BoundTemplate.Policy.SNAPSHOT)) {
            resource.missing("The policy Snapshot is not supported.", "Use Retain or Delete.");
        }
        problems.forEach(problem -> resource.missing(problem, Advice.CORRECT));
        List<String> ignored = declared.properties().propertyNames().stream()
                .filter(handler::isWithoutEffect)
                .toList();
        ignored.forEach(name -> resource.stored(name, Advice.WITHOUT_EFFECT));
        String operation = ECS_OPERATIONS.get(declared.type());
        if (operation != null && problems.isEmpty()) {
            ObjectNode request = DynamicReference.resolveAll(declared.properties(), Lookups.UNKNOWN)
                    .without(ignored);
            MemberCheck.check("ecs:" + operation, request, resource);
            if (operation.equals(DefinitionCheck.OPERATION)) {
                request.putIfAbsent("Family", request.nullNode());
                DefinitionCheck.validatePartial(request, resource);
            }
        }
    }
}
