package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.invalid;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.matches;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.namespace;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.operation;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.page;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.require;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.service;
import static io.gantry.control.services.servicediscovery.core.CloudMapState.SERVICES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.servicediscovery.core.CloudMapCommands;
import io.gantry.control.services.servicediscovery.core.CloudMapIds;
import io.gantry.control.services.servicediscovery.core.CloudMapInstances;
import io.gantry.control.services.servicediscovery.core.CloudMapState.ServiceRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.CreateServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreateServiceResponse;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceAttributesResponse;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceResponse;
import software.amazon.awssdk.services.servicediscovery.model.DnsConfig;
import software.amazon.awssdk.services.servicediscovery.model.DnsRecord;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceAttributesResponse;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceResponse;
import software.amazon.awssdk.services.servicediscovery.model.HealthCheckConfig;
import software.amazon.awssdk.services.servicediscovery.model.HealthCheckCustomConfig;
import software.amazon.awssdk.services.servicediscovery.model.ListServicesRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListServicesResponse;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceType;
import software.amazon.awssdk.services.servicediscovery.model.RoutingPolicy;
import software.amazon.awssdk.services.servicediscovery.model.Service;
import software.amazon.awssdk.services.servicediscovery.model.ServiceChange;
import software.amazon.awssdk.services.servicediscovery.model.ServiceFilterName;
import software.amazon.awssdk.services.servicediscovery.model.ServiceSummary;
import software.amazon.awssdk.services.servicediscovery.model.ServiceType;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceAttributesResponse;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceResponse;

/** Serves services and their attributes. */
final class ServiceApi {
    private static final int MAX_ATTRIBUTES = 30;
    private static final int MAX_DOMAIN_NAME_LENGTH = 253;
    private static final Set<List<String>> RECORD_TYPES =
            Set.of(
                    List.of("A"),
                    List.of("AAAA"),
                    List.of("A", "AAAA"),
                    List.of("SRV"),
                    List.of("A", "SRV"),
                    List.of("AAAA", "SRV"),
                    List.of("A", "AAAA", "SRV"),
                    List.of("CNAME"));

    private ServiceApi() {}

    static void serve(Operations operations) {
        operations
                .writes(CreateServiceRequest.class, ServiceApi::create)
                .writes(UpdateServiceRequest.class, ServiceApi::update)
                .writes(DeleteServiceRequest.class, ServiceApi::delete)
                .reads(GetServiceRequest.class, ServiceApi::get)
                .reads(ListServicesRequest.class, ServiceApi::list)
                .reads(GetServiceAttributesRequest.class, ServiceApi::getAttributes)
                .writes(UpdateServiceAttributesRequest.class, ServiceApi::updateAttributes)
                .writes(DeleteServiceAttributesRequest.class, ServiceApi::deleteAttributes);
    }

    /** The namespace may also be named in the DNS configuration; empty if it is in neither. */
    static String namespaceOf(CreateServiceRequest request) {
        String nested =
                request.dnsConfig() == null
                        ? ""
                        : RequestMembers.text(request.dnsConfig(), "namespaceId");
        return Objects.requireNonNullElse(request.namespaceId(), nested);
    }

    private static SdkPojo create(RequestContext context, CreateServiceRequest request) {
        require(!namespaceOf(request).isEmpty(), "NamespaceId is required.");
        Namespace namespace = namespace(context, namespaceOf(request)).model().namespace();
        rejectHealthCheck(request.healthCheckConfig());
        Service.Builder draft =
                Service.builder()
                        .name(request.name())
                        .namespaceId(namespace.id())
                        .description(request.description())
                        .creatorRequestId(request.creatorRequestId())
                        .type(ServiceType.HTTP);
        if (request.dnsConfig() != null) {
            draft.type(ServiceType.DNS_HTTP).dnsConfig(dnsConfig(request, namespace));
        }
        if (request.healthCheckCustomConfig() != null) {
            draft.healthCheckCustomConfig(withDefaults(request.healthCheckCustomConfig()));
        }
        var stored =
                (ResourceCommands.Stored)
                        context.commit(
                                new CloudMapCommands.CreateService(
                                        draft.build(), TagApi.tagsOf(request)));
        return CreateServiceResponse.builder()
                .service(describe(context, ((ServiceRow) stored.resource().model()).service()))
                .build();
    }

    @SuppressWarnings("deprecation") // Terraform sets and reads FailureThreshold.
    private static HealthCheckCustomConfig withDefaults(HealthCheckCustomConfig check) {
        return check.toBuilder()
                .failureThreshold(Objects.requireNonNullElse(check.failureThreshold(), 1))
                .build();
    }

    private static void rejectHealthCheck(@Nullable HealthCheckConfig check) {
        require(
                check == null,
                "Gantry does not run Route 53 health checks. Use HealthCheckCustomConfig instead of HealthCheckConfig.");
    }

