package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.INVALID;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.NAMESPACE;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.filteredPage;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.operation;

import io.gantry.common.dns.DnsNames;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.route53.core.ZoneRecords;
import io.gantry.control.services.route53.core.ZoneRow;
import io.gantry.control.services.servicediscovery.core.CloudMapCommands;
import io.gantry.control.services.servicediscovery.core.CloudMapServices;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.CreateHttpNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreatePrivateDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreatePublicDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetNamespaceResponse;
import software.amazon.awssdk.services.servicediscovery.model.ListNamespacesRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListNamespacesResponse;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceFilterName;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceSummary;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceType;
import software.amazon.awssdk.services.servicediscovery.model.UpdateHttpNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePrivateDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePublicDnsNamespaceRequest;

/** Serves namespaces. */
final class NamespaceApi {
    private static final long PRIVATE_SOA_TTL = 15;
    private static final long PUBLIC_SOA_TTL = 60;
    private static final String SOA_TTL = "Properties.DnsProperties.SOA.TTL";

    private NamespaceApi() {}

    static void declare(ServiceApi service) {
        creates(service.write(CreateHttpNamespaceRequest.class, NamespaceApi::createHttp));
        creates(service.write(CreatePrivateDnsNamespaceRequest.class, NamespaceApi::createPrivate))
                .alsoNeeds(NamespaceApi::newZone)
                .withoutEffect("Properties");
        creates(service.write(CreatePublicDnsNamespaceRequest.class, NamespaceApi::createPublic))
                .alsoNeeds(NamespaceApi::newZone)
                .withoutEffect("Properties");
        declareUpdate(service, UpdateHttpNamespaceRequest.class, NamespaceType.HTTP);
        declareUpdate(service, UpdatePrivateDnsNamespaceRequest.class, NamespaceType.DNS_PRIVATE)
                .withoutEffect("Namespace.Properties");
        declareUpdate(service, UpdatePublicDnsNamespaceRequest.class, NamespaceType.DNS_PUBLIC)
                .withoutEffect("Namespace.Properties");
        service.write(DeleteNamespaceRequest.class, NamespaceApi::delete).on(NAMESPACE);
        service.read(GetNamespaceRequest.class, NamespaceApi::get).on(NAMESPACE);
        service.read(ListNamespacesRequest.class, NamespaceApi::list);
    }

    private static Operation<?> creates(Operation<?> operation) {
        return operation.createsChild(NAMESPACE, _ -> "*").idempotentBy("CreatorRequestId");
    }

    private static Operation<?> declareUpdate(
            ServiceApi service, Class<? extends SdkPojo> operation, NamespaceType type) {
        return service.write(operation, (context, request) -> update(context, request, type))
                .on(NAMESPACE)
                .idempotentBy("UpdaterRequestId");
    }

    /** A DNS namespace has a hosted zone, which can hide any domain from the account's tasks. */
    private static List<Permission> newZone(Scope scope, SdkPojo request) {
        String vpc = request instanceof CreatePrivateDnsNamespaceRequest create
                ? "VPCId=%s,VPCRegion=%s".formatted(create.vpc(), scope.region().region())
                : null;
        // Validation rejects a request without a name.
        return RequestMembers.text(request, "Name").isEmpty()
                ? List.of()
                : List.of(Permission.of("route53:CreateHostedZone", "*").with("route53:VPCs", vpc));
    }

    private static SdkPojo createHttp(RequestContext context, CreateHttpNamespaceRequest request) {
        return create(context, request, Namespace.builder().type(NamespaceType.HTTP), null);
    }

    private static SdkPojo createPrivate(RequestContext context, CreatePrivateDnsNamespaceRequest request) {
        INVALID.unless(
                CloudMapRequests.isDomainName(request.name()),
                "%s is not a valid domain name.".formatted(request.name()));
        INVALID.unless(
                Ec2State.VPCS.find(DefaultVpc.include(context.state()), request.vpc()) != null,
                "The VPC %s does not exist.".formatted(request.vpc()));
        rejectConflictingZone(context, request);
        long ttl = first(request, SOA_TTL) instanceof Long given ? given : PRIVATE_SOA_TTL;
        return create(context, request, dns(NamespaceType.DNS_PRIVATE, ttl), request.vpc());
    }

