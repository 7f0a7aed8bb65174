package io.gantry.control.services.fis.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import io.gantry.control.services.fis.core.ExperimentRow;
import io.gantry.control.services.fis.core.FisState;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.fis.model.Experiment;
import software.amazon.awssdk.services.fis.model.ExperimentStatus;
import software.amazon.awssdk.services.fis.model.ExperimentSummary;
import software.amazon.awssdk.services.fis.model.ExperimentTemplate;
import software.amazon.awssdk.services.fis.model.GetExperimentRequest;
import software.amazon.awssdk.services.fis.model.GetExperimentResponse;
import software.amazon.awssdk.services.fis.model.ListExperimentResolvedTargetsRequest;
import software.amazon.awssdk.services.fis.model.ListExperimentResolvedTargetsResponse;
import software.amazon.awssdk.services.fis.model.ListExperimentsRequest;
import software.amazon.awssdk.services.fis.model.ListExperimentsResponse;
import software.amazon.awssdk.services.fis.model.ResolvedTarget;
import software.amazon.awssdk.services.fis.model.StartExperimentRequest;
import software.amazon.awssdk.services.fis.model.StartExperimentResponse;
import software.amazon.awssdk.services.fis.model.StopExperimentRequest;
import software.amazon.awssdk.services.fis.model.StopExperimentResponse;
import tools.jackson.databind.node.ObjectNode;

/** Serves experiments. */
public final class ExperimentApi {
    private static final int MAX_UNFINISHED = 50;

    public static final ApiResource<ExperimentRow> EXPERIMENT = ApiResource.of(
                    FisState.EXPERIMENTS, "fis:experiment", "experiment/")
            .namedBy("id", "experimentId")
            .tags(new TagRules("fis:TagResource", ErrorType.VALIDATION));

    private ExperimentApi() {}

    public static void declare(ServiceApi service) {
        service.write(StartExperimentRequest.class, ExperimentApi::start)
                .on(TemplateApi.TEMPLATE, "experimentTemplateId")
                .creates(EXPERIMENT)
                .idempotentBy("clientToken");
        service.write(StopExperimentRequest.class, ExperimentApi::stop).on(EXPERIMENT);
        service.read(
                        GetExperimentRequest.class,
                        (context, request) -> GetExperimentResponse.builder()
                                .experiment(view(EXPERIMENT.get(context, request)))
                                .build())
                .on(EXPERIMENT);
        service.read(ListExperimentsRequest.class, ExperimentApi::list);
        service.read(ListExperimentResolvedTargetsRequest.class, ExperimentApi::listTargets)
                .on(EXPERIMENT);
    }

    private static SdkPojo start(RequestContext context, StartExperimentRequest request) {
        Resource<ExperimentRow> row = context.resources(FisState.EXPERIMENTS).putWith(before -> {
            ExperimentTemplate template = TemplateApi.TEMPLATE
                    .get(context.scope(), request.experimentTemplateId())
                    .model();
            State state = context.state();
            if (FisState.UNFINISHED.all(state).count() >= MAX_UNFINISHED) {
                throw AwsErrors.of(
                        "ServiceQuotaExceededException",
                        "At most %d experiments can run at a time.".formatted(MAX_UNFINISHED));
            }
            if (state.get(FisState.EXPERIMENTS.table()).size() >= FisState.MAX_EXPERIMENTS) {
                FisState.EXPERIMENTS
                        .list(state, "")
                        .filter(each -> each.model().isFinished())
                        .min(Comparator.comparingLong(Resource::createdAtMillis))
                        .ifPresent(oldest -> before.add(FisState.EXPERIMENTS.deletion(oldest.id())));
            }
            Experiment experiment = experiment(context, template, request);
            return Resource.of(
                            experiment.id(),
                            new ExperimentRow(
                                    experiment,
                                    LaunchingPrincipals.encode(context.caller().identity()),
                                    Map.of(),
                                    Map.of()))
                    .withTags(request.tags());
        });
        return StartExperimentResponse.builder().experiment(view(row)).build();
    }

    private static Experiment experiment(
            RequestContext context, ExperimentTemplate template, StartExperimentRequest request) {
        ObjectNode json = SdkJson.of(template).remove(List.of("description", "lastUpdateTime"));
        json.withObjectProperty("experimentOptions")
                .put(
                        "actionsMode",
                        RequestMembers.texts(request, "experimentOptions.actionsMode").stream()
                                .findFirst()
                                .orElse("run-all"));
        json.path("actions")
                .forEach(action -> action.withObjectProperty("state")
                        .put("status", "pending")
                        .put("reason", "Initial state."));
        String id = TemplateApi.newId(context, "EXP");
        Instant now = context.node().clock().now();
        return SdkJson.read(json, Experiment.class).toBuilder()
                .id(id)
                .arn(EXPERIMENT.arn(context.region(), id))
                .experimentTemplateId(template.id())
                .state(state -> state.status(ExperimentStatus.INITIATING).reason("Experiment is initiating."))
                .creationTime(now)
                .startTime(now)
                .build();
    }

    private static SdkPojo stop(RequestContext context, StopExperimentRequest request) {
        Resource<ExperimentRow> row = EXPERIMENT.update(context, request, old -> {
            ErrorType.VALIDATION.unless(!old.model().isFinished(), "The experiment has ended already.");
            return old.withModel(old.model().stopping("Experiment halted by user."));
        });
        return StopExperimentResponse.builder().experiment(view(row)).build();
    }

    private static Experiment view(Resource<ExperimentRow> row) {
        return row.model().experiment().toBuilder().tags(row.tags()).build();
    }

    private static SdkPojo list(RequestContext context, ListExperimentsRequest request) {
        String template = request.experimentTemplateId();
        var page = TemplateApi.PAGING.page(
                request,
                EXPERIMENT
                        .list(context.scope())
                        .filter(row -> template == null
                                || template.equals(row.model().experiment().experimentTemplateId())));
        return ListExperimentsResponse.builder()
                .experiments(page.map(row ->
                        ModelCopy.into(ExperimentSummary.builder(), view(row)).build()))
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo listTargets(RequestContext context, ListExperimentResolvedTargetsRequest request) {
        ExperimentRow row = EXPERIMENT.get(context, request).model();
        Stream<ResolvedTarget> all = row.targets().entrySet().stream()
                .filter(target ->
                        request.targetName() == null || request.targetName().equals(target.getKey()))
                .flatMap(target -> target.getValue().stream()
                        .map(arn -> ResolvedTarget.builder()
                                .targetName(target.getKey())
                                .resourceType(Objects.requireNonNull(
                                                row.experiment().targets().get(target.getKey()))
                                        .resourceType())
                                .targetInformation(Map.of("arn", arn))
                                .build()));
        Function<ResolvedTarget, String> key =
                target -> target.targetName() + ' ' + target.targetInformation().get("arn");
        var page = TemplateApi.PAGING.page(request, all.sorted(Comparator.comparing(key)), key);
        return ListExperimentResolvedTargetsResponse.builder()
                .resolvedTargets(page.map(each -> each))
                .nextToken(page.nextToken())
                .build();
    }
}
