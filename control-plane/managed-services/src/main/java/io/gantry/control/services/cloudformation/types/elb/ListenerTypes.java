package io.gantry.control.services.cloudformation.types.elb;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.elb.core.Attributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddListenerCertificatesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Certificate;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateRuleResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenersRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenersResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyListenerAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyRuleRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RemoveListenerCertificatesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RulePriorityPair;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetRulePrioritiesRequest;

/** Declares listeners, their rules and their additional certificates. */
final class ListenerTypes {
    private static final String ATTRIBUTES = "ListenerAttributes";

    private ListenerTypes() {}

    static ResourceHandler listener() {
        return ElbSteps.declare(
                        "Listener",
                        ListenerTypes::listenerOnPort,
                        context -> context.call(
                                        context.request(CreateListenerRequest.builder()), CreateListenerResponse.class)
                                .listeners()
                                .getFirst()
                                .listenerArn(),
                        ListenerTypes::configureListener,
                        arn -> DeleteListenerRequest.builder().listenerArn(arn))
                .model(CreateListenerRequest::builder)
                .properties(ATTRIBUTES)
                .build();
    }

    private static Optional<String> listenerOnPort(ResourceContext context) {
        return context
                .call(context.request(DescribeListenersRequest.builder()), DescribeListenersResponse.class)
                .listeners()
                .stream()
                .filter(each -> each.port().equals(context.properties().integer("Port")))
                .map(each -> "A listener on port " + each.port())
                .findFirst();
    }

    private static void configureListener(ResourceContext context) {
        Properties properties = context.properties();
        String protocol = properties.required("Protocol");
        if (context.isUpdate()
                && context.changed(
                        "Port",
                        "Protocol",
                        "SslPolicy",
                        "Certificates",
                        "AlpnPolicy",
                        "DefaultActions",
                        "MutualAuthentication")) {
            if (protocol.equals("HTTPS") || protocol.equals("TLS")) {
                properties = properties.withDefaults(Map.of("SslPolicy", "ELBSecurityPolicy-2016-08"));
            }
            if (protocol.equals("TLS") && context.previous().has("AlpnPolicy")) {
                properties = properties.withDefaults(Map.of("AlpnPolicy", List.of("None")));
            }
            context.call(properties.into(ModifyListenerRequest.builder()).listenerArn(context.id()));
        }
        if (context.changed(ATTRIBUTES, "Protocol")) {
            ElbSteps.attributes(
                    context,
                    ATTRIBUTES,
                    () -> Attributes.of(Listener.builder().protocol(protocol).build()),
                    ModifyListenerAttributesRequest.builder().listenerArn(context.id()));
        }
    }

    static ResourceHandler rule() {
        return ResourceHandler.of("AWS::ElasticLoadBalancingV2::ListenerRule")
                .model(CreateRuleRequest::builder)
                .required("ListenerArn")
                .unsupported("Transforms")
                .create(ListenerTypes::createRule)
                .configure(ListenerTypes::configureRule)
                .delete(context -> context.call(DeleteRuleRequest.builder().ruleArn(context.id())), "RuleNotFound")
                .build();
    }

    private static String createRule(ResourceContext context) {
        context.setAttribute("IsDefault", false);
        return context.identifiedBy(
                "RuleArn",
                context.call(context.request(CreateRuleRequest.builder()), CreateRuleResponse.class)
                        .rules()
                        .getFirst()
                        .ruleArn());
    }

    private static void configureRule(ResourceContext context) {
        if (context.isUpdate() && context.changed("Actions", "Conditions")) {
            context.call(context.request(ModifyRuleRequest.builder()).ruleArn(context.id()));
        }
        if (context.isUpdate() && context.changed("Priority")) {
            context.call(SetRulePrioritiesRequest.builder()
                    .rulePriorities(context.request(RulePriorityPair.builder())
                            .ruleArn(context.id())
                            .build()));
        }
    }

    static ResourceHandler certificate() {
        return ResourceHandler.of("AWS::ElasticLoadBalancingV2::ListenerCertificate")
                .model(AddListenerCertificatesRequest::builder)
                .create(context -> context.identifiedBy("Id", context.token()))
                .configure(ListenerTypes::configureCertificates)
                // The certificate may have become the listener's default, which stays.
                .delete(
                        context -> context.call(context.request(RemoveListenerCertificatesRequest.builder())),
                        "ListenerNotFound",
                        "OperationNotPermitted")
                .build();
    }

    private static void configureCertificates(ResourceContext context) {
        var added = context.request(AddListenerCertificatesRequest.builder()).build();
        context.call(added);
        List<Certificate> removed =
                context.previous().into(AddListenerCertificatesRequest.builder()).build().certificates().stream()
                        .filter(each -> !added.certificates().contains(each))
                        .toList();
        if (!removed.isEmpty()) {
            context.call(RemoveListenerCertificatesRequest.builder()
                    .listenerArn(added.listenerArn())
                    .certificates(removed));
        }
    }
}
