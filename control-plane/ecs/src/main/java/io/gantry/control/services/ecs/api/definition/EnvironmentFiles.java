package io.gantry.control.services.ecs.api.definition;

import io.gantry.control.services.ecs.api.common.ValidationErrors;
import java.util.List;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.ecs.model.EnvironmentFile;

/** Validates environment files: S3 objects or, beyond ECS, files on the task's container instance. */
final class EnvironmentFiles {
    private static final int MAX_FILES = 10;
    private static final Pattern OBJECT =
            Pattern.compile("arn:aws[a-z-]*:s3:::[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]/.*\\.env");
    private static final Pattern LOCAL = Pattern.compile("(file://)?/[^/].*");

    private EnvironmentFiles() {}

    static void check(List<EnvironmentFile> files, ValidationErrors errors) {
        if (files.size() > MAX_FILES) {
            throw errors.invalid("There can be at most 10 environment files.");
        }
        for (EnvironmentFile file : files) {
            if (!isLocal(file) && !OBJECT.matcher(file.value()).matches()) {
                throw errors.invalid("An environment file must be the ARN of an S3 object with the extension"
                        + " .env, or a file:// URL or absolute path on the container"
                        + " instance: '"
                        + file.value()
                        + "'.");
            }
        }
    }

    /** Whether it is a file on the container instance. */
    static boolean isLocal(EnvironmentFile file) {
        return LOCAL.matcher(file.value()).matches();
    }
}