    @SuppressWarnings("deprecation") // Terraform sets and reads DnsConfig.NamespaceId.
    private static DnsConfig dnsConfig(CreateServiceRequest request, Namespace namespace) {
        DnsConfig given = request.dnsConfig();
        require(
                namespace.type() != NamespaceType.HTTP && request.type() == null,
                "An HTTP namespace or service cannot have a DnsConfig.");
        require(
                given.namespaceId() == null
                        || CloudMapIds.idOf(given.namespaceId()).equals(namespace.id()),
                "NamespaceId and DnsConfig.NamespaceId differ.");
        require(
                request.name().length() + namespace.name().length() < MAX_DOMAIN_NAME_LENGTH,
                "The names of the service and the namespace are too long for a domain name.");
        List<String> types = types(given.dnsRecords());
        require(
                RECORD_TYPES.contains(types),
                "DnsRecords must be one CNAME record, or at most one each of A, AAAA and SRV.");
        RoutingPolicy policy =
                Objects.requireNonNullElse(given.routingPolicy(), RoutingPolicy.MULTIVALUE);
        require(
                !types.contains("CNAME") || policy == RoutingPolicy.WEIGHTED,
                "A CNAME record needs the WEIGHTED routing policy.");
        require(
                !types.contains("CNAME") || !request.name().equals("."),
                "A CNAME record cannot have the name of its namespace.");
        return given.toBuilder().namespaceId(namespace.id()).routingPolicy(policy).build();
    }

    private static List<String> types(List<DnsRecord> records) {
        return records.stream().map(DnsRecord::typeAsString).sorted().toList();
    }

    private static SdkPojo update(RequestContext context, UpdateServiceRequest request) {
        Service service = service(context, request.id()).model().service();
        ServiceChange change = request.service();
        rejectHealthCheck(change.healthCheckConfig());
        DnsConfig dns = service.dnsConfig();
        if (change.dnsConfig() != null) {
            List<DnsRecord> records = change.dnsConfig().dnsRecords();
            if (dns == null || !types(records).equals(types(dns.dnsRecords()))) {
                throw invalid(
                        "The types of a service's DNS records cannot be changed, only their TTL.");
            }
            dns = dns.toBuilder().dnsRecords(records).build();
        }
        return UpdateServiceResponse.builder()
                .operationId(
                        operation(
                                context,
                                new CloudMapCommands.UpdateService(
                                        service.id(), change.description(), dns)))
                .build();
    }

    private static SdkPojo delete(RequestContext context, DeleteServiceRequest request) {
        context.resources(SERVICES).delete(CloudMapIds.idOf(request.id()));
        return DeleteServiceResponse.builder().build();
    }

    private static SdkPojo get(RequestContext context, GetServiceRequest request) {
        return GetServiceResponse.builder()
                .service(describe(context, service(context, request.id()).model().service()))
                .build();
    }

    private static Service describe(RequestContext context, Service service) {
        String account = context.region().account();
        return service.toBuilder()
                .resourceOwner(account)
                .createdByAccount(account)
                .instanceCount(
                        (int) CloudMapInstances.ofService(context.state(), service.id()).count())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListServicesRequest request) {
        var page =
                page(
                        request,
                        request.filters(),
                        context.resources(SERVICES)
                                .list("")
                                .map(row -> row.model().service())
                                .filter(
                                        service ->
                                                request.filters().stream()
                                                        .allMatch(
                                                                filter ->
                                                                        matches(
                                                                                filter.name()
                                                                                                == ServiceFilterName
                                                                                                        .NAMESPACE_ID
                                                                                        ? service
                                                                                                .namespaceId()
                                                                                        : "SELF",
                                                                                filter.condition(),
                                                                                filter.values()))),
                        Service::id);
        return ListServicesResponse.builder()
                .services(
                        page.rows().stream().map(each -> summary(describe(context, each))).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static ServiceSummary summary(Service service) {
        return ServiceSummary.builder()
                .id(service.id())
                .arn(service.arn())
                .resourceOwner(service.resourceOwner())
                .createdByAccount(service.createdByAccount())
                .name(service.name())
                .type(service.type())
                .description(service.description())
                .instanceCount(service.instanceCount())
                .dnsConfig(service.dnsConfig())
                .healthCheckCustomConfig(service.healthCheckCustomConfig())
                .createDate(service.createDate())
                .build();
    }

    private static SdkPojo getAttributes(
            RequestContext context, GetServiceAttributesRequest request) {
        ServiceRow row = service(context, request.serviceId()).model();
        return GetServiceAttributesResponse.builder()
                .serviceAttributes(
                        all ->
                                all.serviceArn(row.service().arn())
                                        .resourceOwner(context.region().account())
                                        .attributes(row.attributes()))
                .build();
    }

    private static SdkPojo updateAttributes(
            RequestContext context, UpdateServiceAttributesRequest request) {
        changeAttributes(
                context,
                request.serviceId(),
                attributes -> attributes.putAll(request.attributes()));
        return UpdateServiceAttributesResponse.builder().build();
    }

    private static SdkPojo deleteAttributes(
            RequestContext context, DeleteServiceAttributesRequest request) {
        changeAttributes(
                context,
                request.serviceId(),
                attributes -> request.attributes().forEach(attributes::remove));
        return DeleteServiceAttributesResponse.builder().build();
    }

    private static void changeAttributes(
            RequestContext context, String service, Consumer<Map<String, String>> change) {
        context.resources(SERVICES)
                .update(
                        CloudMapIds.idOf(service),
                        row -> {
                            var attributes = new TreeMap<>(row.model().attributes());
                            change.accept(attributes);
                            if (attributes.size() > MAX_ATTRIBUTES) {
                                throw AwsErrors.of(
                                        "ServiceAttributesLimitExceededException",
                                        "A service can have at most %d attributes."
                                                .formatted(MAX_ATTRIBUTES));
                            }
                            CloudMapRequests.validateAttributeLengths(attributes);
                            return row.withModel(new ServiceRow(row.model().service(), attributes));
                        });
    }
}
