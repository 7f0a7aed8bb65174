package io.gantry.control.services.cloudformation.core;

import static io.gantry.control.services.cloudformation.core.StackState.CHANGE_SETS;
import static io.gantry.control.services.cloudformation.core.StackState.RESOURCES;
import static io.gantry.control.services.cloudformation.core.StackState.STACKS;
import static io.gantry.control.services.cloudformation.core.StackState.invalid;
import static io.gantry.control.services.cloudformation.core.StackTransitions.USER_INITIATED;
import static io.gantry.control.services.cloudformation.core.StackTransitions.enter;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.cloudformation.core.StackOperation.FailureMode;
import io.gantry.control.services.cloudformation.core.StackState.Accepted;
import java.util.List;
import java.util.stream.Stream;

/** The commands of users' requests. {@code stack} is always a stack's key. */
public final class StackCommands {
    /**
     * Adds a stack without resources.
     *
     * @param review whether it waits for a change set; otherwise a {@link Deploy} follows at once
     */
    public record Create(
            StackRow.Header header, StackOperation operation, boolean terminationProtection, boolean review)
            implements Command {}

    /** Begins a creation or update of a stack that is at a version, or new if that is 0. */
    public record Deploy(
            String stack, long version, Revision revision, List<Declaration> declarations, StackOperation operation)
            implements Command {}

    /** An operation that needs no template. */
    public enum Verb {
        DELETE,
        CANCEL_UPDATE,
        ROLL_BACK,
        CONTINUE_ROLLBACK
    }

    /** Begins such an operation. */
    public record Control(String stack, Verb verb, StackOperation operation) implements Command {}

    /** Sets termination protection. */
    public record Protect(String stack, boolean enabled) implements Command {}

    /** Adds a change set to a stack that is at a version, or new if that is 0. */
    public record CreateChangeSet(ChangeSetRow changeSet, long version) implements Command {}

    /** Deletes a change set by its key. */
    public record DeleteChangeSet(String key) implements Command {}

    private StackCommands() {}

    public static Reply.Rejected notUpdatable(StackRow stack) {
        return invalid("Stack:%s is in %s state and can not be updated.".formatted(stack.id(), stack.status()));
    }

    static Reply create(Tx tx, Create create) {
        String name = create.header().name();
        if (StackState.find(tx, name) != null) {
            return new Reply.Rejected("AlreadyExistsException", "Stack [%s] already exists".formatted(name));
        }
        if (NestedStacks.isFull(tx, create.header().rootId())) {
            return new Reply.Rejected(
                    "LimitExceededException",
                    "A root stack can have at most %d nested stacks.".formatted(NestedStacks.MAX_PER_ROOT));
        }
        var stack = new StackRow(
                create.header(),
                new StackRow.Progress(Status.REVIEW_IN_PROGRESS, USER_INITIATED, 0, tx.nowMillis(), 0, null),
                create.operation(),
                null,
                null,
                null,
                create.terminationProtection());
        tx.put(STACKS, stack);
        if (create.review()) {
            EventRow.add(
                    tx,
                    stack,
                    name,
                    new ResourceRow.Report(
                            StackState.STACK_TYPE, stack.id(), stack.status().name(), USER_INITIATED, tx.nowMillis()));
        }
        return Reply.DONE;
    }

    static Reply deploy(Tx tx, Deploy deploy) {
        StackRow stack = tx.get(STACKS, deploy.stack());
        if (stack == null || stack.progress().version() != deploy.version()) {
            return StackState.STALE;
        }
        boolean creating = stack.status() == Status.REVIEW_IN_PROGRESS;
        if (!creating && !stack.status().isUpdatable()) {
            return notUpdatable(stack);
        }
        List<ChangeSetRow> executed = StackState.rows(tx, CHANGE_SETS, stack.key())
                .filter(row -> row.id().equals(deploy.operation().changeSetId()))
                .toList();
        if (!StackState.canCommit(
                tx, deploy.revision().contents(), executed.stream().flatMap(ChangeSetRow::contents))) {
            return StackState.STALE;
        }
        for (String name : deploy.revision().imports()) {
            if (tx.get(Exports.EXPORTS, name) == null) {
                return invalid("No export named %s found.".formatted(name));
            }
        }
        StackState.removeAll(tx, CHANGE_SETS, stack.key());
        executed.forEach(row -> tx.put(CHANGE_SETS, row.asExecuted()));
        StackState.resources(tx, stack).forEach(row -> tx.put(RESOURCES, row.withDeclaration(null)));
        for (Declaration declaration : deploy.declarations()) {
            var added = new ResourceRow(
                    stack.key(),
                    declaration.logicalId(),
                    0,
                    declaration,
                    Instances.NONE,
                    ResourceRow.Progress.PENDING,
                    null,
                    null);
            ResourceRow known = tx.get(RESOURCES, added.key());
            tx.put(RESOURCES, known == null ? added : known.withDeclaration(declaration));
        }
        enter(
                tx,
                stack.withRevision(deploy.revision()).withOperation(deploy.operation()),
                creating ? Status.CREATE_IN_PROGRESS : Status.UPDATE_IN_PROGRESS,
                USER_INITIATED);
        return new Accepted(stack.id(), deploy.operation().id());
    }

