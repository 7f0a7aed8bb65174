package io.gantry.launcher.export;

import io.gantry.launcher.export.Expression.Attribute;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.VPC;
import software.amazon.awssdk.services.servicediscovery.ServiceDiscoveryClient;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceSummary;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceType;
import software.amazon.awssdk.services.servicediscovery.model.Service;
import software.amazon.awssdk.services.servicediscovery.model.ServiceNotFoundException;

/** Reads the namespaces and services of Cloud Map; a private namespace cannot precede its VPC. */
final class CloudMapReader {
    private final Clients clients;
    private final ServiceDiscoveryClient cloudMap;
    private final Graph graph;
    private final NetworkReader network;
    private final Map<String, Resource> namespaces = new HashMap<>();

    CloudMapReader(Clients clients, Graph graph, NetworkReader network) {
        this.clients = clients;
        this.cloudMap = clients.of(ServiceDiscoveryClient.builder());
        this.graph = graph;
        this.network = network;
    }

    Expression service(String arn) {
        String id = arn.substring(arn.lastIndexOf('/') + 1);
        Resource resource = graph.find(Kind.CLOUD_MAP_SERVICE, id);
        if (resource == null) {
            Service service;
            try {
                service = cloudMap.getService(r -> r.id(id)).service();
            } catch (ServiceNotFoundException deleted) {
                return graph.input("Cloud Map service", arn);
            }
            Struct properties = Struct.of(service)
                    .only("Name", "Description", "DnsConfig", "HealthCheckCustomConfig", "Type")
                    .without("DnsConfig.NamespaceId")
                    .with("NamespaceId", namespace(service.namespaceId(), Attribute.ID))
                    .with("Tags", tags(service.arn()));
            resource = graph.add(
                    Kind.CLOUD_MAP_SERVICE,
                    service.name(),
                    id,
                    properties.has("DnsConfig") ? properties.without("Type") : properties);
        }
        return resource.reference(Attribute.ARN);
    }

    Expression namespace(String nameOrArn) {
        return namespace(nameOrArn, nameOrArn.startsWith("arn:") ? Attribute.ARN : Attribute.NAMESPACE_NAME);
    }

    private Expression namespace(String key, Attribute attribute) {
        return cloudMap.listNamespacesPaginator().stream()
                .flatMap(page -> page.namespaces().stream())
                .filter(each -> List.of(each.id(), each.arn(), each.name()).contains(key)
                        && each.type() != NamespaceType.DNS_PUBLIC)
                .findFirst()
                .<Expression>map(found ->
                        namespaces.computeIfAbsent(found.id(), _ -> read(found)).reference(attribute))
                .orElseGet(() -> graph.input("Cloud Map namespace", key));
    }

    private Resource read(NamespaceSummary namespace) {
        Struct properties = Struct.of(namespace).only("Name", "Description").with("Tags", tags(namespace.arn()));
        if (namespace.type() == NamespaceType.HTTP) {
            return graph.add(Kind.HTTP_NAMESPACE, namespace.name(), namespace.id(), properties);
        }
        List<VPC> vpcs = clients.of(Route53Client.builder())
                .getHostedZone(r -> r.id(namespace.properties().dnsProperties().hostedZoneId()))
                .vpCs();
        vpcs.stream()
                .skip(1)
                .forEach(vpc ->
                        graph.omit("the association of namespace %s with %s".formatted(namespace.name(), vpc.vpcId())));
        String vpc = vpcs.getFirst().vpcId();
        return graph.add(
                Kind.DNS_NAMESPACE,
                namespace.name(),
                namespace.id() + ':' + vpc,
                properties.with("Vpc", network.vpc(vpc)));
    }

    private Map<String, String> tags(String arn) {
        return graph.tags(cloudMap.listTagsForResource(r -> r.resourceARN(arn)).tags());
    }
}
