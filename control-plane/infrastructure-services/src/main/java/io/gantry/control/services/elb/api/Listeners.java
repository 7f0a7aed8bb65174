package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;
import static io.gantry.control.services.elb.api.ElbRequests.PAGING;
import static io.gantry.control.services.elb.api.ElbResources.BALANCER;
import static io.gantry.control.services.elb.api.ElbResources.LISTENER;
import static io.gantry.control.services.elb.api.ElbResources.TAGS;
import static io.gantry.control.services.elb.core.ElbState.LISTENERS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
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
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Certificate;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteListenerRequest;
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

    static void declare(ServiceApi service) {
        service.write(CreateListenerRequest.class, Listeners::create)
                .on(BALANCER)
                .permissions(ElbResources.tagsChildOf(BALANCER, Listeners::arnPrefix))
                .restricts("Protocol", "HTTP, HTTPS, TCP, TLS, UDP and TCP_UDP")
                .restricts("MutualAuthentication", "the mode off")
                .restricts("DefaultActions", "forward, redirect and fixed-response");
        service.read(DescribeListenersRequest.class, Listeners::describe);
        service.write(ModifyListenerRequest.class, Listeners::modify)
                .on(LISTENER)
                .restricts("Protocol", "HTTP, HTTPS, TCP, TLS, UDP and TCP_UDP")
                .restricts("MutualAuthentication", "the mode off")
                .restricts("DefaultActions", "forward, redirect and fixed-response");
        service.writeVoid(DeleteListenerRequest.class, Listeners::delete).on(LISTENER);
    }

    private static String arnPrefix(String balancerArn) {
        return balancerArn.replace(":loadbalancer/", ":listener/") + '/';
    }

    static boolean usesTls(ProtocolEnum protocol) {
        return protocol == ProtocolEnum.HTTPS || protocol == ProtocolEnum.TLS;
    }

    private static CreateListenerResponse create(RequestContext context, CreateListenerRequest request) {
        INVALID.unless(request.protocol() != null, "A listener protocol must be specified");
        INVALID.unless(request.port() != null, "A listener port must be specified");
        Listener wanted = normalize(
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
                LISTENERS.findByName(context.state(), request.loadBalancerArn() + ' ' + request.port());
        if (row == null
                || !wanted.toBuilder()
                        .listenerArn(row.id())
                        .build()
                        .equals(row.model().listener())) {
            String arn = arnPrefix(request.loadBalancerArn()) + ElbRequests.newId(context);
            var model = new ListenerRow(wanted.toBuilder().listenerArn(arn).build(), Map.of(), List.of());
            row = ElbRequests.put(context, () -> Resource.of(arn, model).withTags(TAGS.validate(request, "Tags")));
        }
        return CreateListenerResponse.builder()
                .listeners(row.model().listener())
                .build();
    }

    private static Listener normalize(RequestContext context, Listener listener) {
        LoadBalancer balancer = BALANCER.get(context.scope(), listener.loadBalancerArn())
                .model()
                .balancer();
        List<String> protocols =
                balancer.type() == LoadBalancerTypeEnum.NETWORK ? NETWORK_PROTOCOLS : APPLICATION_PROTOCOLS;
        if (!protocols.contains(listener.protocolAsString())) {
            throw AwsErrors.of(
                    "UnsupportedProtocol",
                    "Listener protocol '%s' must be one of %s".formatted(listener.protocolAsString(), protocols));
        }
        MutualAuthenticationAttributes mutual = listener.mutualAuthentication();
        if (mutual != null
                && ((mutual.mode() != null && !mutual.mode().equals("off")) || mutual.trustStoreArn() != null)) {
            throw ElbRequests.unsupported("mutual TLS");
        }
        validateAlpn(listener);
        boolean tls = usesTls(listener.protocol());
        INVALID.unless(
                tls || (listener.sslPolicy() == null && listener.certificates().isEmpty()),
                "A certificate or security policy cannot be specified for %s listeners".formatted(listener.protocol()));
        INVALID.unless(
                !tls || listener.certificates().size() == 1,
                "One default certificate must be specified for %s listeners".formatted(listener.protocol()));
        return listener.toBuilder()
                .sslPolicy(tls ? SslPolicies.resolve(listener.sslPolicy()) : null)
                .certificates(tls ? defaultCertificates(listener) : null)
                .mutualAuthentication(mutualAuthentication(listener))
                .defaultActions(ActionValidator.normalize(listener.defaultActions(), listener))
                .build();
    }

    private static List<Certificate> defaultCertificates(Listener listener) {
        return List.of(Certificate.builder()
                .certificateArn(
                        ListenerCertificates.arnOf(listener.certificates().getFirst()))
                .build());
    }

    private static @Nullable MutualAuthenticationAttributes mutualAuthentication(Listener listener) {
        return listener.protocol() == ProtocolEnum.HTTPS
                ? MutualAuthenticationAttributes.builder().mode("off").build()
                : null;
    }

    private static void validateAlpn(Listener listener) {
        List<String> policies = listener.alpnPolicy();
        INVALID.unless(
                policies.isEmpty() || listener.protocol() == ProtocolEnum.TLS,
                "An ALPN policy can be specified only for TLS listeners");
        if (policies.size() > 1 || !ALPN_POLICIES.containsAll(policies)) {
            throw AwsErrors.of("ALPNPolicyNotFound", "The ALPN policy %s is not supported".formatted(policies));
        }
    }

    private static DescribeListenersResponse describe(RequestContext context, DescribeListenersRequest request) {
        String balancer = request.loadBalancerArn();
        INVALID.unless(
                (balancer == null) != request.listenerArns().isEmpty(),
                "You must specify either listener ARNs or a load balancer ARN");
        Stream<Resource<ListenerRow>> rows = balancer == null
                ? ElbRequests.select(context, LISTENER, LISTENERS, request.listenerArns(), List.of())
                : ElbState.listeners(
                        context.state(), BALANCER.get(context.scope(), balancer).id());
        var page = PAGING.page(request, rows, Resource::id);
        return DescribeListenersResponse.builder()
                .listeners(page.map(row -> row.model().listener()))
                .nextMarker(page.nextToken())
                .build();
    }

    static ListenerRow update(RequestContext context, String arn, UnaryOperator<ListenerRow> change) {
        return ElbRequests.put(context, () -> {
                    Resource<ListenerRow> row = LISTENER.get(context.scope(), arn);
                    return row.withModel(change.apply(row.model()));
                })
                .model();
    }

    private static ModifyListenerResponse modify(RequestContext context, ModifyListenerRequest request) {
        ListenerRow changed = update(context, request.listenerArn(), old -> {
            Listener listener = normalize(context, merge(old.listener(), request));
            return new ListenerRow(
                    listener,
                    Attributes.of(listener).equals(Attributes.of(old.listener())) ? old.attributes() : Map.of(),
                    usesTls(listener.protocol()) ? old.certificates() : List.of());
        });
        return ModifyListenerResponse.builder().listeners(changed.listener()).build();
    }

    /** A change to a protocol without TLS removes the settings of TLS. */
    private static Listener merge(Listener old, ModifyListenerRequest request) {
        Listener.Builder merged = old.toBuilder().mutualAuthentication(request.mutualAuthentication());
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

    private static void delete(RequestContext context, DeleteListenerRequest request) {
        context.commit(new ElbCommands.DeleteListener(ElbRequests.validArn(LISTENER, request.listenerArn())));
    }
}
