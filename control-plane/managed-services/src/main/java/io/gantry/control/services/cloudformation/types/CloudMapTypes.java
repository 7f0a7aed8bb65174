package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.cloudformation.resource.Upserts;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.SdkResponse;
import software.amazon.awssdk.services.servicediscovery.model.CreateHttpNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreatePrivateDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreatePublicDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreateServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.CreateServiceResponse;
import software.amazon.awssdk.services.servicediscovery.model.DeleteNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeleteServiceRequest;
import software.amazon.awssdk.services.servicediscovery.model.DeregisterInstanceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetInstanceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetNamespaceResponse;
import software.amazon.awssdk.services.servicediscovery.model.GetOperationRequest;
import software.amazon.awssdk.services.servicediscovery.model.GetOperationResponse;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceType;
import software.amazon.awssdk.services.servicediscovery.model.OperationTargetType;
import software.amazon.awssdk.services.servicediscovery.model.RegisterInstanceRequest;
import software.amazon.awssdk.services.servicediscovery.model.Service;
import software.amazon.awssdk.services.servicediscovery.model.ServiceChange;
import software.amazon.awssdk.services.servicediscovery.model.TagResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UntagResourceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateHttpNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePrivateDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdatePublicDnsNamespaceRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceAttributesRequest;
import software.amazon.awssdk.services.servicediscovery.model.UpdateServiceRequest;

/** The resource types of Cloud Map, whose operations have ended when they return. */
final class CloudMapTypes {
    private static final String PREFIX = "AWS::ServiceDiscovery::";
    private static final String ATTRIBUTES = "ServiceAttributes";
    private static final int PRIVATE_SOA_TTL = 15;
    private static final int PUBLIC_SOA_TTL = 60;

    private CloudMapTypes() {}

    static List<ResourceHandler> all() {
        return List.of(httpNamespace(), privateDnsNamespace(), publicDnsNamespace(), service(), instance());
    }

    private static ResourceHandler httpNamespace() {
        return namespace(
                        "HttpNamespace",
                        CreateHttpNamespaceRequest::builder,
                        UpdateHttpNamespaceRequest::builder,
                        Map.of())
                .build();
    }

    private static ResourceHandler privateDnsNamespace() {
        return namespace(
                        "PrivateDnsNamespace",
                        CreatePrivateDnsNamespaceRequest::builder,
                        UpdatePrivateDnsNamespaceRequest::builder,
                        soa(PRIVATE_SOA_TTL))
                .required("Vpc")
                .build();
    }

    private static ResourceHandler publicDnsNamespace() {
        return namespace(
                        "PublicDnsNamespace",
                        CreatePublicDnsNamespaceRequest::builder,
                        UpdatePublicDnsNamespaceRequest::builder,
                        soa(PUBLIC_SOA_TTL))
                .build();
    }

    private static Map<String, ?> soa(int ttl) {
        return Map.of("Properties", Map.of("DnsProperties", Map.of("SOA", Map.of("TTL", ttl))));
    }

    private static ResourceHandler.Builder namespace(
            String type, Supplier<SdkPojo> create, Supplier<SdkPojo> update, Map<String, ?> defaults) {
        return ResourceHandler.of(PREFIX + type)
                .model(create)
                .tags("Tags")
                .create(context -> createNamespace(context, create.get()))
                .configure(context -> configureNamespace(context, update, defaults))
                .delete(
                        context -> context.call(DeleteNamespaceRequest.builder().id(context.id())),
                        "NamespaceNotFound");
    }

    private static void configureNamespace(ResourceContext context, Supplier<SdkPojo> update, Map<String, ?> defaults) {
        if (context.isUpdate() && context.changed("Description", "Properties")) {
            Properties change = context.properties()
                    .only("Description", "Properties")
                    .withDefaults(defaults)
                    .withDefaults(Map.of("Description", ""));
            context.call(Properties.EMPTY
                    .with("Id", context.id())
                    .with("Namespace", change)
                    .with("UpdaterRequestId", context.token())
                    .into(update.get()));
        }
        updateTags(context);
    }

