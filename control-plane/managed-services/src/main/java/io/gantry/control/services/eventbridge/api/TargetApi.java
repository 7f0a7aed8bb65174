package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.aws.ErrorType.VALIDATION;
import static io.gantry.control.services.eventbridge.api.EventBridgeApi.PAGING;
import static io.gantry.control.services.eventbridge.api.RuleApi.RULE;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.eventbridge.core.RuleRow.RuleTarget;
import io.gantry.control.services.eventbridge.invoke.TargetEncryption;
import io.gantry.control.services.eventbridge.invoke.TargetKind;
import io.gantry.control.services.eventbridge.invoke.TargetValidator;
import io.gantry.control.services.eventbridge.pattern.TargetInput;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.eventbridge.model.HttpParameters;
import software.amazon.awssdk.services.eventbridge.model.InputTransformer;
import software.amazon.awssdk.services.eventbridge.model.ListRuleNamesByTargetRequest;
import software.amazon.awssdk.services.eventbridge.model.ListRuleNamesByTargetResponse;
import software.amazon.awssdk.services.eventbridge.model.ListTargetsByRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.ListTargetsByRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.PutTargetsRequest;
import software.amazon.awssdk.services.eventbridge.model.PutTargetsResponse;
import software.amazon.awssdk.services.eventbridge.model.RemoveTargetsRequest;
import software.amazon.awssdk.services.eventbridge.model.RemoveTargetsResponse;
import software.amazon.awssdk.services.eventbridge.model.Target;

/** Serves the targets of rules. */
record TargetApi(TargetValidator validator) {
    private static final int MAX_TARGETS = 5;
    private static final Set<TargetKind> KINDS = Collections.unmodifiableSet(EnumSet.of(
            TargetKind.ECS_TASK,
            TargetKind.LOG_GROUP,
            TargetKind.TOPIC,
            TargetKind.QUEUE,
            TargetKind.FUNCTION,
            TargetKind.API_DESTINATION));

    void declare(ServiceApi service) {
        service.write(PutTargetsRequest.class, this::put)
                .on(RULE)
                .condition("events:TargetArn", put -> RequestMembers.texts(put, "Targets.Arn"))
                .passesRoles("events.amazonaws.com")
                .alsoNeeds((_, request) -> invokedFunctions(request))
                .sensitive(Target.class, "Input")
                .sensitive(InputTransformer.class, "InputTemplate")
                .sensitive(HttpParameters.class, "HeaderParameters", "PathParameterValues", "QueryStringParameters")
                .restricts("Targets.Arn", "ECS clusters, log groups, topics, queues, functions and API destinations");
        service.write(RemoveTargetsRequest.class, TargetApi::remove).on(RULE).withoutEffect("Force");
        service.read(ListTargetsByRuleRequest.class, TargetApi::list).on(RULE);
        service.read(ListRuleNamesByTargetRequest.class, TargetApi::listRules);
    }

    /**
     * Any function may get a webhook, which has no resource policy, so without a role the caller must be allowed to
     * invoke it.
     */
    private static List<Permission> invokedFunctions(SdkPojo request) {
        return RequestMembers.structures(request, "Targets").stream()
                .filter(target -> RequestMembers.text(target, "RoleArn").isEmpty())
                .map(target -> RequestMembers.text(target, "Arn"))
                .filter(arn -> TargetKind.of(arn) == TargetKind.FUNCTION)
                .map(arn -> Permission.of("lambda:InvokeFunction", arn))
                .toList();
    }

    private SdkPojo put(RequestContext context, PutTargetsRequest request) {
        String caller = LaunchingPrincipals.encode(context.caller().identity());
        var added = new TreeMap<String, RuleTarget>();
        for (Target target : request.targets()) {
            VALIDATION.parsing("Parameter(s) of target " + target.id() + " not valid. ", () -> {
                TargetInput.validate(target);
                return validator.validate(target, context.region(), KINDS);
            });
            VALIDATION.unless(
                    added.put(target.id(), new RuleTarget(target, caller, null)) == null, "Target ids must be unique.");
        }
        change(context, request, all -> all.putAll(added));
        return PutTargetsResponse.builder()
                .failedEntryCount(0)
                .failedEntries(List.of())
                .build();
    }

    private static SdkPojo remove(RequestContext context, RemoveTargetsRequest request) {
        change(context, request, all -> all.keySet().removeIf(request.ids()::contains));
        return RemoveTargetsResponse.builder()
                .failedEntryCount(0)
                .failedEntries(List.of())
                .build();
    }

    private static void change(RequestContext context, SdkPojo request, Consumer<Map<String, RuleTarget>> edit) {
        var encryption = new TargetEncryption(new FieldCipher(context));
        RULE.update(context, request, row -> {
            var all = new TreeMap<String, RuleTarget>();
            row.model().targets().forEach(each -> all.put(each.target().id(), each));
            edit.accept(all);
            if (all.size() > MAX_TARGETS) {
                throw AwsErrors.of("LimitExceededException", "A rule can have " + MAX_TARGETS + " targets.");
            }
            return row.withModel(row.model()
                    .withTargets(all.values().stream().map(encryption::encrypt).toList()));
        });
    }

    private static SdkPojo list(RequestContext context, ListTargetsByRuleRequest request) {
        var encryption = new TargetEncryption(new FieldCipher(context));
        var targets = RULE.get(context, request).model().targets().stream().map(encryption::decrypt);
        var page = PAGING.page(request, targets, Target::id);
        return ListTargetsByRuleResponse.builder()
                .targets(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo listRules(RequestContext context, ListRuleNamesByTargetRequest request) {
        Predicate<RuleTarget> wanted = each -> each.target().arn().equals(request.targetArn());
        var rules = RuleApi.ofBus(context, request)
                .filter(row -> row.model().targets().stream().anyMatch(wanted));
        var page = PAGING.page(request, rules);
        return ListRuleNamesByTargetResponse.builder()
                .ruleNames(page.map(row -> row.model().rule().name()))
                .nextToken(page.nextToken())
                .build();
    }
}
