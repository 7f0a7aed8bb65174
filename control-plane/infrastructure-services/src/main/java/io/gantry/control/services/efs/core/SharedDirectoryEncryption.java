package io.gantry.control.services.efs.core;

import io.gantry.common.model.FileSystemKey;
import io.gantry.control.aws.core.EncryptionWaiver;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads what the operator has declared about the shared directory, which Gantry itself does not encrypt.
 *
 * @param workers the attributes of each
 */
public record SharedDirectoryEncryption(List<Map<String, String>> workers) {
    /** For the table of operations. */
    public static final String ACCEPTED = "where the shared directory is encrypted";

    private Stream<Map<String, String>> undeclared() {
        return workers.stream()
                .filter(each ->
                        each.containsKey(FileSystemKey.CAPABILITY) && !each.containsKey(FileSystemKey.ENCRYPTED));
    }

    /** Whether some worker has a shared directory that is not declared encrypted. */
    public boolean isMissing() {
        return undeclared().findAny().isPresent();
    }

    /** Why a file system cannot be encrypted; null if it is. */
    public @Nullable String violationAtRest() {
        return !isMissing() && workers.stream().anyMatch(each -> each.containsKey(FileSystemKey.ENCRYPTED))
                ? null
                : "The file system cannot be encrypted, because the workers' shared directory is not declared as encrypted. "
                        + EncryptionWaiver.FILE_SYSTEMS.remedy();
    }

    /** Why the traffic of a mount would be plain text; null if it is encrypted or stays on its machine. */
    public @Nullable String violationInTransit() {
        return undeclared().noneMatch(each -> each.containsKey(FileSystemKey.REMOTE))
                ? null
                : "The volume has transitEncryption, but a worker reaches the shared directory through a network. "
                        + EncryptionWaiver.FILE_SYSTEMS.remedy();
    }
}
