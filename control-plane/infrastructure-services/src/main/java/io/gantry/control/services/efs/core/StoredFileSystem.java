package io.gantry.control.services.efs.core;

import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.efs.model.FileSystemDescription;
import software.amazon.awssdk.services.efs.model.LifecyclePolicy;

/**
 * A file system.
 *
 * @param description without the members that depend on the time, on tags or on other resources
 * @param automaticBackups whether its backup policy is ENABLED
 * @param policy the file system policy; null for the default one
 */
public record StoredFileSystem(
        FileSystemDescription description,
        List<LifecyclePolicy> lifecycle,
        boolean automaticBackups,
        @Nullable String policy) {

    public StoredFileSystem withDescription(FileSystemDescription changed) {
        return new StoredFileSystem(changed, lifecycle, automaticBackups, policy);
    }

    public StoredFileSystem withLifecycle(List<LifecyclePolicy> changed) {
        return new StoredFileSystem(description, List.copyOf(changed), automaticBackups, policy);
    }

    public StoredFileSystem withAutomaticBackups(boolean changed) {
        return new StoredFileSystem(description, lifecycle, changed, policy);
    }

    public StoredFileSystem withPolicy(@Nullable String changed) {
        return new StoredFileSystem(description, lifecycle, automaticBackups, changed);
    }
}
