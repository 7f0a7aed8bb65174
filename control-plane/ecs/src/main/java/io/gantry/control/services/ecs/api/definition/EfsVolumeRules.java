package io.gantry.control.services.ecs.api.definition;

import io.gantry.common.model.FileSystemMount;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.EFSAuthorizationConfig;
import software.amazon.awssdk.services.ecs.model.EFSAuthorizationConfigIAM;
import software.amazon.awssdk.services.ecs.model.EFSTransitEncryption;
import software.amazon.awssdk.services.ecs.model.EFSVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Volume;

/** Validates {@code efsVolumeConfiguration}. The file system need not exist before a task starts. */
final class EfsVolumeRules {
    private static final int MAX_PORT = 65_535;

    private EfsVolumeRules() {}

    /** The validation error of a volume, or null. */
    static @Nullable String violation(Volume volume) {
        EFSVolumeConfiguration efs = volume.efsVolumeConfiguration();
        if (efs == null) {
            return null;
        }
        if (volume.host() != null
                || volume.dockerVolumeConfiguration() != null
                || Boolean.TRUE.equals(volume.configuredAtLaunch())) {
            return "'efsVolumeConfiguration' cannot be combined with another configuration.";
        }
        if (efs.fileSystemId() == null || efs.fileSystemId().isBlank()) {
            return "'fileSystemId' is required.";
        }
        Integer port = efs.transitEncryptionPort();
        if (port != null && (port < 0 || port > MAX_PORT)) {
            return "'transitEncryptionPort' must be between 0 and " + MAX_PORT + '.';
        }
        List<String> path;
        try {
            path = FileSystemMount.parsePath(Objects.requireNonNullElse(efs.rootDirectory(), ""));
        } catch (IllegalArgumentException invalid) {
            return "'rootDirectory' " + invalid.getMessage() + '.';
        }
        EFSAuthorizationConfig authorization = efs.authorizationConfig();
        if (authorization == null) {
            return null;
        }
        boolean accessPoint = authorization.accessPointId() != null
                && !authorization.accessPointId().isEmpty();
        if (accessPoint && !path.isEmpty()) {
            return "With an access point, 'rootDirectory' must be omitted or '/'.";
        }
        return (accessPoint || authorization.iam() == EFSAuthorizationConfigIAM.ENABLED)
                        && efs.transitEncryption() != EFSTransitEncryption.ENABLED
                ? "An access point or IAM authorization requires 'transitEncryption' ENABLED."
                : null;
    }
}