    private static String createNamespace(ResourceContext context, SdkPojo builder) {
        String operation = context.call(
                        context.properties()
                                .with("CreatorRequestId", context.token())
                                .into(builder),
                        SdkResponse.class)
                .getValueForField("OperationId", String.class)
                .orElseThrow();
        String id = context.call(GetOperationRequest.builder().operationId(operation), GetOperationResponse.class)
                .operation()
                .targets()
                .get(OperationTargetType.NAMESPACE);
        Namespace namespace = context.call(GetNamespaceRequest.builder().id(id), GetNamespaceResponse.class)
                .namespace();
        context.setAttribute("Arn", namespace.arn());
        if (namespace.type() != NamespaceType.HTTP) {
            context.setAttribute(
                    "HostedZoneId", namespace.properties().dnsProperties().hostedZoneId());
        }
        return context.identifiedBy("Id", namespace.id());
    }

    private static void updateTags(ResourceContext context) {
        String arn = context.attribute("Arn");
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceARN(arn),
                keys -> UntagResourceRequest.builder().resourceARN(arn).tagKeys(keys));
    }

    private static ResourceHandler service() {
        return ResourceHandler.of(PREFIX + "Service")
                .model(CreateServiceRequest::builder)
                .lowerCaseName("Name", 63)
                .tags("Tags")
                .properties(ATTRIBUTES)
                .unsupported("HealthCheckConfig")
                .create(context -> {
                    Service service = context.call(
                                    context.request(CreateServiceRequest.builder())
                                            .creatorRequestId(context.token()),
                                    CreateServiceResponse.class)
                            .service();
                    context.setAttribute("Arn", service.arn());
                    context.setAttribute("Name", service.name());
                    context.setAttribute("Routing", routing(context));
                    return context.identifiedBy("Id", service.id());
                })
                .configure(CloudMapTypes::configureService)
                .delete(context -> context.call(DeleteServiceRequest.builder().id(context.id())), "ServiceNotFound")
                .build();
    }

    /** The part of DnsConfig that UpdateService cannot change. */
    private static String routing(ResourceContext context) {
        Properties dns = context.properties().object("DnsConfig");
        return context.properties().has("DnsConfig")
                ? dns.text("NamespaceId", context.properties().text("NamespaceId", ""))
                        + ' '
                        + dns.text("RoutingPolicy", "MULTIVALUE")
                : "";
    }

    private static void configureService(ResourceContext context) {
        if (!routing(context).equals(context.attribute("Routing"))) {
            throw new ResourceException(
                    "Of a service's DnsConfig, only the TTL can be changed. Give the service another name.");
        }
        if (context.isUpdate() && context.changed("Description", "DnsConfig")) {
            context.call(UpdateServiceRequest.builder()
                    .id(context.id())
                    .service(context.properties()
                            .change("DnsConfig", dns -> dns.only("DnsRecords"))
                            .into(ServiceChange.builder())
                            .build()));
        }
        if (context.changed(ATTRIBUTES)) {
            Map<String, String> after = context.properties().map(ATTRIBUTES);
            List<String> removed = context.previous().map(ATTRIBUTES).keySet().stream()
                    .filter(key -> !after.containsKey(key))
                    .toList();
            if (!removed.isEmpty()) {
                context.call(DeleteServiceAttributesRequest.builder()
                        .serviceId(context.id())
                        .attributes(removed));
            }
            if (!after.isEmpty()) {
                context.call(UpdateServiceAttributesRequest.builder()
                        .serviceId(context.id())
                        .attributes(after));
            }
        }
        updateTags(context);
    }

    private static ResourceHandler instance() {
        return ResourceHandler.of(PREFIX + "Instance")
                .name("InstanceId", 64)
                .properties("ServiceId", "InstanceAttributes")
                .create(context -> Upserts.requireNew(
                        context.properties().required("InstanceId"),
                        context.callIgnoring(context.request(GetInstanceRequest.builder()), "InstanceNotFound")))
                .configure(context -> context.call(context.properties()
                        .renamed("InstanceAttributes", "Attributes")
                        .into(RegisterInstanceRequest.builder())
                        .creatorRequestId(context.token())))
                .delete(
                        context -> context.call(context.request(DeregisterInstanceRequest.builder())),
                        "InstanceNotFound",
                        "ServiceNotFound")
                .build();
    }
}
