package io.gantry.control.services.cloudformation.core;

import io.gantry.control.aws.core.Content;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A logical resource of a stack.
 *
 * @param stack the stack's key
 * @param declaration null if the latest template does not have it
 * @param progress in the stack's current phase
 * @param change what is being done to it
 * @param report its last event; null before the first
 */
public record ResourceRow(
        String stack,
        String logicalId,
        long version,
        @Nullable Declaration declaration,
        Instances instances,
        Progress progress,
        @Nullable Change change,
        @Nullable Report report) {
    /** Whether a phase has handled a resource. */
    public enum Progress {
        PENDING,
        DONE,
        FAILED
    }

    /** What a change does. */
    public enum Action {
        CREATE,
        UPDATE,
        DELETE
    }

    /** The next step of a change: the creating or deleting call, configuration, or polling. */
    public enum Step {
        CALL,
        CONFIGURE,
        STABILIZE
    }

    /**
     * A creation or update of the current instance, or the deletion of the first obsolete one. It is stored before its
     * first call.
     *
     * @param previous the properties that an update starts from
     */
    public record Change(
            String token,
            Action action,
            Step step,
            @Nullable Content previous,
            long startedAtMillis) {
        Change at(Step next) {
            return new Change(token, action, next, previous, startedAtMillis);
        }
    }

    /** The status of a resource or stack, as users see it. */
    public record Report(
            String type,
            String physicalId,
            String status,
            @Nullable String reason,
            long atMillis) {}

    public String key() {
        return stack + '/' + logicalId;
    }

    /** The instance that the change is about. */
    public PhysicalResource subject() {
        return change != null && change.action() == Action.DELETE
                ? instances.obsolete().getFirst()
                : Objects.requireNonNull(instances.current());
    }

    ResourceRow with(Instances changed, Progress newProgress, @Nullable Change newChange) {
        return new ResourceRow(stack, logicalId, version, declaration, changed, newProgress, newChange, report);
    }

    ResourceRow withReport(Report changed) {
        return new ResourceRow(stack, logicalId, version, declaration, instances, progress, change, changed);
    }

    ResourceRow withDeclaration(@Nullable Declaration changed) {
        return new ResourceRow(stack, logicalId, version, changed, instances, progress, change, report);
    }

    ResourceRow withVersion(long changed) {
        return new ResourceRow(stack, logicalId, changed, declaration, instances, progress, change, report);
    }

    Stream<Content> contents() {
        return Stream.concat(
                instances.all().flatMap(PhysicalResource::contents),
                Stream.ofNullable(change == null ? null : change.previous()));
    }
}
