package io.gantry.control.services.cloudformation.core;

import io.gantry.control.aws.core.Content;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stack.
 *
 * @param revision the latest; null until a change set is first executed
 * @param committed the one that a rollback returns to; null until a deployment has succeeded
 */
public record StackRow(
        Header header,
        Progress progress,
        StackOperation operation,
        @Nullable Revision revision,
        @Nullable Revision committed,
        @Nullable Content outputs,
        boolean terminationProtection) {
    /** What never changes. The id is the stack's ARN. */
    public record Header(
            String id,
            String name,
            long createdAtMillis,
            @Nullable String parentId,
            @Nullable String rootId) {}

    /**
     * The status.
     *
     * @param version changes with the status
     * @param updatedAtMillis when the last update began; 0 if there was none
     * @param cancellation why no further resource may be created or updated
     */
    public record Progress(
            Status status,
            @Nullable String reason,
            long version,
            long sinceMillis,
            long updatedAtMillis,
            @Nullable String cancellation) {}

    /** The key in an ARN: the name, a slash and a UUID. */
    public static String keyOf(String id) {
        return id.substring(id.indexOf('/') + 1);
    }

    public String key() {
        return keyOf(id());
    }

    public String id() {
        return header.id();
    }

    public String name() {
        return header.name();
    }

    public Status status() {
        return progress.status();
    }

    StackRow withProgress(Progress changed) {
        return new StackRow(header, changed, operation, revision, committed, outputs, terminationProtection);
    }

    StackRow withOperation(StackOperation changed) {
        return new StackRow(header, progress, changed, revision, committed, outputs, terminationProtection);
    }

    StackRow withRevision(@Nullable Revision changed) {
        return new StackRow(header, progress, operation, changed, committed, outputs, terminationProtection);
    }

    StackRow withProtection(boolean enabled) {
        return new StackRow(header, progress, operation, revision, committed, outputs, enabled);
    }

    StackRow withOutputs(@Nullable Content changed) {
        return new StackRow(header, progress, operation, revision, committed, changed, terminationProtection);
    }

    StackRow commit(@Nullable Content newOutputs) {
        return new StackRow(header, progress, operation, revision, revision, newOutputs, terminationProtection);
    }

    Stream<Revision> revisions() {
        return Stream.concat(Stream.ofNullable(revision), Stream.ofNullable(committed));
    }

    Stream<Content> contents() {
        return Stream.concat(revisions().flatMap(Revision::contents), Stream.ofNullable(outputs));
    }

    /** The status as users see it. An import is a creation or an update under another name. */
    public String statusName() {
        String name = status().name();
        return operation.imports()
                ? name.replaceFirst("^(CREATE_|UPDATE_|(?=ROLLBACK))", "IMPORT_")
                        .replace("COMPLETE_CLEANUP_", "")
                : name;
    }
}
