package io.gantry.control.services.cloudformation.core;

import io.gantry.control.aws.core.Content;
import io.gantry.control.services.cloudformation.core.Declaration.Retention;
import io.gantry.control.services.cloudformation.core.ResourceRow.Action;
import io.gantry.control.services.cloudformation.core.ResourceRow.Change;
import io.gantry.control.services.cloudformation.core.ResourceRow.Progress;
import io.gantry.control.services.cloudformation.core.ResourceRow.Report;
import io.gantry.control.services.cloudformation.core.ResourceRow.Step;
import io.gantry.control.services.cloudformation.core.Status.Phase;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the next row of a resource from the result of a step. */
public record ResourceTransitions(ResourceRow row, Phase phase, long nowMillis) {
    private static final int MAX_REASON_LENGTH = 2000;
    private static final long MAX_SILENCE_MILLIS = 30_000;

    /** The phase needs no call; dependencies and policies may still have changed. */
    public ResourceRow unchanged() {
        return row.with(row.instances().withCurrent(declared(row.subject())), Progress.DONE, null);
    }

    /** Begins to create an instance, which replaces the current one if there is any. */
    public ResourceRow beginCreate(String token, Content properties) {
        Declaration declaration = Objects.requireNonNull(row.declaration());
        var created = new PhysicalResource(
                token,
                declaration.type(),
                "",
                null,
                properties,
                null,
                declaration.dependencies(),
                declaration.onDeletion());
        boolean replaces = row.instances().current() != null;
        ResourceRow next = row.with(
                row.instances().retire(declaration.onReplacement()).withCurrent(created),
                Progress.PENDING,
                new Change(token, Action.CREATE, Step.CALL, null, nowMillis));
        return report(
                next,
                replaces ? row.subject() : created,
                verb(Action.CREATE) + "_IN_PROGRESS",
                replaces
                        ? "Requested update requires the creation of a new physical resource; hence creating one."
                        : null);
    }

    public ResourceRow imported(String token, String id, Content attributes, Content properties) {
        Declaration declaration = Objects.requireNonNull(row.declaration());
        var adopted = new PhysicalResource(
                token,
                declaration.type(),
                id,
                attributes,
                properties,
                properties,
                declaration.dependencies(),
                declaration.onDeletion());
        return report(
                row.with(row.instances().withCurrent(adopted), Progress.DONE, null), adopted, "IMPORT_COMPLETE", null);
    }

    public ResourceRow beginUpdate(String token, Content properties, Content previous) {
        PhysicalResource updated =
                declared(row.subject()).withProperties(properties, row.subject().applied());
        ResourceRow next = row.with(
                row.instances().withCurrent(updated),
                Progress.PENDING,
                new Change(token, Action.UPDATE, Step.CONFIGURE, previous, nowMillis));
        return report(next, updated, "UPDATE_IN_PROGRESS", null);
    }

    /** Begins to delete the current instance, whose creation failed, so that it is created anew. */
    public ResourceRow beginDiscard(String token) {
        ResourceRow retired = row.with(row.instances().retire(Retention.DELETE), Progress.PENDING, null);
        return new ResourceTransitions(retired, phase, nowMillis).beginDelete(token, false);
    }

    /** Begins to delete the first obsolete instance, or retains it. */
    public ResourceRow beginDelete(String token, boolean retain) {
        PhysicalResource instance = row.instances().obsolete().getFirst();
        if (retain || instance.retention().retains()) {
            return report(removed(), instance, "DELETE_SKIPPED", null);
        }
        ResourceRow next = row.with(
                row.instances(), Progress.PENDING, new Change(token, Action.DELETE, Step.CALL, null, nowMillis));
        return report(next, instance, "DELETE_IN_PROGRESS", null);
    }

    /** A rollback leaves the resource as it is. */
    public ResourceRow skipped() {
        return report(
                row.with(row.instances(), Progress.DONE, null),
                row.subject(),
                "UPDATE_COMPLETE",
                "Resource skipped during UpdateRollback");
    }

