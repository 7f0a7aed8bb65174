package io.gantry.control.services.cloudformation.api;

import static io.gantry.control.services.cloudformation.api.StackRequests.invalid;
import static io.gantry.control.services.cloudformation.api.StackRequests.isSet;
import static io.gantry.control.services.cloudformation.api.StackRequests.require;
import static io.gantry.control.services.cloudformation.api.StackResources.onStack;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.SecretMask;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.controller.StackNotifications;
import io.gantry.control.services.cloudformation.core.Declaration;
import io.gantry.control.services.cloudformation.core.Declaration.Retention;
import io.gantry.control.services.cloudformation.core.PhysicalResource;
import io.gantry.control.services.cloudformation.core.Revision;
import io.gantry.control.services.cloudformation.core.StackRow;
import io.gantry.control.services.cloudformation.deployment.ParameterValue;
import io.gantry.control.services.cloudformation.deployment.StackCalls;
import io.gantry.control.services.cloudformation.deployment.StackDocuments;
import io.gantry.control.services.cloudformation.deployment.StackLookups;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.template.BoundTemplate;
import io.gantry.control.services.cloudformation.template.Template;
import io.gantry.control.services.cloudformation.template.TemplateException;
import io.gantry.control.services.cloudformation.template.Transforms;
import io.gantry.control.services.cloudformation.types.ResourceTypes;
import io.gantry.control.services.cloudformation.types.SkipRules;
import io.gantry.control.services.cloudformation.types.TypeWaivers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.util.SdkAutoConstructList;
import software.amazon.awssdk.services.cloudformation.model.Parameter;

