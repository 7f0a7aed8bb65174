package io.gantry.control.services.cloudformation.types;

import io.gantry.common.model.Wildcard;
import io.gantry.control.aws.FunctionArns;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.autoscaling.core.GroupAutomation;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.BoundTemplate.Resource;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides which resources of a template are not created.
 *
 * @param types the operator's list, with wildcards
 */
public record SkipRules(List<String> types, TypeWaivers waivers) {
    public static final SkipRules NONE = new SkipRules(List.of());

    private static final String LISTED = "Skipped: the setting skipped-resource-types lists its type.";
    private static final String DRAINS =
            "Not needed: Gantry drains the instances of a group with a termination hook itself.";

    /** The custom resources of AWS's published patterns for EC2 capacity. */
    private static final Map<String, String> UNNEEDED = Map.of(
            "Custom::AsgDestroyer",
            "Not needed: a stack terminates the instances of a group that it deletes.",
            "Custom::CustomEniTrunking",
            "Not needed: an instance has no limit of network interfaces.");

    public SkipRules(List<String> types) {
        this(types, new TypeWaivers(List.of()));
    }

    /** The same with the waivers of an installation. */
    public SkipRules in(State root) {
        return new SkipRules(types, TypeWaivers.of(root));
    }

    /** The reasons, by logical id. */
    public Map<String, String> of(BoundTemplate template, Predicate<String> hasWebhook) {
        var reasons = new TreeMap<String, String>();
        Collection<Resource> all = template.resources().values();
        boolean hooked = all.stream()
                .anyMatch(each -> each.type().startsWith("AWS::AutoScaling::")
                        && each.properties().toString().contains(GroupAutomation.TERMINATING));
        for (Resource resource : all) {
            if (types.stream()
                    .anyMatch(pattern -> Wildcard.FILTER.compile(pattern).test(resource.type()))) {
                reasons.put(resource.logicalId(), LISTED);
            } else if (waivers.ofType(resource.type()) != null
                    && (ResourceTypes.find(resource.type()) == null
                            || WaitTypes.isSignalledByUserData(template, resource))) {
                reasons.put(resource.logicalId(), "Skipped: the operator has waived its type.");
            } else if (UNNEEDED.containsKey(resource.type()) && !isMapped(template, resource, hasWebhook)) {
                reasons.put(resource.logicalId(), UNNEEDED.get(resource.type()));
            } else if (hooked
                    && (drainsInstances(template, resource)
                            || (resource.type().matches("AWS::Lambda::Permission|AWS::SNS::Subscription")
                                    && resource.dependencies().stream()
                                            .map(reasons::get)
                                            .anyMatch(DRAINS::equals)))) {
                reasons.put(resource.logicalId(), DRAINS);
            }
        }
        return reasons;
    }

    /** Recognizes the function of the CDK's drain hook, and those like it, by its inline code. */
    private static boolean drainsInstances(BoundTemplate template, Resource resource) {
        String code = template.template()
                .json()
                .path("Resources")
                .path(resource.logicalId())
                .at("/Properties/Code/ZipFile")
                .toString();
        return resource.type().equals(CustomTypes.FUNCTION)
                && code.contains("DRAINING")
                && code.replace("_", "").toLowerCase(Locale.ROOT).contains("completelifecycleaction");
    }

    /** Whether the operator serves the function of a custom resource. */
    private static boolean isMapped(BoundTemplate template, Resource custom, Predicate<String> hasWebhook) {
        String name = FunctionArns.name(custom.properties().path("ServiceToken").asString(""));
        return name != null
                ? hasWebhook.test(name)
                : template.resources().values().stream()
                        .filter(each -> each.type().equals(CustomTypes.FUNCTION)
                                && custom.dependencies().contains(each.logicalId()))
                        .anyMatch(each -> hasWebhook.test(
                                each.properties().path("FunctionName").asString(each.logicalId())));
    }
}
