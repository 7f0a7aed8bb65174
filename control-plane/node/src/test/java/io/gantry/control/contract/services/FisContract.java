package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.time.Duration;
import java.util.Map;
import software.amazon.awssdk.services.fis.FisClient;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateActionInput;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateRequest;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateStopConditionInput;
import software.amazon.awssdk.services.fis.model.CreateExperimentTemplateTargetInput;
import software.amazon.awssdk.services.fis.model.ExperimentTemplateTargetInputFilter;

final class FisContract extends ServiceContract<FisClient> {
    private final ResourceContract<FisClient> template =
            tagged(resource("fis:experiment-template", this::createTemplate)
                    .quota("fis.templates", "ServiceQuotaExceededException")
                    .delete((c, it) -> c.deleteExperimentTemplate(r -> r.id(it.name()))));
    private final ResourceContract<FisClient> experiment =
            tagged(resource("fis:experiment", this::start).quota(50, "ServiceQuotaExceededException"));

    FisContract() {
        super("fis", FisClient.class);
        write(c -> c.createExperimentTemplate(
                        waiting().toBuilder().tags(Map.of("team", "a")).build()))
                .creates(template, arn("experiment-template/*"))
                .needs("fis:CreateExperimentTemplate", () -> arn("action/aws:fis:wait"))
                .needs("fis:CreateExperimentTemplate", () -> arn("action/aws:network:disrupt-connectivity"))
                .needs("iam:PassRole", this::role);
        write(c -> c.updateExperimentTemplate(
                        r -> r.id(template.name()).description("changed").roleArn(role())))
                .needs("iam:PassRole", this::role);
        read(c -> c.getExperimentTemplate(r -> r.id(template.name())));
        read(c -> c.listExperimentTemplates(_ -> {})).lists(template);
        write(c -> c.startExperiment(
                        r -> r.experimentTemplateId(template.name()).tags(Map.of("team", "a"))))
                .creates(experiment, arn("experiment/*"))
                .needs("fis:StartExperiment", template::arn);
        write(c -> c.stopExperiment(r -> r.id(experiment.name())));
        read(c -> c.getExperiment(r -> r.id(experiment.name())));
        read(c -> c.listExperiments(_ -> {})).lists(experiment);
        read(c -> c.listExperimentResolvedTargets(r -> r.experimentId(experiment.name())));
        read(c -> c.listActions(_ -> {}));
        read(c -> c.getAction(r -> r.id("aws:fis:wait"))).on(arn("action/aws:fis:wait"));
        exempt(
                "deleted.*",
                ".*Experiment|ListExperiments|ListExperimentResolvedTargets|.*@fis:experiment",
                "An experiment cannot be deleted.");
    }

    private static ResourceContract<FisClient> tagged(ResourceContract<FisClient> resource) {
        return resource.notFound("ResourceNotFoundException")
                .tags(
                        (c, it, tags) ->
                                c.tagResource(r -> r.resourceArn(it.arn()).tags(tags)),
                        (c, it, keys) ->
                                c.untagResource(r -> r.resourceArn(it.arn()).tagKeys(keys)),
                        (c, it) -> c.listTagsForResource(r -> r.resourceArn(it.arn()))
                                .tags());
    }

    private Instance createTemplate(int n) {
        var created = client().createExperimentTemplate(waiting()).experimentTemplate();
        return new Instance(created.id(), created.arn());
    }

    private Instance start(int n) {
        var started = client().startExperiment(r -> r.experimentTemplateId(template.name()))
                .experiment();
        advance(Duration.ofSeconds(1));
        return new Instance(started.id(), started.arn());
    }

    private CreateExperimentTemplateRequest waiting() {
        var wait = CreateExperimentTemplateActionInput.builder()
                .actionId("aws:fis:wait")
                .parameters(Map.of("duration", "PT1H"));
        var cut = CreateExperimentTemplateActionInput.builder()
                .actionId("aws:network:disrupt-connectivity")
                .parameters(Map.of("duration", "PT1M", "scope", "all"))
                .targets(Map.of("Subnets", "subnets"))
                .startAfter("wait");
        var subnets = CreateExperimentTemplateTargetInput.builder()
                .resourceType("aws:ec2:subnet")
                .selectionMode("ALL")
                .filters(ExperimentTemplateTargetInputFilter.builder()
                        .path("State")
                        .values("available")
                        .build());
        return CreateExperimentTemplateRequest.builder()
                .description("waits")
                .roleArn(role())
                .stopConditions(CreateExperimentTemplateStopConditionInput.builder()
                        .source("none")
                        .build())
                .targets(Map.of("subnets", subnets.build()))
                .actions(Map.of("wait", wait.build(), "cut", cut.build()))
                .build();
    }

    private String role() {
        return role("fis.amazonaws.com");
    }
}
