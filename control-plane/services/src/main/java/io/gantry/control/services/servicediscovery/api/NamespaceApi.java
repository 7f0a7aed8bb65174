package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.invalid;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.matches;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.namespace;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.operation;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.page;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.require;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.NAMESPACES;

import io.gantry.common.dns.DnsNames;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.route53.core.ZoneRecords;
import io.gantry.control.services.route53.core.ZoneRow;
import io.gantry.control.services.servicediscovery.core.CloudMapCommands;
import io.gantry.control.services.servicediscovery.core.CloudMapIds;
import io.gantry.control.services.servicediscovery.core.CloudMapServices;
import io.gantry.control.services.servicediscovery.core.CloudMapState.NamespaceRow;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.CreateHttpNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreateHttpNamespaceResponse;
import software.amazon.awssdk.services.servicediscovery.model.CreatePrivateDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreatePrivateDnsNamespaceResponse;
import software.amazon.awssdk.services.servicediscovery.model.CreatePublicDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreatePublicDnsNamespaceResponse;
import software.amazon.awssdk.services.servicediscovery.model.DeleteNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteNamespaceResponse;
import software.amazon.awssdk.services.servicediscovery.model.GetNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetNamespaceResponse;
import software.amazon.awssdk.services.servicediscovery.model.ListNamespacesRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListNamespacesResponse;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceFilterName;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceSummary;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceType;
import software.amazon.awssdk.services.servicediscovery.model.PrivateDnsNamespaceChange;
import software.amazon.awssdk.services.servicediscovery.model.PublicDnsNamespaceChange;
import software.amazon.awssdk.services.servicediscovery.model.UpdateHttpNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateHttpNamespaceResponse;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePrivateDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePrivateDnsNamespaceResponse;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePublicDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePublicDnsNamespaceResponse;

/** Serves namespaces. */
final class NamespaceApi {
    private static final long PRIVATE_SOA_TTL = 15;
    private static final long PUBLIC_SOA_TTL = 60;

    private NamespaceApi() {}

    static void serve(Operations operations) {
        operations
                .writes(CreateHttpNamespaceRequest.class, NamespaceApi::createHttp)
                .writes(CreatePrivateDnsNamespaceRequest.class, NamespaceApi::createPrivate)
                .writes(CreatePublicDnsNamespaceRequest.class, NamespaceApi::createPublic)
                .writes(UpdateHttpNamespaceRequest.class, NamespaceApi::updateHttp)
                .writes(UpdatePrivateDnsNamespaceRequest.class, NamespaceApi::updatePrivate)
                .writes(UpdatePublicDnsNamespaceRequest.class, NamespaceApi::updatePublic)
                .writes(DeleteNamespaceRequest.class, NamespaceApi::delete)
                .reads(GetNamespaceRequest.class, NamespaceApi::get)
                .reads(ListNamespacesRequest.class, NamespaceApi::list);
    }

    private static SdkPojo createHttp(RequestContext context, CreateHttpNamespaceRequest request) {
        return CreateHttpNamespaceResponse.builder()
                .operationId(
                        create(
                                context,
                                request,
                                Namespace.builder().type(NamespaceType.HTTP),
                                null))
                .build();
    }

    private static SdkPojo createPrivate(
            RequestContext context, CreatePrivateDnsNamespaceRequest request) {
        require(
                CloudMapRequests.isDomainName(request.name()),
                "%s is not a valid domain name.".formatted(request.name()));
        require(
                Ec2State.VPCS.find(DefaultVpc.include(context.state()), request.vpc()) != null,
                "The VPC %s does not exist.".formatted(request.vpc()));
        rejectConflictingZone(context, request);
        long ttl =
                request.properties() == null
                        ? PRIVATE_SOA_TTL
                        : request.properties().dnsProperties().soa().ttl();
        return CreatePrivateDnsNamespaceResponse.builder()
                .operationId(
                        create(
                                context,
                                request,
                                dns(NamespaceType.DNS_PRIVATE, ttl),
                                request.vpc()))
                .build();
    }

    /** The older zone would hide the namespace's records. Apply rejects a duplicate namespace. */
    private static void rejectConflictingZone(
            RequestContext context, CreatePrivateDnsNamespaceRequest request) {
        var vpc = new ZoneRow.Vpc(context.region().region(), request.vpc());
        for (ZoneRecords zone :
                ZoneRecords.ofAccount(
                        context.node().replica().state(), context.region().account())) {
            ZoneRow other = zone.model();
            require(
                    other.namespaceArn() != null
                            || !other.name().equals(DnsNames.normalize(request.name()))
                            || !other.vpcs().contains(vpc),
                    "The VPC %s is already associated with the hosted zone %s, which has the same name."
                            .formatted(vpc.id(), zone.id()));
        }
    }

    private static SdkPojo createPublic(
            RequestContext context, CreatePublicDnsNamespaceRequest request) {
        long ttl =
                request.properties() == null
                        ? PUBLIC_SOA_TTL
                        : request.properties().dnsProperties().soa().ttl();
        return CreatePublicDnsNamespaceResponse.builder()
                .operationId(create(context, request, dns(NamespaceType.DNS_PUBLIC, ttl), null))
                .build();
    }

