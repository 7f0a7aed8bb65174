package io.gantry.control.services.cloudformation.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.services.cloudformation.template.Template;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a user must acknowledge because a template has IAM resources of these types. */
record RequiredCapability(List<String> types, boolean named) {
    private static final String IAM = "CAPABILITY_IAM";
    private static final String NAMED_IAM = "CAPABILITY_NAMED_IAM";

    static RequiredCapability of(Template template) {
        List<Template.Resource> iam = template.resources().values().stream()
                .filter(each -> each.type().startsWith("AWS::IAM::"))
                .toList();
        return new RequiredCapability(
                iam.stream().map(Template.Resource::type).distinct().toList(),
                iam.stream().anyMatch(RequiredCapability::hasCustomName));
    }

    private static boolean hasCustomName(Template.Resource resource) {
        return resource.type().matches("AWS::IAM::(Role|User|Group|ManagedPolicy|InstanceProfile)")
                && resource.json().path("Properties").has(resource.type().substring("AWS::IAM::".length()) + "Name");
    }

    List<String> names() {
        return types.isEmpty() ? List.of() : List.of(named ? NAMED_IAM : IAM);
    }

    @Nullable String reason() {
        return types.isEmpty() ? null : "The following resource(s) require capabilities: " + types;
    }

    void validate(List<String> given) {
        if (!given.contains(NAMED_IAM) && !given.containsAll(names())) {
            throw AwsErrors.of("InsufficientCapabilitiesException", "Requires capabilities : " + names());
        }
    }
}
