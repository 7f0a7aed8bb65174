package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.services.eventbridge.core.EventBridgeState.RULES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Launchers;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.RuleRow.RuleTarget;
import io.gantry.control.services.eventbridge.invoke.TargetKind;
import io.gantry.control.services.eventbridge.invoke.TargetValidator;
import io.gantry.control.services.eventbridge.pattern.TargetInput;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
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
    private static final Set<TargetKind> KINDS =
            Collections.unmodifiableSet(
                    EnumSet.of(
                            TargetKind.ECS_TASK,
                            TargetKind.LOG_GROUP,
                            TargetKind.TOPIC,
                            TargetKind.FUNCTION,
                            TargetKind.API_DESTINATION));

    void serve(Operations operations) {
        operations
                .writes(PutTargetsRequest.class, this::put)
                .writes(RemoveTargetsRequest.class, TargetApi::remove)
                .reads(ListTargetsByRuleRequest.class, TargetApi::list)
                .reads(ListRuleNamesByTargetRequest.class, TargetApi::listRules);
    }

    private SdkPojo put(RequestContext context, PutTargetsRequest request) {
        var added = new TreeMap<String, RuleTarget>();
        for (Target target : request.targets()) {
            EventRequests.validated(
                    "Parameter(s) of target " + target.id() + " not valid. ",
                    () -> {
                        TargetInput.validate(target);
                        return validator.validate(target, context.region(), KINDS);
                    });
            EventRequests.require(
                    added.put(
                                    target.id(),
                                    new RuleTarget(
                                            target, Launchers.encode(context.caller().identity())))
                            == null,
                    "Target ids must be unique.");
        }
        context.resources(RULES)
                .update(
                        RuleApi.id(context, request.eventBusName(), request.rule()),
                        row -> {
                            var all = new TreeMap<>(added);
                            row.model()
                                    .targets()
                                    .forEach(each -> all.putIfAbsent(each.target().id(), each));
                            if (all.size() > MAX_TARGETS) {
                                throw AwsErrors.of(
                                        "LimitExceededException",
                                        "A rule can have " + MAX_TARGETS + " targets.");
                            }
                            return row.withModel(
                                    row.model().withTargets(List.copyOf(all.values())));
                        });
        return PutTargetsResponse.builder().failedEntryCount(0).failedEntries(List.of()).build();
    }

    private static SdkPojo remove(RequestContext context, RemoveTargetsRequest request) {
        context.resources(RULES)
                .update(
                        RuleApi.id(context, request.eventBusName(), request.rule()),
                        row ->
                                row.withModel(
                                        row.model()
                                                .withTargets(
                                                        row.model().targets().stream()
                                                                .filter(
                                                                        each ->
                                                                                !request.ids()
                                                                                        .contains(
                                                                                                each.target()
                                                                                                        .id()))
                                                                .toList())));
        return RemoveTargetsResponse.builder().failedEntryCount(0).failedEntries(List.of()).build();
    }

    private static SdkPojo list(RequestContext context, ListTargetsByRuleRequest request) {
        String id = RuleApi.id(context, request.eventBusName(), request.rule());
        var page =
                EventRequests.page(
                        context.resources(RULES).get(id).model().targets().stream()
                                .map(RuleTarget::target),
                        Target::id,
                        request.limit(),
                        request.nextToken(),
                        List.of(id));
        return ListTargetsByRuleResponse.builder()
                .targets(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo listRules(RequestContext context, ListRuleNamesByTargetRequest request) {
        String prefix = RuleApi.id(context, request.eventBusName(), "");
        Stream<String> names =
                context.resources(RULES)
                        .list(prefix)
                        .map(Resource::model)
                        .filter(
                                row ->
                                        row.targets().stream()
                                                .anyMatch(
                                                        each ->
                                                                each.target()
                                                                        .arn()
                                                                        .equals(
                                                                                request
                                                                                        .targetArn())))
                        .map(row -> row.rule().name());
        var page =
                EventRequests.page(
                        names,
                        Function.identity(),
                        request.limit(),
                        request.nextToken(),
                        List.of(prefix, request.targetArn()));
        return ListRuleNamesByTargetResponse.builder()
                .ruleNames(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