    /** The older zone would hide the namespace's records. Apply rejects a duplicate namespace. */
    private static void rejectConflictingZone(RequestContext context, CreatePrivateDnsNamespaceRequest request) {
        var vpc = new ZoneRow.Vpc(context.region().region(), request.vpc());
        for (ZoneRecords zone : ZoneRecords.ofAccount(
                context.node().replica().state(), context.region().account())) {
            ZoneRow other = zone.model();
            INVALID.unless(
                    other.namespaceArn() != null
                            || !other.name().equals(DnsNames.normalize(request.name()))
                            || !other.vpcs().contains(vpc),
                    "The VPC %s is already associated with the hosted zone %s, which has the same name."
                            .formatted(vpc.id(), zone.id()));
        }
    }

    private static SdkPojo createPublic(RequestContext context, CreatePublicDnsNamespaceRequest request) {
        long ttl = first(request, SOA_TTL) instanceof Long given ? given : PUBLIC_SOA_TTL;
        return create(context, request, dns(NamespaceType.DNS_PUBLIC, ttl), null);
    }

    private static Namespace.Builder dns(NamespaceType type, long soaTtl) {
        return Namespace.builder()
                .type(type)
                .properties(properties -> properties.dnsProperties(dns -> dns.soa(soa -> soa.ttl(soaTtl))));
    }

    private static SdkPojo create(
            RequestContext context, SdkPojo request, Namespace.Builder draft, @Nullable String vpcId) {
        draft.name(RequestMembers.text(request, "name"))
                .description((String) RequestMembers.valueOf(request, "description"))
                .creatorRequestId((String) RequestMembers.valueOf(request, "creatorRequestId"));
        return operation(
                context,
                request,
                new CloudMapCommands.CreateNamespace(
                        new NamespaceRow(draft.build(), vpcId), RequestMembers.tags(request)));
    }

    private static SdkPojo update(RequestContext context, SdkPojo request, NamespaceType type) {
        Namespace namespace = NAMESPACE.get(context, request).model().namespace();
        String id = namespace.id();
        INVALID.unless(namespace.type() == type, "Namespace %s is not of type %s.".formatted(id, type));
        var description = (String) first(request, "Namespace.Description");
        var ttl = (Long) first(request, "Namespace." + SOA_TTL);
        return operation(context, request, new CloudMapCommands.UpdateNamespace(id, description, ttl));
    }

    private static @Nullable Object first(SdkPojo request, String path) {
        return RequestMembers.values(request, path).stream().findFirst().orElse(null);
    }

    /** Apply reports a missing namespace, because a retry must get the first reply. */
    private static SdkPojo delete(RequestContext context, DeleteNamespaceRequest request) {
        String id = Objects.requireNonNullElse(NAMESPACE.nameIn(context.scope(), request.id()), request.id());
        return operation(context, request, new CloudMapCommands.DeleteNamespace(id));
    }

    private static SdkPojo get(RequestContext context, GetNamespaceRequest request) {
        Namespace namespace = describe(context, NAMESPACE.get(context, request));
        return GetNamespaceResponse.builder().namespace(namespace).build();
    }

    private static Namespace describe(RequestContext context, Resource<NamespaceRow> row) {
        return row.model().namespace().toBuilder()
                .resourceOwner(context.region().account())
                .serviceCount((int)
                        CloudMapServices.ofNamespace(context.state(), row.id()).count())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListNamespacesRequest request) {
        var page = filteredPage(request, NAMESPACE.list(context.scope()), NamespaceApi::valueOf);
        return ListNamespacesResponse.builder()
                .namespaces(page.map(row -> summary(describe(context, row))))
                .nextToken(page.nextToken())
                .build();
    }

    private static String valueOf(NamespaceRow row, String name) {
        return switch (NamespaceFilterName.fromValue(name)) {
            case TYPE -> row.namespace().typeAsString();
            case NAME -> row.namespace().name();
            case HTTP_NAME -> row.httpName();
            case RESOURCE_OWNER -> "SELF";
            case UNKNOWN_TO_SDK_VERSION -> throw INVALID.apply("The filter name is not valid.");
        };
    }

    private static NamespaceSummary summary(Namespace namespace) {
        return ModelCopy.into(NamespaceSummary.builder(), namespace).build();
    }
}
