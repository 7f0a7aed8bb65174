package io.gantry.control.services.fis.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import io.gantry.control.services.fis.core.ActionType;
import io.gantry.control.services.fis.core.FisState;
import io.gantry.control.services.fis.document.TemplateRules;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.fis.model.AccountTargeting;
import software.amazon.awssdk.services.fis.model.Action;
import software.amazon.awssdk.services.fis.model.ActionParameter;
import software.amazon.awssdk.services.fis.model.ActionSummary;
import software.amazon.awssdk.services.fis.model.ActionTarget;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateRequest;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateResponse;
import software.amazon.awssdk.services.fis.model.DeleteExperimentTemplateRequest;
import software.amazon.awssdk.services.fis.model.DeleteExperimentTemplateResponse;
import software.amazon.awssdk.services.fis.model.EmptyTargetResolutionMode;
import software.amazon.awssdk.services.fis.model.ExperimentTemplate;
import software.amazon.awssdk.services.fis.model.ExperimentTemplateSummary;
import software.amazon.awssdk.services.fis.model.GetActionRequest;
import software.amazon.awssdk.services.fis.model.GetActionResponse;
import software.amazon.awssdk.services.fis.model.GetExperimentTemplateRequest;
import software.amazon.awssdk.services.fis.model.GetExperimentTemplateResponse;
import software.amazon.awssdk.services.fis.model.ListActionsRequest;
import software.amazon.awssdk.services.fis.model.ListActionsResponse;
import software.amazon.awssdk.services.fis.model.ListExperimentTemplatesRequest;
import software.amazon.awssdk.services.fis.model.ListExperimentTemplatesResponse;
import software.amazon.awssdk.services.fis.model.UpdateExperimentTemplateRequest;
import software.amazon.awssdk.services.fis.model.UpdateExperimentTemplateResponse;
import tools.jackson.databind.node.ObjectNode;

/** Serves templates, and the list of the actions that they can use. */
public final class TemplateApi {
    static final Paging PAGING = new Paging(100, ErrorType.VALIDATION);

    public static final ApiResource<ExperimentTemplate> TEMPLATE = ApiResource.of(
                    FisState.TEMPLATES, "fis:experiment-template", "experiment-template/")
            .namedBy("id")
            .tags(new TagRules("fis:TagResource", ErrorType.VALIDATION));

    private TemplateApi() {}

    public static void declare(ServiceApi service) {
        withDefinition(service.write(CreateExperimentTemplateRequest.class, TemplateApi::create)
                        .creates(TEMPLATE)
                        .idempotentBy("clientToken"))
                .restricts("experimentOptions.accountTargeting", "`single-account`");
        withDefinition(service.write(UpdateExperimentTemplateRequest.class, TemplateApi::update)
                .on(TEMPLATE));
        service.write(
                        DeleteExperimentTemplateRequest.class,
                        (context, request) -> DeleteExperimentTemplateResponse.builder()
                                .experimentTemplate(view(TEMPLATE.delete(context, request)))
                                .build())
                .on(TEMPLATE);
        service.read(
                        GetExperimentTemplateRequest.class,
                        (context, request) -> GetExperimentTemplateResponse.builder()
                                .experimentTemplate(view(TEMPLATE.get(context, request)))
                                .build())
                .on(TEMPLATE);
        service.read(ListExperimentTemplatesRequest.class, TemplateApi::list);
        service.read(ListActionsRequest.class, TemplateApi::listActions);
        service.read(GetActionRequest.class, TemplateApi::getAction)
                .permissions((scope, request) -> List.of(scope.on(scope.arn("fis", "action/" + request.id()))));
    }

    private static Operation<?> withDefinition(Operation<?> operation) {
        return operation
                .passesRoles(FisState.SERVICE_PRINCIPAL)
                .alsoNeeds(TemplateApi::onActions)
                .rejects("logConfiguration.s3Configuration", "experimentReportConfiguration");
    }

    /** So that a policy can allow or deny single actions. */
    private static List<Permission> onActions(Scope scope, SdkPojo request) {
        return SdkJson.of(request)
                .path("actions")
                .valueStream()
                .map(action -> scope.on(
                        scope.arn("fis", "action/" + action.path("actionId").asString(""))))
                .distinct()
                .toList();
    }

    /** An id in AWS's form. */
    static String newId(RequestContext context, String prefix) {
        return prefix + context.node().ids().uuid().toString().replace("-", "").substring(17);
    }

