package io.gantry.control.services.ecs.api.definition;

import io.gantry.common.model.SecretReference;
import io.gantry.control.services.ecs.api.common.ValidationErrors;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.Secret;

/** Validates the {@code secrets} and {@code secretOptions} of a container. */
final class SecretRules {
    private static final Pattern PARAMETER = Pattern.compile("(arn:aws[a-z-]*:ssm:[a-z0-9-]+:([0-9]{12})?:parameter/)?"
            + "([\\w./-]{1,1011}|/?aws/reference/secretsmanager/[\\w./+=@-]{1,512})(:[\\w.-]{1,100})?");

    private SecretRules() {}

    static void check(ContainerDefinition container, ValidationErrors errors) {
        check(container.secrets(), errors);
        for (Secret secret : container.secrets()) {
            if (container.environment().stream().anyMatch(each -> secret.name().equals(each.name()))) {
                throw errors.invalid("The secret '" + secret.name() + "' has the name of an environment variable.");
            }
        }
        LogConfiguration logging = container.logConfiguration();
        if (logging != null) {
            check(logging.secretOptions(), errors);
            if (!logging.secretOptions().isEmpty() && "awslogs".equals(logging.logDriverAsString())) {
                throw errors.invalid("The log driver awslogs takes no secretOptions.");
            }
        }
    }

    private static void check(List<Secret> secrets, ValidationErrors errors) {
        var names = new HashSet<String>();
        for (Secret secret : secrets) {
            String name = secret.name();
            if (name == null || name.isEmpty() || name.contains("=") || name.contains("\0")) {
                throw errors.invalid("The name of a secret must not be empty or contain '=' or NUL.");
            }
            if (!names.add(name)) {
                throw errors.invalid("Duplicate secret name '" + name + "'.");
            }
            // The text is not quoted: it may be a value that was pasted by mistake.
            String from = Objects.requireNonNullElse(secret.valueFrom(), "");
            if (SecretReference.parse(from) == null && !PARAMETER.matcher(from).matches()) {
                throw errors.invalid("The valueFrom of secret '"
                        + name
                        + "' must be the name or ARN of a parameter, or the ARN of a secret,"
                        + " optionally followed by :json-key:version-stage:version-id with"
                        + " all three colons.");
            }
        }
    }
}