    private static Namespace.Builder dns(NamespaceType type, long soaTtl) {
        return Namespace.builder()
                .type(type)
                .properties(
                        properties ->
                                properties.dnsProperties(dns -> dns.soa(soa -> soa.ttl(soaTtl))));
    }

    private static String create(
            RequestContext context,
            SdkPojo request,
            Namespace.Builder draft,
            @Nullable String vpcId) {
        draft.name(RequestMembers.text(request, "name"))
                .description((String) RequestMembers.valueOf(request, "description"))
                .creatorRequestId((String) RequestMembers.valueOf(request, "creatorRequestId"));
        return operation(
                context,
                new CloudMapCommands.CreateNamespace(
                        new NamespaceRow(draft.build(), vpcId), TagApi.tagsOf(request)));
    }

    private static SdkPojo updateHttp(RequestContext context, UpdateHttpNamespaceRequest request) {
        return UpdateHttpNamespaceResponse.builder()
                .operationId(
                        update(
                                context,
                                request.id(),
                                NamespaceType.HTTP,
                                request.namespace().description(),
                                null))
                .build();
    }

    private static SdkPojo updatePrivate(
            RequestContext context, UpdatePrivateDnsNamespaceRequest request) {
        PrivateDnsNamespaceChange change = request.namespace();
        Long ttl =
                change.properties() == null
                        ? null
                        : change.properties().dnsProperties().soa().ttl();
        return UpdatePrivateDnsNamespaceResponse.builder()
                .operationId(
                        update(
                                context,
                                request.id(),
                                NamespaceType.DNS_PRIVATE,
                                change.description(),
                                ttl))
                .build();
    }

    private static SdkPojo updatePublic(
            RequestContext context, UpdatePublicDnsNamespaceRequest request) {
        PublicDnsNamespaceChange change = request.namespace();
        Long ttl =
                change.properties() == null
                        ? null
                        : change.properties().dnsProperties().soa().ttl();
        return UpdatePublicDnsNamespaceResponse.builder()
                .operationId(
                        update(
                                context,
                                request.id(),
                                NamespaceType.DNS_PUBLIC,
                                change.description(),
                                ttl))
                .build();
    }

    private static String update(
            RequestContext context,
            String id,
            NamespaceType type,
            @Nullable String description,
            @Nullable Long soaTtl) {
        Namespace namespace = namespace(context, id).model().namespace();
        require(namespace.type() == type, "Namespace %s is not of type %s.".formatted(id, type));
        return operation(
                context, new CloudMapCommands.UpdateNamespace(namespace.id(), description, soaTtl));
    }

    private static SdkPojo delete(RequestContext context, DeleteNamespaceRequest request) {
        return DeleteNamespaceResponse.builder()
                .operationId(
                        operation(
                                context,
                                new CloudMapCommands.DeleteNamespace(
                                        CloudMapIds.idOf(request.id()))))
                .build();
    }

    private static SdkPojo get(RequestContext context, GetNamespaceRequest request) {
        Namespace namespace = namespace(context, request.id()).model().namespace();
        return GetNamespaceResponse.builder()
                .namespace(
                        namespace.toBuilder()
                                .resourceOwner(context.region().account())
                                .serviceCount(serviceCount(context, namespace))
                                .build())
                .build();
    }

    private static int serviceCount(RequestContext context, Namespace namespace) {
        return (int) CloudMapServices.ofNamespace(context.state(), namespace.id()).count();
    }

    private static SdkPojo list(RequestContext context, ListNamespacesRequest request) {
        var page =
                page(
                        request,
                        request.filters(),
                        context.resources(NAMESPACES)
                                .list("")
                                .map(Resource::model)
                                .filter(
                                        row ->
                                                request.filters().stream()
                                                        .allMatch(
                                                                filter ->
                                                                        matches(
                                                                                valueOf(
                                                                                        row,
                                                                                        filter
                                                                                                .name()),
                                                                                filter.condition(),
                                                                                filter.values())))
                                .map(NamespaceRow::namespace),
                        Namespace::id);
        return ListNamespacesResponse.builder()
                .namespaces(page.rows().stream().map(each -> summary(context, each)).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static String valueOf(NamespaceRow row, NamespaceFilterName name) {
        return switch (name) {
            case TYPE -> row.namespace().typeAsString();
            case NAME -> row.namespace().name();
            case HTTP_NAME -> row.httpName();
            case RESOURCE_OWNER -> "SELF";
            case UNKNOWN_TO_SDK_VERSION -> throw invalid("The filter name is not valid.");
        };
    }

    private static NamespaceSummary summary(RequestContext context, Namespace namespace) {
        return NamespaceSummary.builder()
                .id(namespace.id())
                .arn(namespace.arn())
                .resourceOwner(context.region().account())
                .name(namespace.name())
                .type(namespace.type())
                .description(namespace.description())
                .serviceCount(serviceCount(context, namespace))
                .properties(namespace.properties())
                .createDate(namespace.createDate())
                .build();
    }
}
