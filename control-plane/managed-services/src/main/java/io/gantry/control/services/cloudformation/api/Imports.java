package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.invalid;
import static io.gantry.control.services.cloudformation.api.StackRequests.require;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.services.cloudformation.api.ChangePreview.Planned;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.deployment.StackLookups;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.types.ResourceReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.cloudformation.model.CreateChangeSetRequest;
import software.amazon.awssdk.services.cloudformation.model.ResourceIdentifierSummary;
import software.amazon.awssdk.services.cloudformation.model.ResourceToImport;

/** Validates a change set that imports resources. */
final class Imports {
    private static final String ACTION = "Import";

    private Imports() {}

    /** Turns the additions into imports. As in AWS, nothing else may change. */
    static List<Planned> plan(
            RequestContext context,
            CreateChangeSetRequest request,
            Proposal proposal,
            StackCalls calls,
            List<Planned> changes) {
        var wanted = new HashMap<String, ResourceToImport>();
        request.resourcesToImport().forEach(each -> wanted.put(each.logicalResourceId(), each));
        require(!wanted.isEmpty(), "An import needs ResourcesToImport.");
        Set<String> owned = StackState.owned(context.node().replica().state(), context.region());
        var planned = new ArrayList<Planned>();
        for (Planned change : changes) {
            String logicalId = change.logicalId();
            // A nested stack always counts as modified.
            if (change.action().equals("Modify") && change.details().isEmpty()) {
                continue;
            }
            ResourceToImport given = wanted.remove(logicalId);
            ResourceReader reader = ResourceReader.find(change.type());
            if (given == null
                    || !change.action().equals("Add")
                    || StackLookups.current(context.state(), StackRow.keyOf(calls.stackId()), logicalId) != null) {
                throw invalid(
                        "An import cannot create, update or delete resources, as it would %s.".formatted(logicalId));
            }
            if (reader == null) {
                throw invalid("Gantry cannot import resources of the type %s.".formatted(change.type()));
            }
            String id = given.resourceIdentifier().getOrDefault(reader.identifier(), "");
            require(
                    !id.isEmpty() && given.resourceType().equals(change.type()),
                    "%s is an %s, whose identifier is %s.".formatted(logicalId, change.type(), reader.identifier()));
            require(
                    proposal.template()
                            .template()
                            .json()
                            .path("Resources")
                            .path(logicalId)
                            .has("DeletionPolicy"),
                    "The resource to import %s must have a DeletionPolicy.".formatted(logicalId));
            require(
                    Objects.requireNonNull(proposal.template().resources().get(logicalId))
                            .properties()
                            .path(reader.identifier())
                            .asString(id)
                            .equals(id),
                    "The %s of %s differs from its identifier.".formatted(reader.identifier(), logicalId));
            require(owned.add(change.type() + id), "%s already belongs to a stack.".formatted(id));
            require(
                    reader.read(calls::read, context.region().region(), id) != null,
                    "The resource %s does not exist.".formatted(id));
            planned.add(new Planned(ACTION, logicalId, change.type(), id, List.of(), false));
        }
        require(wanted.isEmpty(), "The resources to import %s are not new in the template.".formatted(wanted.keySet()));
        return planned;
    }

    /** The physical ids that a change set imports, by logical id. */
    static Map<String, String> of(List<Planned> changes) {
        return changes.stream()
                .filter(each -> each.action().equals(ACTION))
                .collect(Collectors.toMap(Planned::logicalId, each -> Objects.requireNonNull(each.physicalId())));
    }

    /** The identifiers of a template's resources, which clients ask users for. */
    static List<ResourceIdentifierSummary> summaries(Template template) {
        var summaries = new ArrayList<ResourceIdentifierSummary>();
        template.resources().values().stream()
                .collect(Collectors.groupingBy(
                        Template.Resource::type,
                        TreeMap::new,
                        Collectors.mapping(Template.Resource::logicalId, Collectors.toList())))
                .forEach((type, ids) -> {
                    ResourceReader reader = ResourceReader.find(type);
                    if (reader != null) {
                        summaries.add(ResourceIdentifierSummary.builder()
                                .resourceType(type)
                                .logicalResourceIds(ids)
                                .resourceIdentifiers(reader.identifier())
                                .build());
                    }
                });
        return summaries;
    }
}
