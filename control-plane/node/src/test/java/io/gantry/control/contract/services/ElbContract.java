package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.util.List;
import java.util.function.IntFunction;
import software.amazon.awssdk.services.acm.AcmClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Certificate;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Tag;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;

@SuppressWarnings("unchecked") // The SDK takes arrays of generic consumers.
final class ElbContract extends ServiceContract<ElasticLoadBalancingV2Client> {
    private static final Action RESPOND = Action.builder()
            .type("fixed-response")
            .fixedResponseConfig(f -> f.statusCode("200").contentType("text/plain"))
            .build();
    private static final TargetDescription TARGET =
            TargetDescription.builder().id("172.31.0.10").build();

    private final ResourceContract<ElasticLoadBalancingV2Client> balancer = tagged(
                    "loadbalancer",
                    n -> client().createLoadBalancer(balancer("web" + n).build())
                            .loadBalancers()
                            .getFirst()
                            .loadBalancerArn())
            .notFound("LoadBalancerNotFound")
            .quota("elb.balancers", "TooManyLoadBalancers")
            .delete((c, it) -> c.deleteLoadBalancer(r -> r.loadBalancerArn(it.arn())));
    private final ResourceContract<ElasticLoadBalancingV2Client> group = tagged(
                    "targetgroup",
                    n -> client().createTargetGroup(group("app" + n).build())
                            .targetGroups()
                            .getFirst()
                            .targetGroupArn())
            .notFound("TargetGroupNotFound")
            .quota("elb.targetGroups", "TooManyTargetGroups")
            .delete((c, it) -> c.deleteTargetGroup(r -> r.targetGroupArn(it.arn())));
    private final ResourceContract<ElasticLoadBalancingV2Client> listener = tagged(
                    "listener",
                    n -> client().createListener(listener(n).build())
                            .listeners()
                            .getFirst()
                            .listenerArn())
            .notFound("ListenerNotFound")
            .quota("elb.listeners", "TooManyListeners")
            .delete((c, it) -> c.deleteListener(r -> r.listenerArn(it.arn())));
    private final ResourceContract<ElasticLoadBalancingV2Client> rule = tagged(
                    "listener-rule",
                    n -> client().createRule(rule(n).build()).rules().getFirst().ruleArn())
            .notFound("RuleNotFound")
            .quota("elb.rules", "TooManyRules")
            .delete((c, it) -> c.deleteRule(r -> r.ruleArn(it.arn())));
    private String vpc;
    private String securityGroup;
    private List<String> subnets;
    private Certificate defaultCertificate;
    private Certificate extraCertificate;

    ElbContract() {
        super("elasticloadbalancing", ElasticLoadBalancingV2Client.class);
        prepare(this::setUp);
        configure("Describe.*", e -> e.on("*"));
        configure("DeleteLoadBalancer|DeleteTargetGroup", Example::succeedsIfMissing);
        balancers();
        groups();
        listeners();
        rules();
    }

    private void balancers() {
        write(c -> c.createLoadBalancer(balancer("new").tags(tags(Tag::builder)).build()))
                .creates(balancer, arn("loadbalancer/app/new/*"));
        write(c -> c.setSubnets(r -> r.loadBalancerArn(balancer.arn()).subnets(subnets.subList(0, 2))));
        write(c -> c.setSecurityGroups(r -> r.loadBalancerArn(balancer.arn()).securityGroups(securityGroup)));
        write(c -> c.setIpAddressType(r -> r.loadBalancerArn(balancer.arn()).ipAddressType("ipv4")));
        write(c -> c.modifyLoadBalancerAttributes(r -> r.loadBalancerArn(balancer.arn())
                .attributes(a -> a.key("idle_timeout.timeout_seconds").value("5"))));
        read(c -> c.describeLoadBalancers(_ -> {})).lists(balancer).otherFilter("Names", List.of("web0"));
        read(c -> c.describeLoadBalancerAttributes(r -> r.loadBalancerArn(balancer.arn())));
        read(c -> c.describeCapacityReservation(r -> r.loadBalancerArn(balancer.arn())));
    }

    private void groups() {
        write(c -> c.createTargetGroup(group("new").tags(tags(Tag::builder)).build()))
                .creates(group, arn("targetgroup/new/*"));
        write(c -> c.modifyTargetGroup(r -> r.targetGroupArn(group.arn()).healthCheckPath("/up")));
        write(c -> c.modifyTargetGroupAttributes(r -> r.targetGroupArn(group.arn())
                .attributes(a -> a.key("stickiness.enabled").value("true"))));
        write(c -> c.registerTargets(r -> r.targetGroupArn(group.arn()).targets(TARGET)));
        write(c -> c.deregisterTargets(r -> r.targetGroupArn(groupWithTarget()).targets(TARGET)));
        read(c -> c.describeTargetHealth(r -> r.targetGroupArn(groupWithTarget())));
        read(c -> c.describeTargetGroups(_ -> {})).lists(group).otherFilter("Names", List.of("app0"));
        read(c -> c.describeTargetGroupAttributes(r -> r.targetGroupArn(group.arn())));
    }

