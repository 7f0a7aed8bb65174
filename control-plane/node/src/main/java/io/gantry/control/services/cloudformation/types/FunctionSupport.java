package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.BoundTemplate.Resource;
import io.gantry.control.services.cloudformation.template.TemplateException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * Decides which Lambda functions a template may have. Gantry runs none, so a function must only
 * back custom resources: those that Gantry implements, or any if it has a webhook.
 */
public final class FunctionSupport {
    private FunctionSupport() {}

    /** Throws a {@link TemplateException} that names each function which would have to run. */
    public static void validate(
            BoundTemplate template, Set<String> skipped, Predicate<String> hasWebhook) {
        List<String> unsupported = unsupported(template, skipped, hasWebhook);
        if (!unsupported.isEmpty()) {
            throw new TemplateException(
                    ("Gantry cannot run the %s resources %s. A function is accepted if it only backs custom resources,"
                                    + " and the setting 'functions' has a webhook for its FunctionName or, without one, its logical id.")
                            .formatted(CustomTypes.FUNCTION, unsupported));
        }
    }

    /** The logical ids of the functions that would have to run. */
    public static List<String> unsupported(
            BoundTemplate template, Set<String> skipped, Predicate<String> hasWebhook) {
        var users = new HashMap<String, List<Resource>>();
        for (Resource resource : template.resources().values()) {
            // The CDK names a log group after each function, and policies name functions.
            if (!resource.type().matches("AWS::Logs::LogGroup|AWS::IAM::.*")) {
                resource.dependencies()
                        .forEach(
                                id ->
                                        users.computeIfAbsent(id, _ -> new ArrayList<>())
                                                .add(resource));
            }
        }
        return template.resources().values().stream()
                .filter(
                        resource ->
                                resource.type().equals(CustomTypes.FUNCTION)
                                        && !skipped.contains(resource.logicalId()))
                .filter(
                        function ->
                                !isSupported(
                                        function,
                                        users.getOrDefault(function.logicalId(), List.of()),
                                        skipped,
                                        hasWebhook))
                .map(Resource::logicalId)
                .toList();
    }

    private static boolean isSupported(
            Resource function,
            List<Resource> users,
            Set<String> skipped,
            Predicate<String> hasWebhook) {
        JsonNode name = function.properties().path("FunctionName");
        // A name that is not known yet is validated when its custom resource is created.
        boolean webhook = name.isNull() || hasWebhook.test(name.asString(function.logicalId()));
        return !users.isEmpty()
                && users.stream()
                        .filter(user -> !skipped.contains(user.logicalId()))
                        .map(Resource::type)
                        .allMatch(
                                type -> {
                                    boolean custom = type.startsWith("Custom::");
                                    return (custom && ResourceTypes.names().contains(type))
                                            || (webhook
                                                    && (custom
                                                            || type.equals(CustomTypes.RESOURCE)));
                                });
    }
}