    static Reply control(Tx tx, Control control) {
        StackRow stored = tx.get(STACKS, control.stack());
        if (stored == null) {
            return StackState.notFound(control.stack());
        }
        StackRow stack = stored.withOperation(control.operation());
        Status status = stack.status();
        switch (control.verb()) {
            case DELETE -> {
                return delete(tx, stack);
            }
            case CANCEL_UPDATE -> {
                if (status != Status.UPDATE_IN_PROGRESS) {
                    return invalid("CancelUpdateStack cannot be called from current stack status");
                }
                StackTransitions.cancel(
                        tx,
                        stored.withOperation(stored.operation().withFailureMode(FailureMode.ROLLBACK)),
                        USER_INITIATED);
            }
            case ROLL_BACK -> {
                if (status != Status.CREATE_FAILED && status != Status.UPDATE_FAILED) {
                    return invalid("RollbackStack cannot be called from current stack status");
                }
                enter(
                        tx,
                        stack,
                        stack.committed() == null ? Status.ROLLBACK_IN_PROGRESS : Status.UPDATE_ROLLBACK_IN_PROGRESS,
                        USER_INITIATED);
            }
            case CONTINUE_ROLLBACK -> {
                if (status != Status.UPDATE_ROLLBACK_FAILED) {
                    return invalid("ContinueUpdateRollback cannot be called from current stack status");
                }
                enter(tx, stack, Status.UPDATE_ROLLBACK_IN_PROGRESS, USER_INITIATED);
            }
        }
        return new Accepted(stack.id(), control.operation().id());
    }

    private static Reply delete(Tx tx, StackRow stack) {
        Status status = stack.status();
        if (status == Status.DELETE_IN_PROGRESS || status == Status.DELETE_COMPLETE) {
            return Reply.DONE;
        }
        if (stack.terminationProtection()) {
            return invalid(
                    "Stack [%s] cannot be deleted while TerminationProtection is enabled".formatted(stack.name()));
        }
        if (status.phase() != Status.Phase.IDLE && stack.committed() != null) {
            return invalid("Stack [%s] cannot be deleted while in status %s".formatted(stack.id(), status));
        }
        if (!stack.operation().skipped().isEmpty() && status != Status.DELETE_FAILED) {
            return invalid(
                    "Invalid operation on stack [%s]. When you delete a stack, specify which resources to retain only when the stack is in the DELETE_FAILED state."
                            .formatted(stack.id()));
        }
        String conflict = Exports.conflict(tx, stack, List.of(), List.of());
        if (conflict != null) {
            return invalid(conflict);
        }
        if (status.phase() == Status.Phase.APPLY) {
            StackTransitions.cancel(
                    tx, stack.withOperation(stack.operation().withFailureMode(FailureMode.DELETE)), USER_INITIATED);
        } else {
            enter(tx, stack, Status.DELETE_IN_PROGRESS, USER_INITIATED);
        }
        return Reply.DONE;
    }

    static Reply protect(Tx tx, Protect protect) {
        StackRow stack = tx.get(STACKS, protect.stack());
        if (stack == null || stack.status() == Status.DELETE_IN_PROGRESS || stack.status() == Status.DELETE_COMPLETE) {
            return invalid("Termination protection cannot be updated for a stack that is being deleted.");
        }
        if (stack.header().parentId() != null) {
            return invalid("Termination protection of a nested stack is that of its root stack.");
        }
        tx.put(STACKS, stack.withProtection(protect.enabled()));
        return Reply.DONE;
    }

    static Reply createChangeSet(Tx tx, CreateChangeSet create) {
        ChangeSetRow changeSet = create.changeSet();
        StackRow stack = tx.get(STACKS, changeSet.stack());
        if (stack == null
                || stack.progress().version() != create.version()
                || !StackState.canCommit(tx, changeSet.contents(), Stream.empty())) {
            return StackState.STALE;
        }
        ChangeSetRow taken = tx.get(CHANGE_SETS, changeSet.key());
        if (taken != null && !taken.executed()) {
            return new Reply.Rejected(
                    "AlreadyExistsException", "ChangeSet [%s] already exists".formatted(changeSet.name()));
        }
        tx.put(CHANGE_SETS, changeSet);
        return new Accepted(stack.id(), changeSet.id());
    }

    static Reply deleteChangeSet(Tx tx, DeleteChangeSet delete) {
        tx.remove(CHANGE_SETS, delete.key());
        return Reply.DONE;
    }
}
