package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.BoundTemplate.Resource;
import java.util.List;
import java.util.function.Predicate;

/** Finds the functions of a template that need not be created. */
public final class FunctionSupport {
    private FunctionSupport() {}

    /**
     * Whether a function only backs resources that are skipped, or custom resources that Gantry implements. For a
     * lifecycle hook, whether its topic leads to a function that is skipped.
     */
    public static boolean isUnused(BoundTemplate template, String logicalId, Predicate<String> skipped) {
        Resource subject = template.resources().get(logicalId);
        if (subject != null && subject.type().equals("AWS::AutoScaling::LifecycleHook")) {
            return subject.dependencies().stream().anyMatch(topic -> leadsToSkipped(template, topic, skipped));
        }
        // The CDK names a log group after each function, and policies name functions.
        List<Resource> users = template.resources().values().stream()
                .filter(each -> each.dependencies().contains(logicalId)
                        && !each.type().matches("AWS::Logs::LogGroup|AWS::IAM::.*"))
                .toList();
        return !users.isEmpty()
                && users.stream()
                        .allMatch(user ->
                                skipped.test(user.logicalId()) || isBuiltInCustomResourceOf(template, logicalId, user));
    }

    /** A topic has its subscriptions inline, or they are resources that refer to it. */
    private static boolean leadsToSkipped(BoundTemplate template, String topic, Predicate<String> skipped) {
        return template.resources().values().stream()
                .filter(each -> each.type().startsWith("AWS::SNS::")
                        && (each.logicalId().equals(topic)
                                || each.dependencies().contains(topic)))
                .anyMatch(each -> each.dependencies().stream().anyMatch(skipped));
    }

    private static boolean isBuiltInCustomResourceOf(BoundTemplate template, String logicalId, Resource user) {
        return user.type().startsWith("Custom::")
                && ResourceTypes.names().contains(user.type())
                && template.template()
                        .json()
                        .path("Resources")
                        .path(user.logicalId())
                        .at("/Properties/ServiceToken")
                        .toString()
                        .matches(".*\\b" + logicalId + "\\b.*");
    }
}
