package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import software.amazon.awssdk.services.applicationautoscaling.ApplicationAutoScalingClient;
import software.amazon.awssdk.services.applicationautoscaling.model.PredictiveScalingMetricSpecification;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScalingPolicyRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScheduledActionRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetRequest;
import software.amazon.awssdk.services.ecs.EcsClient;

final class ApplicationAutoScalingContract extends ServiceContract<ApplicationAutoScalingClient> {
    private static final String DIMENSION = "ecs:service:DesiredCount";
    private static final String NOT_FOUND = "ObjectNotFoundException";
    private static final String LIMIT = "LimitExceededException";

    private final ResourceContract<ApplicationAutoScalingClient> target = resource(
                    "application-autoscaling:scalable-target", this::createTarget)
            .notFound(NOT_FOUND)
            .quota("scaling.targets", LIMIT)
            .delete(ApplicationAutoScalingContract::deregister)
            .tags(
                    (c, it, tags) -> c.tagResource(r -> r.resourceARN(it.arn()).tags(tags)),
                    (c, it, keys) ->
                            c.untagResource(r -> r.resourceARN(it.arn()).tagKeys(keys)),
                    (c, it) ->
                            c.listTagsForResource(r -> r.resourceARN(it.arn())).tags());
    private final ResourceContract<ApplicationAutoScalingClient> policy = resource(
                    "autoscaling:scalingPolicy", this::createPolicy)
            .notFound(NOT_FOUND)
            .quota(50, LIMIT)
            .delete(this::deletePolicy);
    private final ResourceContract<ApplicationAutoScalingClient> action = resource(
                    "autoscaling:scheduledAction", this::createAction)
            .notFound(NOT_FOUND)
            .quota(200, LIMIT)
            .delete(this::deleteAction);

    ApplicationAutoScalingContract() {
        super("application-autoscaling", ApplicationAutoScalingClient.class);
        prepare(this::createCluster);
        configure("(Tag|Untag|ListTagsFor)Resource", e -> e.notFound("ResourceNotFoundException"));
        configure("Delete.*", e -> e.on(target::arn));
        String services = "arn:aws:ecs:us-east-1:123456789012:service/shop/";
        write(c -> c.registerScalableTarget(
                        range(service("new"), 1).tags(Map.of("team", "blue")).build()))
                .creates(target, arn("scalable-target/*"))
                .needs("ecs:UpdateService", () -> services + "new");
        write(c -> c.registerScalableTarget(range(target.name(), 2).build()))
                .needs("ecs:UpdateService", () -> services + "web0")
                .succeedsIfMissing();
        write(c -> c.putScalingPolicy(predictive("new")));
        write(c -> c.putScheduledAction(daily("new")));
        read(c -> c.describeScalableTargets(r -> r.serviceNamespace("ecs"))).lists(target);
        read(c -> c.describeScalingPolicies(r -> r.serviceNamespace("ecs"))).lists(policy);
        read(c -> c.describeScheduledActions(r -> r.serviceNamespace("ecs"))).lists(action);
        read(c -> {
            client().registerScalableTarget(range(target.name(), 2).build());
            c.describeScalingActivities(r -> r.serviceNamespace("ecs"));
        });
        configure("Describe.*", e -> e.otherFilter("ServiceNamespace", "dynamodb"));
        read(this::forecast).on("*").notFound("ValidationException");
    }

    private void createCluster() {
        EcsClient ecs = client(EcsClient.class);
        ecs.createCluster(r -> r.clusterName("shop"));
        ecs.registerTaskDefinition(r ->
                r.family("web").containerDefinitions(EcsFixtures.container().build()));
    }

    /** Creates a service, and returns its resource id. */
    private String service(String name) {
        client(EcsClient.class)
                .createService(r -> r.cluster("shop")
                        .serviceName(name)
                        .taskDefinition("web")
                        .desiredCount(0));
        return "service/shop/" + name;
    }

    private static RegisterScalableTargetRequest.Builder range(String id, int min) {
        return RegisterScalableTargetRequest.builder()
                .serviceNamespace("ecs")
                .scalableDimension(DIMENSION)
                .resourceId(id)
                .minCapacity(min)
                .maxCapacity(5);
    }

    private Instance createTarget(int n) {
        String id = service("web" + n);
        return new Instance(
                id, client().registerScalableTarget(range(id, 1).build()).scalableTargetARN());
    }

    private static void deregister(ApplicationAutoScalingClient client, Instance it) {
        client.deregisterScalableTarget(
                r -> r.resourceId(it.name()).serviceNamespace("ecs").scalableDimension(DIMENSION));
    }

    private PutScalingPolicyRequest predictive(String name) {
        var metric = PredictiveScalingMetricSpecification.builder()
                .targetValue(50.0)
                .predefinedMetricPairSpecification(m -> m.predefinedMetricType("ECSServiceCPUUtilization"))
                .build();
        return PutScalingPolicyRequest.builder()
                .policyName(name)
                .resourceId(target.name())
                .serviceNamespace("ecs")
                .scalableDimension(DIMENSION)
                .policyType("PredictiveScaling")
                .predictiveScalingPolicyConfiguration(p -> p.metricSpecifications(metric))
                .build();
    }

    private Instance createPolicy(int n) {
        String name = "policy" + n;
        return new Instance(name, client().putScalingPolicy(predictive(name)).policyARN());
    }

    private void deletePolicy(ApplicationAutoScalingClient client, Instance it) {
        client.deleteScalingPolicy(r -> r.policyName(it.name())
                .resourceId(target.name())
                .serviceNamespace("ecs")
                .scalableDimension(DIMENSION));
    }

    private void forecast(ApplicationAutoScalingClient client) {
        Instant now = Instant.ofEpochMilli(node().time.nowMillis());
        client.getPredictiveScalingForecast(r -> r.policyName(policy.name())
                .resourceId(target.name())
                .serviceNamespace("ecs")
                .scalableDimension(DIMENSION)
                .startTime(now)
                .endTime(now.plus(Duration.ofHours(2))));
    }

    private PutScheduledActionRequest daily(String name) {
        return PutScheduledActionRequest.builder()
                .scheduledActionName(name)
                .resourceId(target.name())
                .serviceNamespace("ecs")
                .scalableDimension(DIMENSION)
                .schedule("cron(0 8 * * ? *)")
                .scalableTargetAction(a -> a.minCapacity(3))
                .build();
    }

    private Instance createAction(int n) {
        String name = "action" + n;
        client().putScheduledAction(daily(name));
        var found =
                client().describeScheduledActions(r -> r.serviceNamespace("ecs").scheduledActionNames(name));
        return new Instance(name, found.scheduledActions().getFirst().scheduledActionARN());
    }

    private void deleteAction(ApplicationAutoScalingClient client, Instance it) {
        client.deleteScheduledAction(r -> r.scheduledActionName(it.name())
                .resourceId(target.name())
                .serviceNamespace("ecs")
                .scalableDimension(DIMENSION));
    }
}
