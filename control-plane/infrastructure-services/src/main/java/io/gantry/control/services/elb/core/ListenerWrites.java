package io.gantry.control.services.elb.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.acm.core.AcmState;
import io.gantry.control.services.acm.core.StoredCertificate;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import io.gantry.control.services.elb.core.ElbState.GroupRow;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import io.gantry.control.services.elb.core.ElbState.RuleRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ProtocolEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Rule;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/** Stores listeners and rules with their references, if their target groups fit the listener. */
final class ListenerWrites {
    private static final int MAX_LISTENERS = 50;
    private static final int MAX_RULES_PER_LISTENER = 100;

    private ListenerWrites() {}

    static Reply putListener(Tx tx, Resource<ListenerRow> row) {
        Listener listener = row.model().listener();
        if (row.version() == 0
                && ElbState.listeners(tx, listener.loadBalancerArn()).count() >= MAX_LISTENERS) {
            return new Rejected("TooManyListeners", "A load balancer can have %d listeners".formatted(MAX_LISTENERS));
        }
        var actions = new ArrayList<>(listener.defaultActions());
        ElbState.rules(tx, row.id())
                .forEach(rule -> actions.addAll(rule.model().rule().actions()));
        Rejected rejected = validate(tx, listener, actions);
        rejected = rejected == null ? SharedBalancers.validate(tx, listener) : rejected;
        if (rejected != null) {
            return rejected;
        }
        List<String> references =
                references(ElbState.BALANCERS.reference(listener.loadBalancerArn()), listener.defaultActions());
        for (String arn : row.model().allCertificates()) {
            Resource<StoredCertificate> certificate = AcmState.CERTIFICATES.find(tx, arn);
            if (certificate == null) {
                return new Rejected("CertificateNotFound", "Certificate '%s' not found".formatted(arn));
            }
            if (certificate.model().isPending()) {
                return new Rejected(
                        "UnsupportedCertificate", "The certificate '%s' has not been issued yet".formatted(arn));
            }
            references.add(AcmState.CERTIFICATES.reference(arn));
        }
        Reply reply = ElbState.LISTENERS.put(tx, row.withReferences(references));
        SharedBalancers.updatePorts(tx, listener.loadBalancerArn());
        return reply;
    }

    static Reply putRule(Tx tx, Resource<RuleRow> row) {
        String listenerArn = row.model().listenerArn();
        Resource<ListenerRow> listener = ElbState.LISTENERS.find(tx, listenerArn);
        if (listener == null) {
            return ElbState.LISTENERS.notFound(listenerArn);
        }
        if (row.version() == 0 && ElbState.rules(tx, listenerArn).count() >= MAX_RULES_PER_LISTENER) {
            return new Rejected("TooManyRules", "A listener can have %d rules".formatted(MAX_RULES_PER_LISTENER));
        }
        List<Action> actions = row.model().rule().actions();
        Rejected rejected = validate(tx, listener.model().listener(), actions);
        return rejected != null
                ? rejected
                : ElbState.RULES.put(
                        tx, row.withReferences(references(ElbState.LISTENERS.reference(listenerArn), actions)));
    }

    static Reply deleteListener(Tx tx, String arn) {
        for (Resource<RuleRow> rule : ElbState.rules(tx, arn).toList()) {
            if (ElbState.RULES.delete(tx, rule.id()) instanceof Rejected rejected) {
                return rejected;
            }
        }
        Resource<ListenerRow> row = ElbState.LISTENERS.find(tx, arn);
        Reply reply = ElbState.LISTENERS.delete(tx, arn);
        if (row != null) {
            SharedBalancers.updatePorts(tx, row.model().listener().loadBalancerArn());
        }
        return reply;
    }

    /** Removes all rules from the table before it stores any, so that they can swap priorities. */
    static Reply setPriorities(Tx tx, Map<String, Integer> priorities) {
        var changed = new ArrayList<Resource<RuleRow>>();
        for (var entry : new TreeMap<>(priorities).entrySet()) {
            Resource<RuleRow> row = ElbState.RULES.find(tx, entry.getKey());
            if (row == null) {
                return ElbState.RULES.notFound(entry.getKey());
            }
            tx.remove(ElbState.RULES.table(), row.id());
            Rule rule = row.model().rule().toBuilder()
                    .priority(entry.getValue().toString())
                    .build();
            changed.add(Resource.of(row.id(), new RuleRow(row.model().listenerArn(), rule))
                    .withTags(row.tags())
                    .withReferences(row.references()));
        }
        for (Resource<RuleRow> row : changed) {
            if (ElbState.RULES.put(tx, row) instanceof Rejected rejected) {
                return rejected;
            }
        }
        return Reply.DONE;
    }

    private static List<String> references(String parent, List<Action> actions) {
        var references = new ArrayList<>(List.of(parent));
        ForwardActions.weights(actions).keySet().forEach(arn -> references.add(ElbState.GROUPS.reference(arn)));
        return references;
    }

    private static @Nullable Rejected validate(View view, Listener listener, List<Action> actions) {
        Resource<BalancerRow> balancer = ElbState.BALANCERS.find(view, listener.loadBalancerArn());
        if (balancer == null) {
            return ElbState.BALANCERS.notFound(listener.loadBalancerArn());
        }
        for (String arn : ForwardActions.weights(actions).keySet()) {
            Resource<GroupRow> row = ElbState.GROUPS.find(view, arn);
            if (row == null) {
                return new Rejected("TargetGroupNotFound", "Target groups '%s' not found".formatted(arn));
            }
            TargetGroup group = row.model().group();
            if (!group.vpcId().equals(balancer.model().balancer().vpcId())) {
                return new Rejected(
                        "InvalidConfigurationRequest",
                        "The following target groups are in a different VPC than load balancer '%s': %s"
                                .formatted(balancer.id(), arn));
            }
            if (ElbState.balancersOf(view, arn).stream().anyMatch(other -> !other.equals(balancer.id()))) {
                return new Rejected(
                        "TargetGroupAssociationLimit",
                        "The following target groups cannot be associated with more than one load balancer: " + arn);
            }
            if (!groupProtocols(listener.protocol()).contains(group.protocol())) {
                return new Rejected(
                        "IncompatibleProtocols",
                        "The listener and the following target groups have incompatible protocols: " + arn);
            }
            if (listener.protocol() == ProtocolEnum.HTTP && !"HTTP1".equals(group.protocolVersion())) {
                return new Rejected(
                        "InvalidLoadBalancerAction",
                        "Listener protocol 'HTTP' is not supported with a target group with the protocol-version '%s'"
                                .formatted(group.protocolVersion()));
            }
        }
        return null;
    }

    private static Set<ProtocolEnum> groupProtocols(ProtocolEnum listener) {
        return switch (listener) {
            case HTTP, HTTPS -> Set.of(ProtocolEnum.HTTP, ProtocolEnum.HTTPS);
            case TLS -> Set.of(ProtocolEnum.TCP, ProtocolEnum.TLS);
            default -> Set.copyOf(List.of(listener, ProtocolEnum.TCP_UDP));
        };
    }
}
