package io.gantry.launcher.export;

import io.gantry.control.services.elb.core.Attributes;
import io.gantry.launcher.export.Expression.Attribute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AvailabilityZone;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Certificate;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Rule;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupNotFoundException;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupTuple;

/** Reads a target group and its load balancers, with all of their listeners and rules. */
final class BalancerReader {
    private final ElasticLoadBalancingV2Client elb;
    private final Graph graph;
    private final NetworkReader network;
    private final Map<String, List<Resource>> routes = new HashMap<>();
    private final Map<String, Expression> suffixes = new HashMap<>();

    BalancerReader(Clients clients, Graph graph, NetworkReader network) {
        this.elb = clients.of(ElasticLoadBalancingV2Client.builder());
        this.graph = graph;
        this.network = network;
    }

    Expression targetGroup(String arn) {
        if (graph.find(Kind.TARGET_GROUP, arn) == null) {
            try {
                elb.describeTargetGroups(r -> r.targetGroupArns(arn))
                        .targetGroups()
                        .forEach(this::read);
            } catch (TargetGroupNotFoundException deleted) {
                return graph.input("target group", arn);
            }
        }
        return graph.reference(Kind.TARGET_GROUP, arn, Attribute.PRIMARY_ARN);
    }

    /** The listeners and rules that forward to a target group. */
    List<Resource> routesTo(String targetGroup) {
        return routes.getOrDefault(targetGroup, List.of());
    }

    /** A rule or listener that was read. */
    Expression rule(String arn) {
        return graph.reference(arn.contains(":listener/") ? Kind.LISTENER : Kind.RULE, arn, Attribute.PRIMARY_ARN);
    }

    /** Links the end of an ARN, by which metrics name a balancer or target group. */
    Object suffix(String text) {
        return Objects.requireNonNullElse(suffixes.get(text), text);
    }

    /** Names the targets that no service of the cluster registers. */
    void omitTargets(Set<String> groupsOfServices) {
        graph.resources().stream()
                .filter(group -> group.kind() == Kind.TARGET_GROUP && !groupsOfServices.contains(group.id()))
                .filter(group -> !elb.describeTargetHealth(r -> r.targetGroupArn(group.id()))
                        .targetHealthDescriptions()
                        .isEmpty())
                .forEach(group -> graph.omit("the registered targets of " + group.id()));
    }

    private void read(TargetGroup group) {
        String arn = group.targetGroupArn();
        Resource resource = graph.add(
                Kind.TARGET_GROUP,
                group.targetGroupName(),
                arn,
                Struct.of(group, CreateTargetGroupRequest.builder())
                        .with("Name", group.targetGroupName())
                        .link("VpcId", network::vpc)
                        .with("Attributes", changedAttributes(group, arn))
                        .with("Tags", tags(arn)));
        suffixes.put(arn.substring(arn.lastIndexOf(':') + 1), resource.reference(Attribute.TARGET_GROUP_SUFFIX));
        for (String balancer : group.loadBalancerArns()) {
            if (graph.find(Kind.BALANCER, balancer) == null) {
                elb.describeLoadBalancers(r -> r.loadBalancerArns(balancer))
                        .loadBalancers()
                        .forEach(this::read);
            }
        }
    }

    private Map<String, String> changedAttributes(TargetGroup group, String arn) {
        return changed(
                elb.describeTargetGroupAttributes(r -> r.targetGroupArn(arn)).attributes(),
                Attributes.withDefaults(Attributes.of(group), Map.of()));
    }

    private void read(LoadBalancer balancer) {
        String arn = balancer.loadBalancerArn();
        List<Struct> mappings =
                balancer.availabilityZones().stream().map(this::subnetMapping).toList();
        Struct properties = Struct.of(balancer, CreateLoadBalancerRequest.builder())
                .with("Name", balancer.loadBalancerName())
                .link("SecurityGroups", network::group)
                .with("SubnetMappings", mappings)
                .with("Attributes", changedAttributes(balancer, arn))
                .with("Tags", tags(arn));
        if (mappings.stream().allMatch(mapping -> mapping.members().size() == 1)) {
            properties = properties
                    .change("SubnetMappings", Struct.class, mapping -> mapping.get("SubnetId"))
                    .move("SubnetMappings > Subnets");
        }
        Resource resource =
                graph.add(Kind.BALANCER, balancer.loadBalancerName(), arn, properties, network.attachments());
        suffixes.put(arn.substring(arn.indexOf('/') + 1), resource.reference(Attribute.BALANCER_SUFFIX));
        elb.describeListenersPaginator(r -> r.loadBalancerArn(arn))
                .listeners()
                .forEach(listener -> read(listener, resource, balancer));
    }

    private Struct subnetMapping(AvailabilityZone zone) {
        return (zone.loadBalancerAddresses().isEmpty()
                        ? Struct.EMPTY
                        : Struct.of(zone.loadBalancerAddresses().getFirst()))
                .only("AllocationId", "PrivateIPv4Address")
                .link("AllocationId", network::address)
                .with("SubnetId", network.subnet(zone.subnetId()));
    }

