package io.gantry.control.services.servicediscovery.api;

import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.INVALID;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.NAMESPACE;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.SERVICE;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.filteredPage;
import static io.gantry.control.services.servicediscovery.api.CloudMapRequests.operation;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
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
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.servicediscovery.model.CreateServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreateServiceResponse;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DnsConfig;
import software.amazon.awssdk.services.servicediscovery.model.DnsRecord;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceAttributesResponse;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetServiceResponse;
import software.amazon.awssdk.services.servicediscovery.model.HealthCheckCustomConfig;
import software.amazon.awssdk.services.servicediscovery.model.ListServicesRequest;
import software.amazon.awssdk.services.servicediscovery.model.ListServicesResponse;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceType;
import software.amazon.awssdk.services.servicediscovery.model.RoutingPolicy;
import software.amazon.awssdk.services.servicediscovery.model.Service;
import software.amazon.awssdk.services.servicediscovery.model.ServiceChange;
import software.amazon.awssdk.services.servicediscovery.model.ServiceSummary;
import software.amazon.awssdk.services.servicediscovery.model.ServiceType;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceRequest;

/** Serves services and their attributes. */
final class CloudMapServiceApi {
    private static final int MAX_ATTRIBUTES = 30;
    private static final int MAX_DOMAIN_NAME_LENGTH = 253;
    private static final Set<List<String>> RECORD_TYPES = Set.of(
            List.of("A"),
            List.of("AAAA"),
            List.of("A", "AAAA"),
            List.of("SRV"),
            List.of("A", "SRV"),
            List.of("AAAA", "SRV"),
            List.of("A", "AAAA", "SRV"),
            List.of("CNAME"));
    static final String NO_HEALTH_CHECKS =
            "Gantry does not run Route 53 health checks. Use HealthCheckCustomConfig instead of HealthCheckConfig.";

    private CloudMapServiceApi() {}

    static void declare(ServiceApi service) {
        // A new service has no id yet, so both it and its tags are authorized on its namespace.
        service.write(CreateServiceRequest.class, CloudMapServiceApi::create)
                .creates(NAMESPACE)
                .idempotentBy("CreatorRequestId")
                .rejects("HealthCheckConfig");
        service.write(UpdateServiceRequest.class, CloudMapServiceApi::update)
                .on(SERVICE)
                .rejects("Service.HealthCheckConfig");
        service.writeVoid(DeleteServiceRequest.class, SERVICE::delete).on(SERVICE);
        service.read(GetServiceRequest.class, CloudMapServiceApi::get).on(SERVICE);
        service.read(ListServicesRequest.class, CloudMapServiceApi::list);
        service.read(GetServiceAttributesRequest.class, CloudMapServiceApi::getAttributes)
                .on(SERVICE);
        service.writeVoid(UpdateServiceAttributesRequest.class, CloudMapServiceApi::updateAttributes)
                .on(SERVICE);
        service.writeVoid(DeleteServiceAttributesRequest.class, CloudMapServiceApi::deleteAttributes)
                .on(SERVICE);
    }

