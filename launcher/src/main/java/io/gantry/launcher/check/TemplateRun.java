package io.gantry.launcher.check;

import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.resource.Providers;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.DynamicReference;
import io.gantry.control.services.cloudformation.template.Lookups;
import io.gantry.control.services.cloudformation.template.Parameter;
import io.gantry.control.services.cloudformation.template.PseudoParameters;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.template.TemplateException;
import io.gantry.control.services.cloudformation.types.FunctionSupport;
import io.gantry.control.services.cloudformation.types.ResourceTypes;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Creates the resources of a template on an {@link OfflineNode}, without waiting for any. */
final class TemplateRun implements Providers {
    private static final String STACK = "check";

    private final OfflineNode node;
    private final StandIns standIns;
    private final StackCalls calls;
    private Predicate<String> unused = _ -> false;
    private final Map<String, ResourceContext> created = new HashMap<>();

    /** The resources whose requests differ from those of a deployment. */
    private final Set<String> inexact = new HashSet<>();

    TemplateRun(OfflineNode node) {
        this.node = node;
        standIns = new StandIns(node);
        calls = node.calls("arn:aws:cloudformation:%s:%s:stack/%s/%s"
                .formatted(node.region().region(), OfflineNode.ACCOUNT, STACK, UUID.randomUUID()));
    }

    /** Adds to the findings, which are by logical id. */
    void run(BoundTemplate unplaced, Map<String, String> values, Map<String, Finding.Resource> findings) {
        unused = id -> FunctionSupport.isUnused(unplaced, id, other -> !findings.containsKey(other));
        BoundTemplate bound;
        Template template = unplaced.template();
        var known = new HashMap<>(values);
        for (Parameter parameter : template.parameters().values()) {
            String name = parameter.defaultValue();
            String value = parameter.isSsmValue() && name != null && name.startsWith("/aws/service/")
                    ? calls.parameter(name)
                    : null;
            if (value != null) {
                known.put(parameter.name(), value);
            }
        }
        try {
            bound = template.bind(
                    new PseudoParameters(
                            OfflineNode.ACCOUNT, node.region().region(), STACK, calls.stackId(), List.of()),
                    known);
        } catch (TemplateException forAnotherRegion) {
            bound = unplaced;
        }

        for (BoundTemplate.Resource declared : bound.resources().values()) {
            Finding.Resource resource = findings.get(declared.logicalId());
            ResourceHandler handler = ResourceTypes.find(declared.type());
            if (resource == null || handler == null || resource.hasMissing()) {
                continue;
            }
            if (declared.type().equals(StackState.STACK_TYPE)) {
                resource.unchecked(
                        "its template must be in the installation's S3, and is checked as a file of its own");
            } else {
                create(bound, declared, handler, resource);
            }
        }
    }

    private void create(
            BoundTemplate bound, BoundTemplate.Resource declared, ResourceHandler handler, Finding.Resource resource) {
        String id = declared.logicalId();
        String condition =
                Objects.requireNonNull(bound.template().resources().get(id)).condition();
        if ((condition != null && !bound.conditions().containsKey(condition))
                || declared.dependencies().stream()
                        .anyMatch(each -> inexact.contains(each) || !created.containsKey(each))) {
            inexact.add(id);
        }
        try {
            var values = new Values(resource);
            ObjectNode properties = DynamicReference.resolveAll(bound.properties(id, values), values);
            if (Lookups.hasUnknown(properties)) {
                inexact.add(id);
                var _ = standIns.fill(properties, resource);
            }
            String token = UUID.randomUUID().toString();
            var stack = new ResourceContext.Stack(calls.stackId(), STACK, node.region(), id, Map.of(), Map.of());
            var context = new ResourceContext(
                    (request, _) -> node.call(request, resource),
                    this,
                    stack,
                    new ResourceContext.Change(
                            token, declared.type(), handler.prepare(properties, stack, Map.of(), token), null),
                    "",
                    properties.objectNode());
            handler.create(context);
            handler.configure(context);
            created.put(id, context);
        } catch (AwsServiceException | ResourceException | TemplateException rejected) {
            Rejections.report(rejected, !inexact.contains(id), resource);
        }
    }

    /** Supplies the values of one resource. What is outside the template is unknown, and makes it undecided. */
    private final class Values implements Lookups {
        private final Finding.Resource resource;

        Values(Finding.Resource resource) {
            this.resource = resource;
        }

        @Override
        public @Nullable String ref(String logicalId) {
            ResourceContext context = created.get(logicalId);
            return context == null ? null : context.id();
        }

        @Override
        public @Nullable JsonNode attribute(String logicalId, String name) {
            ResourceContext context = created.get(logicalId);
            JsonNode value = context == null ? null : context.attributes().get(name);
            // A list may be filled later, as a VPC's IPv6 ranges are.
            return value != null && value.isArray() && value.isEmpty() ? null : value;
        }

        @Override
        public List<String> zones(String region) {
            return calls.zones(region);
        }

        @Override
        public @Nullable String importValue(String exportName) {
            resource.needs("the export " + exportName);
            return null;
        }

        @Override
        public @Nullable String resolve(DynamicReference reference) {
            try {
                return calls.resolve(reference);
            } catch (AwsServiceException | TemplateException absent) {
                resource.needs(
                        switch (reference) {
                            case DynamicReference.Ssm parameter -> "the parameter " + parameter.name();
                            case DynamicReference.Secret secret -> "the secret " + secret.secretId();
                        });
                return null;
            }
        }
    }

    @Override
    public void validate(String functionArn) {
        throw new ResourceException("The function or webhook is not called: " + functionArn);
    }

    @Override
    public @Nullable String poll(String functionArn, ObjectNode request, Duration timeout) {
        return null;
    }

    @Override
    public boolean hasWebhook(String function) {
        return false;
    }

    @Override
    public boolean isUnused(String logicalId) {
        return unused.test(logicalId);
    }
}
