package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.require;
import static io.gantry.control.services.elb.core.ElbState.BALANCERS;
import static io.gantry.control.services.elb.core.ElbState.LISTENERS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.elb.core.Attributes;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Certificate;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteListenerResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenersRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeListenersResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerTypeEnum;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyListenerResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.MutualAuthenticationAttributes;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ProtocolEnum;

/** Serves listeners. */
final class Listeners {
    private static final List<String> APPLICATION_PROTOCOLS = List.of("HTTP", "HTTPS");
    private static final List<String> NETWORK_PROTOCOLS = List.of("TCP", "TLS", "UDP", "TCP_UDP");
    private static final Set<String> ALPN_POLICIES =
            Set.of("HTTP1Only", "HTTP2Only", "HTTP2Optional", "HTTP2Preferred", "None");

    private Listeners() {}

    static void serve(Operations operations) {
        operations
                .writes(CreateListenerRequest.class, Listeners::create)
                .reads(DescribeListenersRequest.class, Listeners::describe)
                .writes(ModifyListenerRequest.class, Listeners::modify)
                .writes(DeleteListenerRequest.class, Listeners::delete);
    }

    static boolean usesTls(ProtocolEnum protocol) {
        return protocol == ProtocolEnum.HTTPS || protocol == ProtocolEnum.TLS;
    }

    private static CreateListenerResponse create(
            RequestContext context, CreateListenerRequest request) {
        require(request.protocol() != null, "A listener protocol must be specified");
        require(request.port() != null, "A listener port must be specified");
        Listener wanted =
                normalize(
                        context,
                        Listener.builder()
                                .loadBalancerArn(request.loadBalancerArn())
                                .protocol(request.protocolAsString())
                                .port(request.port())
                                .sslPolicy(request.sslPolicy())
                                .certificates(request.certificates())
                                .alpnPolicy(request.alpnPolicy())
                                .defaultActions(request.defaultActions())
                                .mutualAuthentication(request.mutualAuthentication())
                                .build());
        Resource<ListenerRow> row =
                LISTENERS.findByName(
                        context.state(), request.loadBalancerArn() + ' ' + request.port());
        if (row == null
                || !wanted.toBuilder()
                        .listenerArn(row.id())
                        .build()
                        .equals(row.model().listener())) {
            String arn =
                    request.loadBalancerArn().replace(":loadbalancer/", ":listener/")
                            + '/'
                            + ElbRequests.newId(context);
            var model =
                    new ListenerRow(
                            wanted.toBuilder().listenerArn(arn).build(), Map.of(), List.of());
            row =
                    ElbRequests.put(
                            context,
                            () -> Resource.of(arn, model).withTags(ElbTags.toMap(request.tags())));
        }
        return CreateListenerResponse.builder().listeners(row.model().listener()).build();
    }

    private static Listener normalize(RequestContext context, Listener listener) {
        LoadBalancer balancer =
                ElbRequests.get(context, BALANCERS, listener.loadBalancerArn()).model().balancer();
        List<String> protocols =
                balancer.type() == LoadBalancerTypeEnum.NETWORK
                        ? NETWORK_PROTOCOLS
                        : APPLICATION_PROTOCOLS;
        if (!protocols.contains(listener.protocolAsString())) {
            throw AwsErrors.of(
                    "UnsupportedProtocol",
                    "Listener protocol '%s' must be one of %s"
                            .formatted(listener.protocolAsString(), protocols));
        }
        MutualAuthenticationAttributes mutual = listener.mutualAuthentication();
        if (mutual != null
                && ((mutual.mode() != null && !mutual.mode().equals("off"))
                        || mutual.trustStoreArn() != null)) {
            throw ElbRequests.unsupported("mutual TLS");
        }
        validateAlpn(listener);
        boolean tls = usesTls(listener.protocol());
        require(
                tls || (listener.sslPolicy() == null && listener.certificates().isEmpty()),
                "A certificate or security policy cannot be specified for %s listeners"
                        .formatted(listener.protocol()));
        require(
                !tls || listener.certificates().size() == 1,
                "One default certificate must be specified for %s listeners"
                        .formatted(listener.protocol()));
        return listener.toBuilder()
                .sslPolicy(tls ? SslPolicies.resolve(listener.sslPolicy()) : null)
                .certificates(
                        tls
                                ? List.of(
                                        Certificate.builder()
                                                .certificateArn(
                                                        ListenerCertificates.arnOf(
                                                                listener.certificates().getFirst()))
                                                .build())
                                : null)
                .mutualAuthentication(
                        listener.protocol() == ProtocolEnum.HTTPS
                                ? MutualAuthenticationAttributes.builder().mode("off").build()
                                : null)
                .defaultActions(ActionValidator.normalize(listener.defaultActions(), listener))
                .build();
    }

