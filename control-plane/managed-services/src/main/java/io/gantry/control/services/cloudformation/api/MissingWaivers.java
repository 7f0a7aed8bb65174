package io.gantry.control.services.cloudformation.api;

import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.core.Waivers;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.ResourceInput;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.deployment.StackLookups;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.BoundTemplate.Resource;
import io.gantry.control.services.cloudformation.template.DynamicReference;
import io.gantry.control.services.cloudformation.template.Lookups;
import io.gantry.control.services.cloudformation.template.PseudoParameters;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.template.TemplateException;
import io.gantry.control.services.cloudformation.types.FunctionSupport;
import io.gantry.control.services.cloudformation.types.ResourceTypes;
import io.gantry.control.services.cloudformation.types.SkipRules;
import io.gantry.control.services.cloudformation.types.TypeWaivers;
import io.gantry.control.services.cloudformation.types.WaitTypes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the waivers that a deployment lacks, before it begins: those of types and properties, and those that the
 * services would ask for, also in nested stacks.
 */
final class MissingWaivers {
    private static final int MAX_NESTED_STACKS = 200;
    private static final int MAX_DEPTH = 10;
    private static final int MAX_REASONS = 20;
    private static final String TOKEN = new UUID(0, 0).toString();

    /**
     * A stack or nested stack.
     *
     * @param key finds its deployed resources; it finds none for a new stack
     * @param path the logical ids of the nested stacks that lead to it
     */
    private record Stack(BoundTemplate template, String key, List<String> path) {
        String place(Resource resource) {
            return Stream.concat(path.stream(), Stream.of(resource.logicalId()))
                    .collect(Collectors.joining("/Resources/", "[/Resources/", "] "));
        }
    }

    private final RequestContext context;
    private final TemplateApi templates;
    private final StackCalls calls;
    private final SkipRules skips;
    private final boolean changesResources;
    private final Map<String, String> reasons = new LinkedHashMap<>();

    /** Reasons that quote one of these are about something that the deployment creates first. */
    private final Set<String> pendingNames = new HashSet<>(Set.of(HandlerDryRun.PLACEHOLDER));

    private int nestedStacks;

    /** An import changes no resource, so the services ask for nothing. */
    MissingWaivers(
            RequestContext context, TemplateApi templates, StackCalls calls, BoundTemplate template, boolean imports) {
        this.context = context;
        this.templates = templates;
        this.calls = calls;
        this.skips = templates.skips().in(context.scope().root());
        this.changesResources = !imports;
        add(new Stack(template, StackRow.keyOf(calls.stackId()), List.of()));
    }

    boolean isEmpty() {
        return reasons.isEmpty();
    }

    /** The installation's waivers together with the missing ones. */
    TypeWaivers granted() {
        return new TypeWaivers(Stream.concat(skips.waivers().names().stream(), reasons.keySet().stream())
                .toList());
    }

    /** Why each is needed, with the first resource that needs it. */
    String reasons() {
        return reasons.values().stream().limit(MAX_REASONS).collect(Collectors.joining(" "));
    }

    String advice() {
        return Waivers.advice(String.join(" ", reasons.keySet()));
    }

    private void add(Stack stack) {
        BoundTemplate template = stack.template();
        Set<String> skipped =
                new HashSet<>(skips.of(template, templates.hasWebhook()).keySet());
        for (Resource resource : template.resources().values()) {
            String reason = skipped.contains(resource.logicalId()) ? null : whyTypeIsRejected(stack, resource);
            if (reason != null) {
                reasons.putIfAbsent(resource.type(), stack.place(resource) + reason);
                skipped.add(resource.logicalId());
            }
            if (resource.type().equals("AWS::KMS::Alias")) {
                pendingNames.add(resource.properties().path("AliasName").asString("alias/"));
            }
        }
        var dryRun = new HandlerDryRun(
                templates.hasWebhook(), id -> FunctionSupport.isUnused(template, id, skipped::contains));
        for (Resource resource : template.resources().values()) {
            ResourceHandler handler = ResourceTypes.find(resource.type());
            if (handler != null && !skipped.contains(resource.logicalId())) {
                add(stack, resource, handler, dryRun);
            }
        }
    }

    private @Nullable String whyTypeIsRejected(Stack stack, Resource resource) {
        if (ResourceTypes.find(resource.type()) == null && TypeWaivers.canWaive(resource.type())) {
            return "Unrecognized resource types: [%s]. Gantry cannot create the resources [%s]."
                    .formatted(resource.type(), resource.logicalId());
        }
        return current(stack, resource.logicalId()) == null
                        && WaitTypes.isSignalledByUserData(stack.template(), resource)
                ? "Gantry runs no user data, so no instance would signal this wait condition."
                : null;
    }