    private Map<String, String> changedAttributes(LoadBalancer balancer, String arn) {
        return changed(
                elb.describeLoadBalancerAttributes(r -> r.loadBalancerArn(arn)).attributes(),
                Attributes.withDefaults(Attributes.of(balancer), Map.of()));
    }

    private void read(Listener listener, Resource owner, LoadBalancer balancer) {
        String arn = listener.listenerArn();
        String label = balancer.loadBalancerName() + listener.port();
        Resource resource = graph.add(
                Kind.LISTENER,
                label,
                arn,
                Struct.of(listener, CreateListenerRequest.builder())
                        .with("LoadBalancerArn", owner.reference(Attribute.PRIMARY_ARN))
                        .without("Certificates.IsDefault")
                        .link("Certificates.CertificateArn", id -> graph.input("certificate", id))
                        .change(
                                "MutualAuthentication",
                                Struct.class,
                                mutual -> "off".equals(mutual.get("Mode")) ? null : mutual)
                        .change("DefaultActions", Struct.class, this::action)
                        .with("Attributes", changedAttributes(listener, arn))
                        .with("Tags", tags(arn)));
        route(listener.defaultActions(), resource);
        Expression self = resource.reference(Attribute.PRIMARY_ARN);
        if (!listener.certificates().isEmpty()) {
            for (Certificate certificate : elb.describeListenerCertificatesPaginator(r -> r.listenerArn(arn))
                    .certificates()) {
                if (!Boolean.TRUE.equals(certificate.isDefault())) {
                    graph.add(
                            Kind.LISTENER_CERTIFICATE,
                            label,
                            arn + '_' + certificate.certificateArn(),
                            Struct.EMPTY
                                    .with("ListenerArn", self)
                                    .with("CertificateArn", graph.input("certificate", certificate.certificateArn())));
                }
            }
        }
        if (!Attributes.isHttp(listener.protocol())) {
            return;
        }
        for (Rule rule : elb.describeRulesPaginator(r -> r.listenerArn(arn)).rules()) {
            if (!rule.isDefault()) {
                route(rule.actions(), addRule(label, self, rule));
            }
        }
    }

    private Map<String, String> changedAttributes(Listener listener, String arn) {
        return changed(
                elb.describeListenerAttributes(r -> r.listenerArn(arn)).attributes(),
                Attributes.withDefaults(Attributes.of(listener), Map.of()));
    }

    private Resource addRule(String listenerLabel, Expression listenerArn, Rule rule) {
        return graph.add(
                Kind.RULE,
                listenerLabel + " priority " + rule.priority(),
                rule.ruleArn(),
                Struct.of(rule, CreateRuleRequest.builder())
                        .with("ListenerArn", listenerArn)
                        .link("Priority", Integer::valueOf)
                        .change("Conditions", Struct.class, BalancerReader::condition)
                        .change("Actions", Struct.class, this::action)
                        .with("Tags", tags(rule.ruleArn())));
    }

    /** A description repeats the values of a condition's configuration; a request may not. */
    private static Struct condition(Struct condition) {
        return condition.members().keySet().stream().anyMatch(name -> name.endsWith("Config"))
                ? condition.without("Values", "RegexValues")
                : condition;
    }

    /** A description has both forms of a forward action; the shorter one is kept if it says all. */
    private Struct action(Struct action) {
        String stickiness = "ForwardConfig.TargetGroupStickinessConfig";
        boolean sticky = Boolean.TRUE.equals(action.get(stickiness + ".Enabled"));
        boolean simple = !sticky && action.has("TargetGroupArn");
        return (sticky ? action : action.without(stickiness))
                .without(simple ? "ForwardConfig" : "TargetGroupArn")
                .link("TargetGroupArn", this::targetGroup)
                .link("ForwardConfig.TargetGroups.TargetGroupArn", this::targetGroup);
    }

    private void route(List<Action> actions, Resource route) {
        actions.stream()
                .flatMap(action -> action.forwardConfig() == null
                        ? Stream.ofNullable(action.targetGroupArn())
                        : action.forwardConfig().targetGroups().stream().map(TargetGroupTuple::targetGroupArn))
                .forEach(group ->
                        routes.computeIfAbsent(group, _ -> new ArrayList<>()).add(route));
    }

    private Map<String, String> changed(List<? extends SdkPojo> attributes, Map<String, String> defaults) {
        var changed = new TreeMap<>(graph.tags(attributes));
        changed.entrySet().removeAll(defaults.entrySet());
        return changed;
    }

    private Map<String, String> tags(String arn) {
        return graph.tags(elb.describeTags(r -> r.resourceArns(arn)).tagDescriptions().stream()
                .flatMap(each -> each.tags().stream())
                .toList());
    }
}