    /** Stores the id and attributes after a step. An update that changes the id is a replacement. */
    public ResourceTransitions withResult(String id, @Nullable Content attributes) {
        Change change = change();
        Instances instances = row.instances();
        PhysicalResource before = row.subject();
        PhysicalResource after = before.withId(id, attributes);
        if (change.action() == Action.DELETE) {
            instances = new Instances(
                    instances.current(),
                    instances.committed(),
                    Stream.concat(
                                    Stream.of(after),
                                    instances.obsolete().stream().skip(1))
                            .toList());
        } else if (change.previous() != null && !id.equals(before.id())) {
            Declaration declaration = row.declaration();
            instances = instances
                    .withCurrent(before.withProperties(change.previous(), before.applied()))
                    .retire(
                            phase == Phase.APPLY && declaration != null
                                    ? declaration.onReplacement()
                                    : Retention.DELETE)
                    .withCurrent(after);
        } else {
            instances = instances.withCurrent(after);
        }
        return new ResourceTransitions(row.with(instances, Progress.PENDING, change), phase, nowMillis);
    }

    public ResourceRow continueAt(Step step) {
        ResourceRow next = row.with(row.instances(), Progress.PENDING, change().at(step));
        return step == Step.CONFIGURE
                ? report(next, row.subject(), verb(Action.CREATE) + "_IN_PROGRESS", "Resource creation Initiated")
                : next;
    }

    /** Continues to poll, with an event unless the last one gave the same reason. */
    public ResourceRow waiting(String reason) {
        return new ResourceTransitions(continueAt(Step.STABILIZE), phase, nowMillis).explained(reason);
    }

    /** Whether the last event is so old that the user is owed the reason of the wait. */
    public boolean isSilent() {
        return row.report() == null || nowMillis - row.report().atMillis() >= MAX_SILENCE_MILLIS;
    }

    /** Stays at the current step, with an event unless the last one gave the same reason. */
    public ResourceRow explained(String reason) {
        String text = shortened(reason);
        return row.report() != null && text.equals(row.report().reason())
                ? row
                : report(row, row.subject(), verb(change().action()) + "_IN_PROGRESS", text);
    }

    private static String shortened(String reason) {
        return reason.length() > MAX_REASON_LENGTH ? reason.substring(0, MAX_REASON_LENGTH) : reason;
    }

    public ResourceRow completed(@Nullable String reason) {
        PhysicalResource instance = row.subject();
        ResourceRow next = change().action() == Action.DELETE
                ? removed()
                : row.with(
                        row.instances()
                                .withCurrent(instance.withProperties(instance.properties(), instance.properties())),
                        Progress.DONE,
                        null);
        return report(next, instance, verb(change().action()) + "_COMPLETE", reason);
    }

    /** Fails the change, or the resource before a change has begun. */
    public ResourceRow failed(String reason) {
        String text = shortened(reason);
        PhysicalResource current = row.instances().current();
        if (row.change() == null) {
            String type =
                    current == null ? Objects.requireNonNull(row.declaration()).type() : current.type();
            return row.with(row.instances(), Progress.FAILED, null)
                    .withReport(new Report(
                            type,
                            current == null ? "" : current.id(),
                            verb(Action.CREATE) + "_FAILED",
                            text,
                            nowMillis));
        }
        boolean uncreated = current != null && current.id().isEmpty();
        ResourceRow next = phase == Phase.CLEANUP
                ? removed()
                : row.with(uncreated ? row.instances().withCurrent(null) : row.instances(), Progress.FAILED, null);
        return report(next, row.subject(), verb(change().action()) + "_FAILED", text);
    }

    private ResourceRow removed() {
        Instances left = row.instances().withoutFirstObsolete();
        return phase == Phase.APPLY
                ? row.with(left.orCommitted(), Progress.PENDING, null)
                : row.with(left, left.obsolete().isEmpty() ? Progress.DONE : Progress.PENDING, null);
    }

    private PhysicalResource declared(PhysicalResource instance) {
        Declaration declaration = row.declaration();
        return phase == Phase.APPLY && declaration != null
                ? instance.withSettings(declaration.dependencies(), declaration.onDeletion())
                : instance;
    }

    /** A replacement is reported as an update. */
    private Action verb(Action action) {
        Instances instances = row.instances();
        PhysicalResource current = instances.current();
        boolean existed = instances.committed() != null
                || !instances.obsolete().isEmpty()
                || (current != null && current.applied() != null);
        return action == Action.CREATE && existed ? Action.UPDATE : action;
    }

    private Change change() {
        return Objects.requireNonNull(row.change());
    }

    private ResourceRow report(ResourceRow next, PhysicalResource instance, String status, @Nullable String reason) {
        return next.withReport(new Report(instance.type(), instance.id(), status, reason, nowMillis));
    }
}