    private void add(Stack stack, Resource resource, ResourceHandler handler, HandlerDryRun dryRun) {
        var lookups = new PlaceholderLookups(
                stack.template(),
                new StackLookups(context.state(), templates.documents(), calls, id -> current(stack, id)),
                context.region().region());
        ObjectNode written = resource.properties();
        try {
            written = stack.template().properties(resource.logicalId(), lookups);
        } catch (TemplateException _) {
            // A function could not use a placeholder, so only the template's own values count.
        }
        for (String name : handler.needWaivers(skips.waivers().accepted(resource.type(), written))) {
            reasons.putIfAbsent(
                    resource.type() + '.' + name,
                    stack.place(resource) + "The property %s is not supported by Gantry.".formatted(name));
        }
        try {
            if (resource.type().equals(StackState.STACK_TYPE)) {
                addNested(stack, resource, Properties.of(DynamicReference.resolvePlain(written, lookups)));
            } else if (changesResources) {
                requests(stack, resource, handler, written, lookups, dryRun)
                        .forEach(request -> add(stack.place(resource), request));
            }
        } catch (TemplateException | ResourceException _) {
            // The validation or the deployment reports it.
        } catch (AwsServiceException error) {
            if (NodeCalls.isRetryable(error)) {
                throw error;
            }
        }
    }

    private void add(String place, SdkPojo request) {
        templates
                .catalog()
                .operationOf(request)
                .missingWaivers(context.scope(), request)
                .forEach((waiver, reason) -> {
                    if (pendingNames.stream().noneMatch(reason::contains)) {
                        reasons.putIfAbsent(waiver, place + reason);
                    }
                });
    }

    /** None for a resource that stays as it is. */
    private List<SdkPojo> requests(
            Stack stack,
            Resource resource,
            ResourceHandler handler,
            ObjectNode written,
            Lookups lookups,
            HandlerDryRun dryRun) {
        String type = resource.type();
        var place = new ResourceContext.Stack(
                calls.stackId(), HandlerDryRun.PLACEHOLDER, context.region(), resource.logicalId(), Map.of(), Map.of());
        Function<ObjectNode, Properties> prepare = given -> handler.prepare(
                ResourceInput.resolve(type, granted().accepted(type, given), lookups), place, Map.of(), TOKEN);
        PhysicalResource current = current(stack, resource.logicalId());
        if (current != null) {
            ObjectNode before = templates
                    .documents()
                    .read(current.properties(), ResourceInput.class)
                    .written();
            List<String> changed = ResourceInput.differences(before, written);
            if (changed.isEmpty()) {
                return List.of();
            }
            if (changed.stream().noneMatch(name -> handler.isReplacedBy(name, before, written))) {
                var update = new ResourceContext.Change(TOKEN, type, prepare.apply(written), prepare.apply(before));
                return dryRun.requests(
                        handler,
                        place,
                        update,
                        current.id(),
                        templates.documents().attributes(current));
            }
        }
        var creation = new ResourceContext.Change(TOKEN, type, prepare.apply(written), null);
        return dryRun.requests(handler, place, creation, HandlerDryRun.PLACEHOLDER, written.objectNode());
    }

    private void addNested(Stack parent, Resource resource, Properties properties) {
        if (++nestedStacks > MAX_NESTED_STACKS || parent.path().size() >= MAX_DEPTH) {
            return;
        }
        Template template = Template.parse(templates.download(context, properties.required("TemplateURL")));
        var values = new HashMap<>(properties.map("Parameters"));
        template.parameters().values().forEach(parameter -> {
            if (parameter.isSsmValue()) {
                values.remove(parameter.name());
            } else if (parameter.defaultValue() != null) {
                values.putIfAbsent(parameter.name(), parameter.defaultValue());
            }
        });
        AccountRegion region = context.region();
        var pseudo = new PseudoParameters(
                region.account(), region.region(), HandlerDryRun.PLACEHOLDER, calls.stackId(), List.of());
        PhysicalResource current = current(parent, resource.logicalId());
        add(new Stack(
                template.bind(pseudo, values),
                current == null ? "" : StackRow.keyOf(current.id()),
                Stream.concat(parent.path().stream(), Stream.of(resource.logicalId()))
                        .toList()));
    }

    /** Null unless the resource was created. */
    private @Nullable PhysicalResource current(Stack stack, String logicalId) {
        PhysicalResource current = StackLookups.current(context.state(), stack.key(), logicalId);
        return current == null
                        || current.applied() == null
                        || templates.documents().attributes(current).has(SkippedResource.REASON)
                ? null
                : current;
    }
}
