package io.gantry.control.services.cloudformation.drift;

import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SecretMask;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.ResourceRow;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.core.StackState;
import io.gantry.control.services.cloudformation.deployment.ResourceInput;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.drift.Comparison.Compared;
import io.gantry.control.services.cloudformation.drift.Differences.Difference;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.SkippedResource;
import io.gantry.control.services.cloudformation.types.ResourceTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.cloudformation.model.DifferenceType;
import software.amazon.awssdk.services.cloudformation.model.PropertyDifference;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDrift;
import software.amazon.awssdk.services.cloudformation.model.StackResourceDriftStatus;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Checks the resources of one stack, through the public operations and with the caller's rights. */
public final class DriftDetector {
    /** The result is a row of the replicated state, so it quotes little. */
    private static final int MAX_VALUE_LENGTH = 2_048;

    private static final int MAX_DIFFERENCES = 20;
    private static final JsonNode MASKED = Values.of("****");

    private static final Map<String, Consumer<Comparison>> RULES = Stream.of(
                    SecurityGroupDrift.rules(),
                    NetworkDrift.rules(),
                    IamDrift.rules(),
                    MessagingDrift.rules(),
                    StorageDrift.rules(),
                    ElbDrift.rules(),
                    ComputeDrift.rules())
            .flatMap(rules -> rules.entrySet().stream())
            .collect(Collectors.toUnmodifiableMap(rule -> "AWS::" + rule.getKey(), Map.Entry::getValue));

    /** Types whose resources exist only in their stack. */
    private static final Set<String> WITHOUT_STATE =
            Set.of("AWS::CDK::Metadata", StackState.WAIT_CONDITION_TYPE, StackState.WAIT_HANDLE_TYPE);

    private final RequestContext context;
    private final StackDocuments documents;
    private final StackRow stack;
    private final Comparison.Environment environment;

    public DriftDetector(RequestContext context, StackDocuments documents, StackRow stack) {
        this.context = context;
        this.documents = documents;
        this.stack = stack;
        this.environment = new Comparison.Environment(
                request -> context.forward("drift", request),
                context.state(),
                context.region(),
                new ManagedResources(context.scope().root(), context.region(), documents));
    }

    /** A result for each resource that has a state; those that are not selected are not checked. */
    public List<StackResourceDrift> detect(Predicate<String> selected) {
        var results = new ArrayList<StackResourceDrift>();
        for (ResourceRow row : StackState.resources(context.state(), stack)) {
            PhysicalResource current = row.instances().current();
            if (current != null
                    && !WITHOUT_STATE.contains(current.type())
                    && !documents.attributes(current).has(SkippedResource.REASON)) {
                var drift = StackResourceDrift.builder()
                        .stackId(stack.id())
                        .logicalResourceId(row.logicalId())
                        .physicalResourceId(current.id())
                        .resourceType(current.type())
                        .timestamp(context.node().clock().now());
                results.add((selected.test(row.logicalId())
                                ? check(drift, row.logicalId(), current)
                                : notChecked(drift, "LogicalResourceIds does not list it."))
                        .build());
            }
        }
        return results;
    }

    private StackResourceDrift.Builder check(
            StackResourceDrift.Builder drift, String logicalId, PhysicalResource current) {
        Consumer<Comparison> rule = RULES.get(current.type());
        if (rule == null || !current.hasConverged()) {
            return notChecked(
                    drift, rule == null ? "Gantry does not compare this type." : "Its last change has failed.");
        }
        ResourceHandler handler = Objects.requireNonNull(ResourceTypes.find(current.type()));
        ResourceInput input = documents.read(current.properties(), ResourceInput.class);
        var place = new ResourceContext.Stack(
                stack.id(), stack.name(), context.region(), logicalId, input.tags(), Map.of());
        SecretMask mask = SecretMask.of(input.secrets().toList());
        try {
            Properties expected = handler.prepare(input.resolved(), place, input.tags(), current.token());
            String name = handler.nameProperty();
            var comparison = new Comparison(environment, current, documents.attributes(current), expected);
            // The physical id finds the resource, and an imported one has no generated name.
            if (name != null) {
                comparison.ignore(name);
            }
            return mask.during(() -> {
                rule.accept(comparison);
                return describe(drift, comparison, mask);
            });
        } catch (Comparison.DeletedException deleted) {
            return drift.stackResourceDriftStatus(StackResourceDriftStatus.DELETED);
        } catch (ResourceException malformed) {
            return notChecked(drift, mask.apply(String.valueOf(malformed.getMessage())));
        } catch (AwsServiceException error) {
            if (NodeCalls.isRetryable(error)) {
                throw error;
            }
            return notChecked(drift, mask.apply(error.awsErrorDetails().errorMessage()));
        }
    }

    private static StackResourceDrift.Builder notChecked(StackResourceDrift.Builder drift, String reason) {
        return drift.stackResourceDriftStatus(StackResourceDriftStatus.NOT_CHECKED)
                .driftStatusReason(reason);
    }

    private static StackResourceDrift.Builder describe(
            StackResourceDrift.Builder drift, Comparison comparison, SecretMask mask) {
        ObjectNode expected = JsonNodeFactory.instance.objectNode();
        ObjectNode actual = expected.objectNode();
        var differences = new ArrayList<PropertyDifference>();
        comparison.compared().forEach((name, result) -> {
            // What replaced a secret is probably one too.
            boolean secret = !mask.find(result.expected().toString()).isEmpty()
                    || !mask.find(result.actual().toString()).isEmpty();
            if (isQuoted(result)) {
                expected.set(name, secret ? MASKED : result.expected());
                actual.set(name, secret ? MASKED : result.actual());
            }
            result.differences().forEach(each -> differences.add(describe(each, secret, mask)));
        });
        List<String> rest = comparison.notCompared();
        if (!rest.isEmpty()) {
            notChecked(drift, abbreviated("Gantry does not compare " + String.join(", ", rest) + '.'));
        }
        if (!differences.isEmpty() || rest.isEmpty()) {
            drift.stackResourceDriftStatus(
                    differences.isEmpty() ? StackResourceDriftStatus.IN_SYNC : StackResourceDriftStatus.MODIFIED);
        }
        return drift.expectedProperties(expected.toString())
                .actualProperties(actual.toString())
                .propertyDifferences(differences.stream().limit(MAX_DIFFERENCES).toList());
    }

    private static boolean isQuoted(Compared result) {
        return (!result.differences().isEmpty()
                        || (result.expected().isValueNode()
                                && !result.expected().isNull()))
                && Math.max(
                                result.expected().toString().length(),
                                result.actual().toString().length())
                        <= MAX_VALUE_LENGTH;
    }

    private static PropertyDifference describe(Difference difference, boolean secret, SecretMask mask) {
        return PropertyDifference.builder()
                .propertyPath(mask.apply(difference.path()))
                .expectedValue(text(secret ? MASKED : difference.expected()))
                .actualValue(text(secret ? MASKED : difference.actual()))
                .differenceType(
                        Differences.isAbsent(difference.expected())
                                ? DifferenceType.ADD
                                : Differences.isAbsent(difference.actual())
                                        ? DifferenceType.REMOVE
                                        : DifferenceType.NOT_EQUAL)
                .build();
    }

    private static String text(JsonNode value) {
        return Differences.isAbsent(value)
                ? "null"
                : abbreviated(value.isContainer() ? value.toString() : value.asString());
    }

    private static String abbreviated(String text) {
        return text.length() <= MAX_VALUE_LENGTH ? text : text.substring(0, MAX_VALUE_LENGTH) + "...";
    }
}