    private static SdkPojo create(RequestContext context, CreateExperimentTemplateRequest request) {
        String id = newId(context, "EXT");
        ExperimentTemplate defaults = ExperimentTemplate.builder()
                .id(id)
                .arn(TEMPLATE.arn(context.region(), id))
                .creationTime(context.node().clock().now())
                .targets(Map.of())
                .experimentOptions(options -> options.accountTargeting(AccountTargeting.SINGLE_ACCOUNT)
                        .emptyTargetResolutionMode(EmptyTargetResolutionMode.FAIL))
                .targetAccountConfigurationsCount(0L)
                .build();
        Resource<ExperimentTemplate> row = context.resources(FisState.TEMPLATES)
                .create(Resource.of(id, merged(context, defaults, request)).withTags(request.tags()));
        return CreateExperimentTemplateResponse.builder()
                .experimentTemplate(view(row))
                .build();
    }

    private static SdkPojo update(RequestContext context, UpdateExperimentTemplateRequest request) {
        Resource<ExperimentTemplate> row =
                TEMPLATE.update(context, request, old -> old.withModel(merged(context, old.model(), request)));
        return UpdateExperimentTemplateResponse.builder()
                .experimentTemplate(view(row))
                .build();
    }

    /** Replaces the members that the request has. A log configuration without a destination turns the log off. */
    private static ExperimentTemplate merged(RequestContext context, ExperimentTemplate old, SdkPojo request) {
        ObjectNode json = SdkJson.of(old);
        ObjectNode given = SdkJson.of(request).remove(List.of("clientToken", "tags", "id"));
        if (given.remove("experimentOptions") instanceof ObjectNode options) {
            json.withObjectProperty("experimentOptions").setAll(options);
        }
        if (!json.setAll(given).path("logConfiguration").has("cloudWatchLogsConfiguration")) {
            json.remove("logConfiguration");
        }
        ExperimentTemplate template = SdkJson.read(json, ExperimentTemplate.class).toBuilder()
                .lastUpdateTime(context.node().clock().now())
                .build();
        ErrorType.VALIDATION.unless(
                template.experimentOptions().accountTargeting() == AccountTargeting.SINGLE_ACCOUNT,
                "An experiment acts only on the resources of its own account.");
        Scope scope = context.scope();
        return ErrorType.VALIDATION.parsing("", () -> {
            TemplateRules.validate(
                    template,
                    arn -> arn.region().equals(scope.region().region()) && scope.resolvesAccount(arn.account()));
            return template;
        });
    }

    private static ExperimentTemplate view(Resource<ExperimentTemplate> row) {
        return row.model().toBuilder().tags(row.tags()).build();
    }

    private static SdkPojo list(RequestContext context, ListExperimentTemplatesRequest request) {
        var page = PAGING.page(request, TEMPLATE.list(context.scope()));
        return ListExperimentTemplatesResponse.builder()
                .experimentTemplates(page.map(row -> ModelCopy.into(ExperimentTemplateSummary.builder(), view(row))
                        .build()))
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo listActions(RequestContext context, ListActionsRequest request) {
        var page = PAGING.page(
                request, Stream.of(ActionType.values()).sorted(Comparator.comparing(ActionType::id)), ActionType::id);
        return ListActionsResponse.builder()
                .actions(page.map(type -> ModelCopy.into(ActionSummary.builder(), view(context, type))
                        .build()))
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo getAction(RequestContext context, GetActionRequest request) {
        ActionType type = ActionType.of(request.id())
                .orElseThrow(() -> AwsErrors.of("ResourceNotFoundException", "Action not found: " + request.id()));
        return GetActionResponse.builder().action(view(context, type)).build();
    }

    private static Action view(RequestContext context, ActionType type) {
        var parameters = new TreeMap<String, ActionParameter>();
        type.parameters()
                .forEach(each -> parameters.put(
                        each.name(),
                        ActionParameter.builder()
                                .required(each.fallback() == null)
                                .description("Must be " + each.accepted() + '.')
                                .build()));
        var targets = new TreeMap<String, ActionTarget>();
        type.targets()
                .forEach((key, target) -> targets.put(
                        key, ActionTarget.builder().resourceType(target.id()).build()));
        return Action.builder()
                .id(type.id())
                .arn(context.arn("fis", "action/" + type.id()))
                .description(type.description())
                .parameters(parameters)
                .targets(targets)
                .tags(Map.of())
                .build();
    }
}
