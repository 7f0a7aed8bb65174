package io.gantry.control.services.applicationautoscaling.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.ExpressIngress;
import io.gantry.control.services.ecs.core.state.ExpressScaling;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import software.amazon.awssdk.services.applicationautoscaling.model.PolicyType;
import software.amazon.awssdk.services.applicationautoscaling.model.PredefinedMetricSpecification;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTarget;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;
import software.amazon.awssdk.services.applicationautoscaling.model.TargetTrackingScalingPolicyConfiguration;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayScalingTarget;

/** Keeps the scalable target and policy of each Express service equal to its scaling target. */
final class ExpressTargets {
    private static final String POLICY = "ecs-express";

    private ExpressTargets() {}

    static void onCommit(Tx tx) {
        var table = ExpressScaling.TARGETS.table();
        tx.get(table).forEachChange(tx.before().get(table), (id, row) -> {
            Service service = tx.get(EcsTables.SERVICES, ServiceKey.parse(id));
            if (row == null) {
                tx.apply(new ScalingCommands.DeregisterTarget(TargetRow.PREFIX + id));
            } else if (service != null) {
                put(tx, service, ExpressScaling.withDefaults(row.model()));
            }
        });
    }

    private static void put(Tx tx, Service service, ExpressGatewayScalingTarget wanted) {
        String id = TargetRow.PREFIX + service.key();
        AccountRegion region = Check.present(tx.realm(), "realm").home();
        Instant now = Instant.ofEpochMilli(tx.nowMillis());
        UUID uuid = new UUID(tx.nowMillis(), tx.sequence());
        Resource<TargetRow> old = ScalingState.TARGETS.find(tx, id);
        ScalableTarget target = old == null
                ? ScalingModels.target(region, id, uuid, now)
                : old.model().target();
        Reply registered = tx.apply(new ScalingCommands.RegisterTarget(
                target.toBuilder()
                        .minCapacity(wanted.minTaskCount())
                        .maxCapacity(wanted.maxTaskCount())
                        .build(),
                Map.of("AmazonECSManaged", "true"),
                uuid.toString()));
        if (registered instanceof Reply.Rejection) {
            return;
        }
        String policyId = ScalingState.id(id, POLICY);
        Resource<ScalingPolicy> row = Objects.requireNonNullElseGet(
                ScalingState.POLICIES.find(tx, policyId),
                () -> Resource.of(policyId, ScalingModels.policy(region, id, POLICY, uuid, now)));
        var tracking = TargetTrackingScalingPolicyConfiguration.builder()
                .targetValue(wanted.autoScalingTargetValue().doubleValue())
                .predefinedMetricSpecification(metric(tx, service, wanted))
                .build();
        ScalingPolicy policy = row.model().toBuilder()
                .policyType(PolicyType.TARGET_TRACKING_SCALING)
                .targetTrackingScalingPolicyConfiguration(tracking)
                .build();
        ScalingState.POLICIES.put(tx, row.withModel(policy));
    }

    private static PredefinedMetricSpecification metric(Tx tx, Service service, ExpressGatewayScalingTarget wanted) {
        var metric = PredefinedMetricSpecification.builder();
        switch (wanted.autoScalingMetric()) {
            case REQUEST_COUNT_PER_TARGET -> {
                var ingress = new ExpressIngress(tx, service.key());
                String balancer = ingress.balancerArn();
                String group = ingress.groupArn(service.spec().networkConfiguration() != null);
                metric.predefinedMetricType("ALBRequestCountPerTarget")
                        .resourceLabel(balancer.substring(balancer.indexOf('/') + 1)
                                + '/'
                                + group.substring(group.lastIndexOf(':') + 1));
            }
            case AVERAGE_MEMORY -> metric.predefinedMetricType("ECSServiceAverageMemoryUtilization");
            default -> metric.predefinedMetricType("ECSServiceAverageCPUUtilization");
        }
        return metric.build();
    }
}
