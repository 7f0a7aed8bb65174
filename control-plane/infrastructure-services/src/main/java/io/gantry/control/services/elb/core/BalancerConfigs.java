package io.gantry.control.services.elb.core;

import io.gantry.common.check.Check;
import io.gantry.common.patch.KeyedList;
import io.gantry.common.traffic.AccessLogs;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerConfig.Protocol;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import io.gantry.control.services.elb.core.ElbState.GroupRow;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import io.gantry.control.services.logs.core.Deliveries;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Matcher;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/** Derives the configuration of a balancer's data planes from the state. */
public final class BalancerConfigs {
    private static final List<Table<String, ?>> SOURCES = List.of(
            ElbState.BALANCERS.table(),
            ElbState.LISTENERS.table(),
            ElbState.RULES.table(),
            ElbState.GROUPS.table(),
            RequestHolds.TABLE,
            Deliveries.SOURCES.table(),
            Deliveries.DESTINATIONS.table(),
            Deliveries.DELIVERIES.table(),
            AcmState.CERTIFICATES.table());

    private BalancerConfigs() {}

    /** Whether the configuration of any balancer may differ between two states. */
    public static boolean changed(View before, View after) {
        return after.differsFrom(before, Targets.TABLE) || configChanged(before, after);
    }

    /** Whether more than the targets may differ, so that {@link #with} does not suffice. */
    public static boolean configChanged(View before, View after) {
        return SOURCES.stream().anyMatch(table -> after.differsFrom(before, table))
                || before.policy().waitsForTimers() != after.policy().waitsForTimers();
    }

    /** The targets that were added, changed or removed; a removed one as it was. */
    public static List<TargetRow> changedTargets(View before, View after) {
        var old = before.get(Targets.TABLE);
        var changed = new ArrayList<TargetRow>();
        after.get(Targets.TABLE)
                .forEachChange(old, (key, row) -> changed.add(row == null ? Check.present(old.get(key), key) : row));
        return changed;
    }

    /** A result of {@link #render}, with one target as it is in a later state. */
    public static BalancerConfig with(View view, BalancerConfig config, TargetRow changed) {
        KeyedList<TargetGroupConfig> groups = KeyedList.from(config.targetGroups());
        TargetGroupConfig group = groups.find(changed.groupArn());
        if (group == null) {
            return config;
        }
        TargetRow now = view.get(Targets.TABLE, changed.key());
        var updated = new TargetGroupConfig(
                group.arn(),
                group.protocol(),
                group.protocolVersion(),
                group.attributes(),
                group.healthCheck(),
                KeyedList.from(group.targets()).with(keyInGroup(changed), now == null ? null : target(now)));
        return new BalancerConfig(
                config.arn(),
                config.type(),
                config.vpcId(),
                config.attributes(),
                config.listeners(),
                groups.with(group.arn(), updated));
    }

    private static String keyInGroup(TargetRow target) {
        return target.id() + ' ' + target.port();
    }

    /**
     * The configuration of a balancer that exists.
     *
     * @param certificates finds a certificate by its ARN; one that it does not find is left out
     */
    public static BalancerConfig render(
            View view, String balancerArn, Function<String, BalancerConfig.@Nullable Certificate> certificates) {
        BalancerRow row = Check.present(ElbState.BALANCERS.find(view, balancerArn), balancerArn)
                .model();
        List<BalancerConfig.Listener> listeners = ElbState.listeners(view, balancerArn)
                .map(listener -> listener(view, listener.model(), certificates))
                .toList();
        return new BalancerConfig(
                balancerArn,
                BalancerConfig.Type.valueOf(row.balancer().type().name()),
                row.balancer().vpcId(),
                AccessLogs.withGroups(
                        Attributes.withDefaults(Attributes.of(row.balancer()), row.attributes()),
                        S3AccessLogs.logGroups(view, balancerArn)),
                listeners,
                KeyedList.of(
                        listeners.stream()
                                .flatMap(listener -> listener.rules().stream())
                                .flatMap(rule -> Stream.ofNullable(rule.forward()))
                                .flatMap(forward -> forward.groups().stream())
                                .map(ListenerRule.Weighted::targetGroupArn)
                                .distinct()
                                .map(arn -> group(
                                        view,
                                        Check.present(ElbState.GROUPS.find(view, arn), arn)
                                                .model()))
                                .toList(),
                        TargetGroupConfig::arn));
    }

    private static BalancerConfig.Listener listener(
            View view, ListenerRow row, Function<String, BalancerConfig.@Nullable Certificate> certificates) {
        Listener listener = row.listener();
        var rules = new ArrayList<ListenerRule>();
        ElbState.rules(view, listener.listenerArn())
                .map(rule -> rule.model().rule())
                .forEach(rule -> rules.add(ListenerRules.render(rule.priority(), rule.conditions(), rule.actions())));
        rules.add(ListenerRules.render("default", List.of(), listener.defaultActions()));
        return new BalancerConfig.Listener(
                listener.listenerArn(),
                Protocol.valueOf(listener.protocolAsString()),
                listener.port(),
                listener.sslPolicy(),
                listener.alpnPolicy(),
                row.allCertificates().stream()
                        .flatMap(arn -> Stream.ofNullable(certificates.apply(arn)))
                        .toList(),
                Attributes.withDefaults(Attributes.of(listener), row.attributes()),
                List.copyOf(rules));
    }

    private static TargetGroupConfig group(View view, GroupRow row) {
        TargetGroup group = row.group();
        var attributes = new TreeMap<>(Attributes.withDefaults(Attributes.of(group), row.attributes()));
        if (view.policy().waitsForTimers()) {
            attributes.put(TargetGroupConfig.AWS_TIMING, "true");
        }
        return new TargetGroupConfig(
                group.targetGroupArn(),
                Protocol.valueOf(group.protocolAsString()),
                group.protocolVersion(),
                RequestHolds.addTo(view, group.targetGroupArn(), attributes),
                healthCheck(group),
                KeyedList.of(Targets.ofGroup(view, group.targetGroupArn())
                        .collect(Collectors.toMap(BalancerConfigs::keyInGroup, BalancerConfigs::target))));
    }

    private static TargetGroupConfig.Target target(TargetRow target) {
        return new TargetGroupConfig.Target(
                target.registrationKey(),
                target.address(),
                target.port(),
                target.inVpc(),
                target.health() == TargetRow.Health.DRAINING,
                target.health() == TargetRow.Health.HEALTHY);
    }

    private static TargetGroupConfig.HealthCheck healthCheck(TargetGroup group) {
        Matcher matcher = group.matcher();
        return new TargetGroupConfig.HealthCheck(
                Protocol.valueOf(group.healthCheckProtocolAsString()),
                group.healthCheckPort().equals("traffic-port") || group.targetType() == TargetTypeEnum.INSTANCE
                        ? 0
                        : Integer.parseInt(group.healthCheckPort()),
                group.healthCheckPath() == null ? "" : group.healthCheckPath(),
                group.healthCheckIntervalSeconds(),
                group.healthCheckTimeoutSeconds(),
                group.healthyThresholdCount(),
                group.unhealthyThresholdCount(),
                matcher == null ? "" : matcher.grpcCode() == null ? matcher.httpCode() : matcher.grpcCode());
    }
}
