package io.gantry.control.services.eventbridge.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/** Reports what becomes of invocations, as CloudWatch metrics and in the node's log. */
public record InvocationMetrics(NodeContext node, AccountRegion region) {
    private static final Logger log = LoggerFactory.getLogger(InvocationMetrics.class);

    /** Counts for a rule or a schedule's group, and for the account. */
    void count(String sourceArn, String metric) {
        String[] path = ResourceType.idOf(sourceArn).split("/", -1);
        boolean schedule = sourceArn.contains(":schedule/");
        String namespace = schedule ? "AWS/Scheduler" : "AWS/Events";
        Map<String, String> dimensions = schedule
                ? Map.of("ScheduleGroup", path[0])
                : path.length == 1 ? Map.of("RuleName", path[0]) : Map.of("EventBusName", path[0], "RuleName", path[1]);
        for (MetricId id : List.of(MetricId.of(namespace, metric), MetricId.of(namespace, metric, dimensions))) {
            node.metrics().record(region, id, StandardUnit.COUNT, node.clock().nowMillis(), Statistics.of(1));
        }
    }

    void attempted(Invocation invocation) {
        count(invocation.sourceArn(), invocation.fromScheduler() ? "InvocationAttemptCount" : "InvocationAttempts");
        if (!invocation.fromScheduler()) {
            count(invocation.sourceArn(), invocation.attempts() == 0 ? "Invocations" : "RetryInvocationAttempts");
        }
    }

    void succeeded(Invocation invocation) {
        if (!invocation.fromScheduler()) {
            count(invocation.sourceArn(), "SuccessfulInvocationAttempts");
        }
    }

    void attemptFailed(Invocation invocation, String reason, boolean retried) {
        if (invocation.fromScheduler()) {
            count(invocation.sourceArn(), "TargetErrorCount");
        }
        if (!retried) {
            dropped(invocation, reason);
        } else if (invocation.attempts() == 0) {
            log.info(
                    "{} will invoke {} again: {}",
                    invocation.sourceArn(),
                    invocation.target().arn(),
                    reason);
        }
    }

    void dropped(Invocation invocation, String reason) {
        dropped(invocation.sourceArn(), invocation.target().arn(), reason);
    }

    void dropped(String sourceArn, String targetArn, String reason) {
        count(sourceArn, sourceArn.contains(":schedule/") ? "InvocationDroppedCount" : "FailedInvocations");
        log.warn("{} failed to invoke {}: {}", sourceArn, targetArn, reason);
    }

    /** Reports the reply to an {@link InvocationQueue.Enqueue}; returns what did not fit. */
    public List<Invocation> enqueued(List<Invocation> invocations, Reply reply) {
        if (!(reply instanceof InvocationQueue.Enqueued enqueued)) {
            return List.of();
        }
        Set<String> ids = Set.copyOf(enqueued.dropped());
        List<Invocation> dropped =
                invocations.stream().filter(each -> ids.contains(each.id())).toList();
        dropped.forEach(each -> dropped(each, "the queue of invocations is full"));
        return dropped;
    }
}