/** The validated template, parameters and settings of a request, before they are stored. */
record Proposal(
        String body,
        BoundTemplate template,
        List<ParameterValue> parameters,
        Map<String, String> tags,
        List<String> capabilities,
        List<String> notificationArns,
        Set<String> skipped) {
    private static final TagRules TAGS = new TagRules("cloudformation:UpdateStack", StackRequests.INVALID);

    /** Declares what the operations that take a proposal share. Templates may hold secrets. */
    static Operation<?> declare(Operation<?> operation) {
        return onStack(operation)
                .sensitive("TemplateBody")
                .sensitive(Parameter.class, "ParameterValue")
                .rejects("ResourceTypes", "RollbackConfiguration.RollbackTriggers")
                .withoutEffect(
                        "DeploymentConfig.Mode", "DisableValidation", "RollbackConfiguration.MonitoringTimeInMinutes");
    }

    /** Members that a request leaves out are those of {@code previous}. */
    static Proposal read(
            RequestContext context,
            SdkPojo request,
            TemplateApi templates,
            StackRow.Header stack,
            @Nullable Revision previous,
            StackCalls calls) {
        String body = templates.body(context, request, previous);
        Template template = Template.parse(body);
        List<ParameterValue> parameters = parameters(
                template,
                request,
                templates.documents().readList(previous == null ? null : previous.parameters(), ParameterValue.class),
                calls);
        List<String> topics = previous == null || isGiven(request, "NotificationARNs")
                ? RequestMembers.texts(request, "NotificationARNs")
                : previous.notificationArns();
        BoundTemplate bound;
        try {
            bound = ParameterValue.bind(template, stack, topics, parameters);
            if (previous != null) {
                Transforms.validateUpdate(template);
            }
        } catch (TemplateException | ResourceException invalid) {
            throw masked(invalid, parameters);
        }
        Set<String> skipped = validateTemplate(context, request, templates, calls, bound, parameters);
        StackNotifications.validateTopics(context, topics, previous);
        StackRow parent = StackCalls.callingStack(context.caller(), context.state());
        List<String> capabilities = parent != null && parent.revision() != null
                ? parent.revision().capabilities()
                : RequestMembers.texts(request, "Capabilities");
        RequiredCapability.of(bound.template()).validate(capabilities);
        var proposal = new Proposal(
                body,
                bound,
                parameters,
                readTags(request, previous == null ? Map.of() : previous.tags()),
                capabilities,
                topics,
                skipped);
        proposal.validate(context.state(), StackRow.keyOf(stack.id()));
        return proposal;
    }

    /** Returns the skipped resources. One error has the template's problems and all waivers that it lacks. */
    private static Set<String> validateTemplate(
            RequestContext context,
            SdkPojo request,
            TemplateApi templates,
            StackCalls calls,
            BoundTemplate template,
            List<ParameterValue> parameters) {
        var missing = new MissingWaivers(
                context, templates, calls, template, RequestMembers.isSet(request, "ResourcesToImport"));
        TypeWaivers granted = missing.granted();
        Set<String> skipped = new SkipRules(templates.skips().types(), granted)
                .of(template, templates.hasWebhook())
                .keySet();
        String problems = "";
        try {
            template.validate(
                    ResourceTypes::find,
                    skipped,
                    granted::accepted,
                    new StackLookups(context.state(), templates.documents(), calls, _ -> null));
        } catch (TemplateException | ResourceException invalid) {
            if (missing.isEmpty()) {
                throw masked(invalid, parameters);
            }
            problems = invalid.getMessage() + ' ';
        }
        if (!missing.isEmpty()) {
            throw new TemplateException(
                    SecretMask.of(ParameterValue.secrets(parameters)).apply(problems + missing.reasons())
                            + ' '
                            + missing.advice());
        }
        return skipped;
    }

    /** The error without the NoEcho values that it quotes. */
    static TemplateException masked(RuntimeException invalid, List<ParameterValue> parameters) {
        return new TemplateException(
                SecretMask.of(ParameterValue.secrets(parameters)).apply(String.valueOf(invalid.getMessage())));
    }

    private static boolean isGiven(SdkPojo request, String list) {
        return !(RequestMembers.valueOf(request, list) instanceof SdkAutoConstructList);
    }

    /** Tags that the stack already has are not validated again. */
    private static Map<String, String> readTags(SdkPojo request, Map<String, String> held) {
        Map<String, String> tags = isGiven(request, "Tags") ? RequestMembers.tags(request) : held;
        TAGS.validate(tags.entrySet().stream()
                .filter(tag -> !held.entrySet().contains(tag))
                .toList());
        return tags;
    }

    private static List<ParameterValue> parameters(
            Template template, SdkPojo request, List<ParameterValue> previous, StackCalls calls) {
        var given = new HashMap<String, String>();
        for (SdkPojo parameter : RequestMembers.structures(request, "Parameters")) {
            String key = RequestMembers.text(parameter, "ParameterKey");
            String value = RequestMembers.text(parameter, "ParameterValue");
            if (isSet(parameter, "UsePreviousValue")) {
                require(
                        value.isEmpty(),
                        "Invalid input for parameter key %s. Cannot specify usePreviousValue as true and non empty value for a parameter"
                                .formatted(key));
                value = previous.stream()
                        .filter(each -> each.key().equals(key))
                        .findFirst()
                        .orElseThrow(() -> invalid(
                                "Invalid input for parameter key %s. Cannot specify usePreviousValue as true for a parameter key not in the previous template"
                                        .formatted(key)))
                        .value();
            }
            given.put(key, value);
        }
        Map<String, String> values = template.parameterValues(given);
        Map<String, String> resolved = template.resolveSsm(values, calls::parameter);
        return template.parameters().values().stream()
                .map(each -> new ParameterValue(
                        each.name(),
                        Objects.requireNonNull(values.get(each.name())),
                        each.isSsmValue() ? resolved.get(each.name()) : null,
                        each.noEcho()))
                .toList();
    }

    private void validate(State state, String stack) {
        List<String> retyped = declarations(template).stream()
                .filter(each -> {
                    PhysicalResource current = StackLookups.current(state, stack, each.logicalId());
                    return current != null
                            && current.applied() != null
                            && !current.type().equals(each.type());
                })
                .map(Declaration::logicalId)
                .toList();
        require(
                retyped.isEmpty(),
                "Update of resource type is not permitted. The new template modifies resource type of the following resources: "
                        + retyped);
    }

    static List<Declaration> declarations(BoundTemplate template) {
        return declarations(template, Map.of());
    }

    /** The same with the physical ids of imported resources, by logical id. */
    static List<Declaration> declarations(BoundTemplate template, Map<String, String> imported) {
        return template.resources().values().stream()
                .map(each -> new Declaration(
                        each.logicalId(),
                        each.type(),
                        List.copyOf(each.dependencies()),
                        retention(each, each.deletionPolicy()),
                        retention(each, each.updateReplacePolicy()),
                        imported.get(each.logicalId())))
                .toList();
    }

    private static Retention retention(BoundTemplate.Resource resource, BoundTemplate.Policy policy) {
        return switch (policy) {
            case DELETE -> Retention.DELETE;
            case RETAIN -> Retention.RETAIN;
            case RETAIN_EXCEPT_ON_CREATE -> Retention.RETAIN_EXCEPT_ON_CREATE;
            case SNAPSHOT -> {
                if (BoundTemplate.hasSnapshots(resource.type())) {
                    yield Retention.SNAPSHOT;
                }

                // A resource of an unknown type is skipped.
                require(
                        ResourceTypes.find(resource.type()) == null,
                        "Gantry does not support the policy Snapshot of the resource %s. Use Retain or Delete."
                                .formatted(resource.logicalId()));
                yield Retention.DELETE;
            }
        };
    }

    /** Whether a stack already has this template, these parameters and these settings. */
    boolean isDeployed(StackRow stack, StackDocuments documents) {
        Revision deployed = stack.revision();
        return deployed != null
                && deployed.equals(stack.committed())
                && tags.equals(deployed.tags())
                && notificationArns.equals(deployed.notificationArns())
                && parameters.equals(documents.readList(deployed.parameters(), ParameterValue.class))
                && template.template()
                        .source()
                        .equals(Template.parse(documents.readText(deployed.template()))
                                .source());
    }

    Revision store(StackDocuments documents) {
        return new Revision(
                documents.writeText(body),
                documents.write(parameters),
                template.template().description(),
                tags,
                capabilities,
                notificationArns,
                List.copyOf(template.imports()));
    }
}