    private static void validateAlpn(Listener listener) {
        List<String> policies = listener.alpnPolicy();
        require(
                policies.isEmpty() || listener.protocol() == ProtocolEnum.TLS,
                "An ALPN policy can be specified only for TLS listeners");
        if (policies.size() > 1 || !ALPN_POLICIES.containsAll(policies)) {
            throw AwsErrors.of(
                    "ALPNPolicyNotFound",
                    "The ALPN policy %s is not supported".formatted(policies));
        }
    }

    private static DescribeListenersResponse describe(
            RequestContext context, DescribeListenersRequest request) {
        String balancer = request.loadBalancerArn();
        require(
                (balancer == null) != request.listenerArns().isEmpty(),
                "You must specify either listener ARNs or a load balancer ARN");
        Stream<Resource<ListenerRow>> rows =
                balancer == null
                        ? ElbRequests.select(context, LISTENERS, request.listenerArns(), List.of())
                        : ElbState.listeners(
                                context.state(),
                                ElbRequests.get(context, BALANCERS, balancer).id());
        var page = ElbRequests.page(request, rows, Resource::id);
        return DescribeListenersResponse.builder()
                .listeners(page.rows().stream().map(row -> row.model().listener()).toList())
                .nextMarker(page.nextToken())
                .build();
    }

    static ListenerRow update(
            RequestContext context, String arn, UnaryOperator<ListenerRow> change) {
        return ElbRequests.put(
                        context,
                        () -> {
                            Resource<ListenerRow> row = ElbRequests.get(context, LISTENERS, arn);
                            return row.withModel(change.apply(row.model()));
                        })
                .model();
    }

    private static ModifyListenerResponse modify(
            RequestContext context, ModifyListenerRequest request) {
        ListenerRow changed =
                update(
                        context,
                        request.listenerArn(),
                        old -> {
                            Listener listener = normalize(context, merge(old.listener(), request));
                            return new ListenerRow(
                                    listener,
                                    Attributes.of(listener).equals(Attributes.of(old.listener()))
                                            ? old.attributes()
                                            : Map.of(),
                                    usesTls(listener.protocol()) ? old.certificates() : List.of());
                        });
        return ModifyListenerResponse.builder().listeners(changed.listener()).build();
    }

    /** A change to a protocol without TLS removes the settings of TLS. */
    private static Listener merge(Listener old, ModifyListenerRequest request) {
        Listener.Builder merged =
                old.toBuilder().mutualAuthentication(request.mutualAuthentication());
        if (request.protocol() != null) {
            merged.protocol(request.protocolAsString());
            if (!usesTls(request.protocol())) {
                merged.sslPolicy(null).certificates(List.of()).alpnPolicy(List.of());
            }
        }
        if (request.port() != null) {
            merged.port(request.port());
        }
        if (request.sslPolicy() != null) {
            merged.sslPolicy(request.sslPolicy());
        }
        if (!request.certificates().isEmpty()) {
            merged.certificates(request.certificates());
        }
        if (!request.alpnPolicy().isEmpty()) {
            merged.alpnPolicy(request.alpnPolicy());
        }
        if (!request.defaultActions().isEmpty()) {
            merged.defaultActions(request.defaultActions());
        }
        return merged.build();
    }

    private static DeleteListenerResponse delete(
            RequestContext context, DeleteListenerRequest request) {
        context.commit(
                new ElbCommands.DeleteListener(
                        ElbRequests.validArn(LISTENERS, request.listenerArn())));
        return DeleteListenerResponse.builder().build();
    }
}