    private static SdkPojo create(RequestContext context, CreateServiceRequest request) {
        INVALID.unless(
                !RequestMembers.text(request, "NamespaceId", "DnsConfig.NamespaceId")
                        .isEmpty(),
                "NamespaceId is required.");
        Namespace namespace = NAMESPACE.get(context, request).model().namespace();
        Service.Builder draft = Service.builder()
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
        var stored = (ResourceCommands.Stored)
                context.commit(new CloudMapCommands.CreateService(draft.build(), RequestMembers.tags(request)));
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

    @SuppressWarnings("deprecation") // Terraform sets and reads DnsConfig.NamespaceId.
    private static DnsConfig dnsConfig(CreateServiceRequest request, Namespace namespace) {
        DnsConfig given = request.dnsConfig();
        INVALID.unless(
                namespace.type() != NamespaceType.HTTP && request.type() == null,
                "An HTTP namespace or service cannot have a DnsConfig.");
        INVALID.unless(
                given.namespaceId() == null
                        || CloudMapIds.idOf(given.namespaceId()).equals(namespace.id()),
                "NamespaceId and DnsConfig.NamespaceId differ.");
        INVALID.unless(
                request.name().length() + namespace.name().length() < MAX_DOMAIN_NAME_LENGTH,
                "The names of the service and the namespace are too long for a domain name.");
        List<String> types = types(given.dnsRecords());
        INVALID.unless(
                RECORD_TYPES.contains(types),
                "DnsRecords must be one CNAME record, or at most one each of A, AAAA and SRV.");
        RoutingPolicy policy = Objects.requireNonNullElse(given.routingPolicy(), RoutingPolicy.MULTIVALUE);
        INVALID.unless(
                !types.contains("CNAME") || policy == RoutingPolicy.WEIGHTED,
                "A CNAME record needs the WEIGHTED routing policy.");
        INVALID.unless(
                !types.contains("CNAME") || !request.name().equals("."),
                "A CNAME record cannot have the name of its namespace.");
        return given.toBuilder()
                .namespaceId(namespace.id())
                .routingPolicy(policy)
                .build();
    }

    private static List<String> types(List<DnsRecord> records) {
        return records.stream().map(DnsRecord::typeAsString).sorted().toList();
    }

    private static SdkPojo update(RequestContext context, UpdateServiceRequest request) {
        Service service = SERVICE.get(context, request).model().service();
        ServiceChange change = request.service();
        DnsConfig dns = service.dnsConfig();
        if (change.dnsConfig() != null) {
            List<DnsRecord> records = change.dnsConfig().dnsRecords();
            if (dns == null || !types(records).equals(types(dns.dnsRecords()))) {
                throw INVALID.apply("The types of a service's DNS records cannot be changed, only their TTL.");
            }
            dns = dns.toBuilder().dnsRecords(records).build();
        }
        return operation(context, request, new CloudMapCommands.UpdateService(service.id(), change.description(), dns));
    }

    private static SdkPojo get(RequestContext context, GetServiceRequest request) {
        return GetServiceResponse.builder()
                .service(describe(context, SERVICE.get(context, request).model().service()))
                .build();
    }

    private static Service describe(RequestContext context, Service service) {
        String account = context.region().account();
        return service.toBuilder()
                .resourceOwner(account)
                .createdByAccount(account)
                .instanceCount((int) CloudMapInstances.ofService(context.state(), service.id())
                        .count())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListServicesRequest request) {
        var page = filteredPage(request, SERVICE.list(context.scope()), CloudMapServiceApi::valueOf);
        return ListServicesResponse.builder()
                .services(page.map(row -> summary(describe(context, row.model().service()))))
                .nextToken(page.nextToken())
                .build();
    }

    private static String valueOf(ServiceRow row, String filter) {
        return filter.equals("NAMESPACE_ID") ? row.service().namespaceId() : "SELF";
    }

    private static ServiceSummary summary(Service service) {
        return ModelCopy.into(ServiceSummary.builder(), service).build();
    }

    private static SdkPojo getAttributes(RequestContext context, GetServiceAttributesRequest request) {
        ServiceRow row = SERVICE.get(context, request).model();
        return GetServiceAttributesResponse.builder()
                .serviceAttributes(all -> all.serviceArn(row.service().arn())
                        .resourceOwner(context.region().account())
                        .attributes(row.attributes()))
                .build();
    }

    private static void updateAttributes(RequestContext context, UpdateServiceAttributesRequest request) {
        changeAttributes(context, request, attributes -> attributes.putAll(request.attributes()));
    }

    private static void deleteAttributes(RequestContext context, DeleteServiceAttributesRequest request) {
        changeAttributes(context, request, attributes -> request.attributes().forEach(attributes::remove));
    }

    private static void changeAttributes(
            RequestContext context, SdkPojo request, Consumer<Map<String, String>> change) {
        SERVICE.update(context, request, row -> {
            var attributes = new TreeMap<>(row.model().attributes());
            change.accept(attributes);
            if (attributes.size() > MAX_ATTRIBUTES) {
                throw AwsErrors.of(
                        "ServiceAttributesLimitExceededException",
                        "A service can have at most %d attributes.".formatted(MAX_ATTRIBUTES));
            }
            CloudMapRequests.validateAttributeLengths(attributes);
            return row.withModel(new ServiceRow(row.model().service(), attributes));
        });
    }
}