    private void listeners() {
        write(c -> c.createListener(listener(0).build()));
        write(c -> c.createListener(listener(0).tags(tags(Tag::builder)).build()))
                .needs("elasticloadbalancing:AddTags", () -> arn("listener/app/web0/*"));
        write(c -> c.modifyListener(r -> r.listenerArn(listener.arn()).port(444)));
        write(c -> c.modifyListenerAttributes(r -> r.listenerArn(listener.arn())
                .attributes(a -> a.key("routing.http.response.server.enabled").value("true"))));
        write(c -> c.addListenerCertificates(r -> r.listenerArn(listener.arn()).certificates(extraCertificate)));
        write(c -> c.removeListenerCertificates(
                r -> r.listenerArn(listenerWithExtra()).certificates(extraCertificate)));
        read(c -> c.describeListenerCertificates(r -> r.listenerArn(listenerWithExtra())));
        read(c -> c.describeListeners(r -> r.loadBalancerArn(balancer.arn()))).lists(listener);
        read(c -> c.describeListenerAttributes(r -> r.listenerArn(listener.arn())));
        read(c -> c.describeSSLPolicies(_ -> {})).action("elasticloadbalancing:DescribeSSLPolicies");
    }

    private void rules() {
        write(c -> c.createRule(rule(0).build()));
        write(c -> c.createRule(rule(0).tags(tags(Tag::builder)).build()))
                .needs("elasticloadbalancing:AddTags", () -> arn("listener-rule/app/web0/*"));
        write(c -> c.modifyRule(r -> r.ruleArn(rule.arn()).actions(RESPOND)));
        write(c -> c.setRulePriorities(
                r -> r.rulePriorities(p -> p.ruleArn(rule.arn()).priority(77))));
        read(c -> c.describeRules(r -> r.listenerArn(listener.arn()))).lists(rule);
    }

    private void setUp() {
        Ec2Client ec2 = client(Ec2Client.class);
        vpc = ec2.describeVpcs().vpcs().getFirst().vpcId();
        securityGroup = ec2.describeSecurityGroups().securityGroups().getFirst().groupId();
        subnets = ec2.describeSubnets().subnets().stream()
                .map(each -> each.subnetId())
                .toList();
        defaultCertificate = importCertificate();
        extraCertificate = importCertificate();
    }

    private Certificate importCertificate() {
        var imported = client(AcmClient.class)
                .importCertificate(AcmContract.importRequest(this).build());
        return Certificate.builder().certificateArn(imported.certificateArn()).build();
    }

    private ResourceContract<ElasticLoadBalancingV2Client> tagged(String type, IntFunction<String> create) {
        return resource("elasticloadbalancing:" + type, n -> {
                    String arn = create.apply(n);
                    return new Instance(arn, arn);
                })
                .tags(
                        (c, it, tags) -> c.addTags(r -> r.resourceArns(it.arn()).tags(tags(tags, Tag::builder))),
                        (c, it, keys) ->
                                c.removeTags(r -> r.resourceArns(it.arn()).tagKeys(keys)),
                        (c, it) -> c.describeTags(r -> r.resourceArns(it.arn()))
                                .tagDescriptions()
                                .getFirst()
                                .tags());
    }

    private CreateLoadBalancerRequest.Builder balancer(String name) {
        return CreateLoadBalancerRequest.builder().name(name).subnets(subnets);
    }

    private CreateTargetGroupRequest.Builder group(String name) {
        return CreateTargetGroupRequest.builder()
                .name(name)
                .protocol("HTTP")
                .port(80)
                .targetType("ip")
                .vpcId(vpc);
    }

    private CreateListenerRequest.Builder listener(int n) {
        return CreateListenerRequest.builder()
                .loadBalancerArn(balancer.arn())
                .protocol("HTTPS")
                .port(8000 + n)
                .certificates(defaultCertificate)
                .defaultActions(RESPOND);
    }

    private CreateRuleRequest.Builder rule(int n) {
        return CreateRuleRequest.builder()
                .listenerArn(listener.arn())
                .priority(n + 1)
                .conditions(c -> c.field("path-pattern").values("/a"))
                .actions(RESPOND);
    }

    private String groupWithTarget() {
        client().registerTargets(r -> r.targetGroupArn(group.arn()).targets(TARGET));
        return group.arn();
    }

    private String listenerWithExtra() {
        client().addListenerCertificates(r -> r.listenerArn(listener.arn()).certificates(extraCertificate));
        return listener.arn();
    }
}
