package io.gantry.control.services.cloudformation.deployment;

import io.gantry.common.model.Arn;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.PseudoParameters;
import io.gantry.control.services.cloudformation.template.Template;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parameter of a revision.
 *
 * @param resolved what Parameter Store held, for an SSM type
 */
public record ParameterValue(
        String key, String value, @Nullable String resolved, boolean noEcho) {
    /** What Ref returns. */
    public String effective() {
        return resolved == null ? value : resolved;
    }

    /** The NoEcho values, also as items of a list and as Fn::Base64 gives them. */
    public static List<String> secrets(List<ParameterValue> parameters) {
        var secrets = new LinkedHashSet<String>();
        for (ParameterValue parameter : parameters) {
            if (parameter.noEcho) {
                String text = parameter.effective();
                secrets.add(text);
                secrets.add(Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
                Stream.of(text.split(",", -1)).map(String::strip).forEach(secrets::add);
            }
        }
        return List.copyOf(secrets);
    }

    /** Binds a template to a stack and its parameters. */
    public static BoundTemplate bind(
            Template template, StackRow.Header stack, List<String> notificationArns, List<ParameterValue> parameters) {
        Arn arn = Objects.requireNonNull(Arn.parse(stack.id()));
        return template.bind(
                new PseudoParameters(arn.account(), arn.region(), stack.name(), stack.id(), notificationArns),
                parameters.stream().collect(Collectors.toMap(ParameterValue::key, ParameterValue::effective)));
    }
}
