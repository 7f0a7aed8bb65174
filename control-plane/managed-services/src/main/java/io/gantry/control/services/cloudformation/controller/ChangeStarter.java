package io.gantry.control.services.cloudformation.controller;

import io.gantry.control.aws.JsonDifference;
import io.gantry.control.aws.SecretMask;
import io.gantry.control.aws.core.Content;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.ResourceTransitions;
import io.gantry.control.services.cloudformation.core.StackOperation;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.ResourceInput;
import io.gantry.control.services.cloudformation.deployment.StackLookups;
import io.gantry.control.services.cloudformation.migration.InitComments;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.types.ResourceReader;
import io.gantry.control.services.cloudformation.types.TypeWaivers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Decides what a phase does to a resource: nothing, a creation, an update or a deletion. */
record ChangeStarter(PhaseRun run, ResourceRow row) {
    /** The row that begins the change, or that needs none. */
    ResourceRow begin() {
        ResourceTransitions next = run.transitions(row);
        String token = run.node().ids().uuid().toString();
        boolean skipped = run.stack().operation().skipped().contains(row.logicalId());
        return switch (run.stack().status().phase()) {
            case APPLY -> apply(next, token);
            case RESTORE -> skipped ? next.skipped() : restore(next, token);
            case DELETE -> next.beginDelete(token, skipped);
            case CLEANUP, IDLE -> next.beginDelete(token, false);
        };
    }

    private ResourceRow apply(ResourceTransitions next, String token) {
        PhysicalResource current = row.instances().current();
        if (current != null && current.applied() == null) {
            return next.beginDiscard(token);
        }
        String type = Objects.requireNonNull(row.declaration()).type();
        ResourceInput stored = current == null ? null : read(current.properties());
        ResourceInput before = stored == null || stored.skipReason() != null ? null : stored;
        String skipReason = run.skipReason(row.logicalId());
        // A resource that exists is never skipped, as that would delete it.
        if (skipReason != null && before == null) {
            ObjectNode marker = SkippedResource.properties(skipReason);
            return current != null
                    ? next.unchanged()
                    : next.beginCreate(
                            token, run.documents().write(new ResourceInput(marker, marker, Map.of(), List.of())));
        }
        ResourceHandler handler = run.handler(type);
        StackLookups lookups = run.lookups();
        ObjectNode written = InitComments.keep(
                before == null ? null : before.written(),
                run.template().properties(row.logicalId(), lookups),
                () -> run.documents().committedProperties(run.stack(), row.logicalId(), lookups));
        Map<String, String> tags = handler.hasTags() ? run.revision().tags() : Map.of();

        // The template of a nested stack can change under the same URL.
        boolean same = current != null
                && current.hasConverged()
                && before != null
                && before.tags().equals(tags)
                && ResourceInput.differences(before.written(), written).isEmpty()
                && !type.equals(StackState.STACK_TYPE);
        if (same && !ResourceInput.readsParameterStore(written)) {
            return next.unchanged();
        }
        ObjectNode accepted = TypeWaivers.of(run.node().replica().state()).accepted(type, written);
        var input = new ResourceInput(written, ResourceInput.resolve(type, accepted, lookups), tags, noEcho(written));
        List<String> problems = handler.validate(input.resolved());
        if (!problems.isEmpty()) {
            throw new ResourceException(run.mask(input.secrets()).apply(String.join(" ", problems)));
        }
        String importedId = Objects.requireNonNull(row.declaration()).importedId();
        if (current == null && importedId != null) {
            return importResource(next, token, type, importedId, input);
        }
        if (current == null || before == null) {
            return next.beginCreate(token, run.documents().write(input));
        }
        List<String> changed = ResourceInput.differences(before.resolved(), input.resolved());
        if (same && changed.isEmpty()) {
            return next.unchanged();
        }
        if (changed.stream().noneMatch(each -> handler.isReplacedBy(each, before.resolved(), input.resolved()))) {
            return next.beginUpdate(token, run.documents().write(input), previous(current, input));
        }
        requireReplaceable(handler, written, changed);
        return next.beginCreate(token, run.documents().write(input));
    }

    private List<String> noEcho(ObjectNode written) {
        SecretMask mask = run.mask(noEchoAttributes());
        return JsonDifference.values(written, MissingNode.getInstance())
                .flatMap(value -> mask.find(value).stream())
                .distinct()
                .toList();
    }

    /** The data that the custom resources among the dependencies have returned with NoEcho, and access keys. */
    private Stream<String> noEchoAttributes() {
        return Objects.requireNonNull(row.declaration()).dependencies().stream()
                .flatMap(id -> Stream.ofNullable(
                        StackLookups.current(run.state(), run.stack().key(), id)))
                .filter(each -> StackState.isCustom(each.type()) || each.type().equals("AWS::IAM::AccessKey"))
                .map(run.documents()::attributes)
                .filter(data -> data.has(ResourceContext.NO_ECHO))
                .flatMap(data -> JsonDifference.values(data, MissingNode.getInstance()));
    }

    private ResourceRow restore(ResourceTransitions next, String token) {
        PhysicalResource current = row.subject();
        Content target = Objects.requireNonNull(row.instances().committed()).properties();
        return current.hasConverged() && current.properties().equals(target)
                ? next.unchanged()
                : next.beginUpdate(token, target, previous(current, read(target)));
    }

    private Content previous(PhysicalResource current, ResourceInput target) {
        return current.hasConverged() || current.applied() == null
                ? current.properties()
                : run.documents().write(read(current.properties()).orEarlier(read(current.applied()), target));
    }

    private ResourceInput read(Content input) {
        return run.documents().read(input, ResourceInput.class);
    }

    private ResourceRow importResource(
            ResourceTransitions next, String token, String type, String importedId, ResourceInput input) {
        var found = Objects.requireNonNull(ResourceReader.find(type))
                .read(run.calls()::read, run.region().region(), importedId);
        if (found == null) {
            throw new ResourceException("The resource %s does not exist.".formatted(importedId));
        }
        if (StackState.owned(run.node().replica().state(), run.region()).contains(type + importedId)) {
            throw new ResourceException("%s already belongs to a stack.".formatted(importedId));
        }
        return next.imported(
                token,
                importedId,
                run.documents().writeAttributes(found.attributes()),
                run.documents().write(input));
    }

    private void requireReplaceable(ResourceHandler handler, ObjectNode written, List<String> changed) {
        if (run.stack().operation().onFailure() == StackOperation.FailureMode.DO_NOTHING) {
            throw new ResourceException("Replacement type updates not supported on stack with disable-rollback.");
        }
        String name = handler.nameProperty();
        if (name != null && written.has(name) && !changed.contains(name)) {
            throw new ResourceException(
                    "CloudFormation cannot update a stack when a custom-named resource requires replacing. Rename %s and update the stack again."
                            .formatted(written.path(name).asString("")));
        }
    }
}
