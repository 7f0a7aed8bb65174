package io.gantry.control.services.cloudformation.api;

import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.ResourceInput;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.deployment.StackLookups;
import io.gantry.control.services.cloudformation.migration.InitComments;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.Lookups;
import io.gantry.control.services.cloudformation.types.ResourceTypes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Predicts what a proposal would do to the resources of a stack. */
final class ChangePreview {
    /**
     * The change of one resource, as it is stored.
     *
     * @param action Add, Modify or Remove
     * @param retained whether the removed or replaced physical resource is kept
     */
    record Planned(
            String action,
            String logicalId,
            String type,
            @Nullable String physicalId,
            List<Detail> details,
            boolean retained) {
        boolean replaces() {
            return details.stream().anyMatch(Detail::replaces);
        }
    }

    /**
     * A changed property, or the stack's tags if the name is null.
     *
     * @param dynamic whether its value is not known before the execution
     */
    record Detail(@Nullable String property, boolean replaces, boolean dynamic) {}

    private final State state;
    private final StackDocuments documents;
    private final String stack;
    private final Proposal proposal;
    private final StackLookups deployed;
    private final Map<String, Planned> changes = new LinkedHashMap<>();

    private ChangePreview(State state, StackDocuments documents, StackCalls calls, Proposal proposal) {
        this.state = state;
        this.documents = documents;
        this.stack = StackRow.keyOf(calls.stackId());
        this.proposal = proposal;
        this.deployed = new StackLookups(state, documents, calls, this::surviving);
    }

    static List<Planned> of(State state, StackDocuments documents, StackCalls calls, Proposal proposal) {
        return new ChangePreview(state, documents, calls, proposal).plan();
    }

    private @Nullable PhysicalResource surviving(String logicalId) {
        Planned change = changes.get(logicalId);
        return change != null && (change.replaces() || change.action().equals("Add"))
                ? null
                : StackLookups.current(state, stack, logicalId);
    }

    private List<Planned> plan() {
        for (BoundTemplate.Resource resource : proposal.template().resources().values()) {
            String id = resource.logicalId();
            PhysicalResource current = StackLookups.current(state, stack, id);
            boolean skipped = current != null && documents.attributes(current).has(SkippedResource.REASON);
            if (skipped && proposal.skipped().contains(id)) {
                continue;
            }
            if (current == null || current.applied() == null || skipped) {
                changes.put(id, new Planned("Add", id, resource.type(), null, List.of(), false));
                continue;
            }
            List<Detail> details = details(resource, current);
            if (!details.isEmpty() || !current.hasConverged() || resource.type().equals(StackState.STACK_TYPE)) {
                var modification = new Planned(
                        "Modify",
                        id,
                        resource.type(),
                        current.id(),
                        details,
                        resource.updateReplacePolicy() == BoundTemplate.Policy.RETAIN);
                changes.put(id, modification);
            }
        }
        StackState.rows(state, StackState.RESOURCES, stack)
                .filter(row -> !proposal.template().resources().containsKey(row.logicalId()))
                .forEach(this::planRemoval);
        return List.copyOf(changes.values());
    }

    private void planRemoval(ResourceRow row) {
        PhysicalResource current = row.instances().current();
        if (current != null) {
            var removal = new Planned(
                    "Remove",
                    row.logicalId(),
                    current.type(),
                    current.id(),
                    List.of(),
                    current.retention().retains());
            changes.put(row.logicalId(), removal);
        }
    }

    private List<Detail> details(BoundTemplate.Resource resource, PhysicalResource current) {
        ResourceHandler handler = Objects.requireNonNull(ResourceTypes.find(resource.type()));
        ResourceInput before = documents.read(current.properties(), ResourceInput.class);
        var lookups = new Predicted();
        ObjectNode written = InitComments.keep(
                before.written(),
                proposal.template().properties(resource.logicalId(), lookups),
                () -> documents.committedProperties(
                        state.get(StackState.STACKS, stack), resource.logicalId(), lookups));
        var names = new TreeSet<>(ResourceInput.differences(before.written(), written));
        written.propertyStream()
                .filter(each -> Lookups.hasUnknown(each.getValue()))
                .forEach(each -> names.add(each.getKey()));
        if (names.isEmpty() && ResourceInput.readsParameterStore(written)) {
            names.addAll(ResourceInput.differences(
                    before.resolved(), ResourceInput.resolve(current.type(), written, deployed)));
        }
        var details = new ArrayList<Detail>();
        names.forEach(name -> details.add(new Detail(
                name, handler.isReplacedBy(name, before.written(), written), Lookups.hasUnknown(written.path(name)))));
        if (handler.hasTags() && !before.tags().equals(proposal.tags())) {
            details.add(new Detail(null, false, false));
        }
        return details;
    }

    /** An update of a nested stack or custom resource may change any of its attributes. */
    private final class Predicted implements Lookups {
        @Override
        public @Nullable String ref(String logicalId) {
            return deployed.ref(logicalId);
        }

        @Override
        public @Nullable JsonNode attribute(String logicalId, String name) {
            Planned change = changes.get(logicalId);
            boolean unknown = name.equals("Ipv6CidrBlocks")
                    && String.valueOf(deployed.attribute(logicalId, name)).equals("[]");
            unknown |= change != null
                    && (change.type().matches("Custom::.*|AWS::CloudFormation::.*")
                            || change.details().stream().anyMatch(each -> name.equals(each.property())));
            return unknown ? null : deployed.attribute(logicalId, name);
        }

        @Override
        public String importValue(String exportName) {
            return deployed.importValue(exportName);
        }

        @Override
        public String stackOutput(String stackName, String outputName, String region) {
            return deployed.stackOutput(stackName, outputName, region);
        }

        @Override
        public List<String> zones(String region) {
            return deployed.zones(region);
        }
    }
}
