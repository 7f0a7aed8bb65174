package io.gantry.control.services.ecs.api.definition;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Roles;
import io.gantry.control.services.ecs.api.common.ValidationErrors;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerRestartPolicy;
import software.amazon.awssdk.services.ecs.model.HealthCheck;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.MountPoint;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RepositoryCredentials;

/** Validates a container definition, and fills in ECS's defaults. */
final class ContainerRules {
    /** The container engine rejects less. */
    static final int MIN_MEMORY_MIB = 6;

    private static final int MAX_IMAGE_LENGTH = 255;
    private static final int MAX_IGNORED_EXIT_CODES = 50;
    private static final Pattern IMAGE = Pattern.compile("[\\w\\[][\\w./:#\\[\\]-]*");
    private static final Pattern USER = Pattern.compile("[^\\s:]+(:[^\\s:]+)?");
    private static final Pattern SECRET = Pattern.compile(
            "arn:aws[a-z-]*:secretsmanager:[a-z0-9-]+:[0-9]{12}:secret:[\\w/+=.@!-]{1,519}" + "|[\\w/+=.@!-]{1,512}");

    private final ContainerDefinition container;
    private final RegisterTaskDefinitionRequest task;
    private final Set<String> volumes;
    private final ValidationErrors errors;

    /**
     * The rules for a container.
     *
     * @param task the definition that it is part of
     * @param volumes names of the task's volumes
     */
    ContainerRules(ContainerDefinition container, RegisterTaskDefinitionRequest task, Set<String> volumes) {
        this.container = container;
        this.task = task;
        this.volumes = volumes;
        this.errors = ValidationErrors.ofDefinition(container.name());
    }

    static void name(ContainerDefinition container) {
        String name = container.name();
        if (name == null || name.isEmpty()) {
            throw ApiErrors.client("Container.name should not be null or empty.");
        }
        if (!Refs.NAME.matcher(name).matches()) {
            throw ApiErrors.client("Container.name contains invalid characters.");
        }
        if (container.image() == null || container.image().isBlank()) {
            throw ApiErrors.client("Container.image should not be null or empty.");
        }
    }

    /** Validates the container, and returns it with defaults. */
    ContainerDefinition check() {
        Members.reject(container, errors.path(), errors.error(), "credentialSpecs");
        image();
        registry(container.repositoryCredentials());
        sizes();
        environment();
        SecretRules.check(container, errors);
        EnvironmentFiles.check(container.environmentFiles(), errors);
        GpuRules.check(container.resourceRequirements(), errors);
        mountPoints();
        restarts(container.restartPolicy());
        process();
        LogRules.check(container.logConfiguration(), errors);
        new LinuxRules(container, task, errors).check();
        NameRules.check(container, task.networkMode(), errors);
        var ports = new PortRules(errors, task.networkModeAsString());
        return container.toBuilder()
                .cpu(container.cpu() == null ? 0 : container.cpu())
                .essential(!Boolean.FALSE.equals(container.essential()))
                .portMappings(ports.check(container.portMappings()))
                .environment(List.copyOf(container.environment()))
                .mountPoints(List.copyOf(container.mountPoints()))
                .volumesFrom(List.copyOf(container.volumesFrom()))
                .systemControls(List.copyOf(container.systemControls()))
                .healthCheck(healthCheck())
                .build();
    }

    private RuntimeException invalid(String what) {
        return errors.invalid(what);
    }

    private void image() {
        String image = container.image();
        int at = image.indexOf('@');
        String name = at < 0 ? image : image.substring(0, at);
        if (name.length() > MAX_IMAGE_LENGTH || !IMAGE.matcher(name).matches()) {
            throw ApiErrors.client("Container.image contains invalid characters.");
        }
        if (at >= 0 && !image.substring(at + 1).matches("sha256:[0-9a-f]{64}")) {
            throw invalid("The digest of the image must be 'sha256:' and 64 hexadecimal digits.");
        }
    }

    /** The registry's password is read under the execution role, which must thus be there. */
    private void registry(@Nullable RepositoryCredentials credentials) {
        if (credentials == null) {
            return;
        }
        if (!SECRET.matcher(credentials.credentialsParameter()).matches()) {
            throw invalid("'credentialsParameter' must be the ARN or the name of a secret: '"
                    + credentials.credentialsParameter()
                    + "'.");
        }
        if (Roles.given(task.executionRoleArn()) == null) {
            throw ApiErrors.client("Private repository authentication requires that the task definition specify a"
                    + " value for executionRoleArn.");
        }
    }

    private void sizes() {
        Integer memory = container.memory();
        Integer reservation = container.memoryReservation();
        errors.atLeast("cpu", container.cpu(), 0);
        errors.atLeast("memory", memory, MIN_MEMORY_MIB);
        errors.atLeast("memoryReservation", reservation, MIN_MEMORY_MIB);
        errors.atLeast("startTimeout", container.startTimeout(), 0);
        errors.atLeast("stopTimeout", container.stopTimeout(), 0);
        if (memory != null && reservation != null && reservation > memory) {
            throw invalid("'memoryReservation' must not be greater than 'memory'.");
        }
    }

    private void restarts(@Nullable ContainerRestartPolicy policy) {
        if (policy == null) {
            return;
        }
        errors.within("restartAttemptPeriod", policy.restartAttemptPeriod(), 60, 1_800);
        if (policy.ignoredExitCodes().size() > MAX_IGNORED_EXIT_CODES) {
            throw invalid("There can be at most 50 ignoredExitCodes.");
        }
    }

    private void process() {
        errors.absolute("workingDirectory", emptyToNull(container.workingDirectory()));
        String user = emptyToNull(container.user());
        if (user != null && !USER.matcher(user).matches()) {
            throw invalid("'user' must be a user, or a user and a group: '" + user + "'.");
        }
    }

    private static @Nullable String emptyToNull(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }

    private void environment() {
        for (KeyValuePair variable : container.environment()) {
            if (variable.name() == null || variable.name().isEmpty()) {
                throw invalid("The name of an environment variable must not be null or empty.");
            }
        }
    }

    private void mountPoints() {
        for (MountPoint mount : container.mountPoints()) {
            if (mount.sourceVolume() == null || !volumes.contains(mount.sourceVolume())) {
                throw ApiErrors.client("Unknown volume '" + mount.sourceVolume() + "'.");
            }
            if (mount.containerPath() == null || mount.containerPath().isBlank()) {
                throw invalid("The containerPath of a mount point must not be null or empty.");
            }
            errors.absolute("containerPath", mount.containerPath());
        }
    }

    private @Nullable HealthCheck healthCheck() {
        HealthCheck check = container.healthCheck();
        if (check == null) {
            return null;
        }
        List<String> command = check.command();
        if (command.isEmpty()
                || command.getFirst().isBlank()
                || command.getFirst().equals("NONE")
                || command.equals(List.of("CMD"))
                || command.equals(List.of("CMD-SHELL"))) {
            throw invalid("A health check must have a command to run.");
        }
        return check.toBuilder()
                .interval(within("interval", check.interval(), 5, 300, 30))
                .timeout(within("timeout", check.timeout(), 2, 120, 5))
                .retries(within("retries", check.retries(), 1, 10, 3))
                .startPeriod(check.startPeriod() == null ? null : within("startPeriod", check.startPeriod(), 0, 300, 0))
                .build();
    }

    private int within(String member, @Nullable Integer value, int min, int max, int standard) {
        if (value == null) {
            return standard;
        }
        if (value < min || value > max) {
            throw invalid("The " + member + " of a health check must be between " + min + " and " + max + ".");
        }
        return value;
    }
}
