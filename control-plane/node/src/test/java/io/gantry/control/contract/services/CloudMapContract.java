package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.servicediscovery.ServiceDiscoveryClient;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceFilter;
import software.amazon.awssdk.services.servicediscovery.model.OperationFilter;
import software.amazon.awssdk.services.servicediscovery.model.ServiceFilter;
import software.amazon.awssdk.services.servicediscovery.model.Tag;

final class CloudMapContract extends ServiceContract<ServiceDiscoveryClient> {
    private static final Map<String, String> ATTRIBUTES = Map.of("stage", "test");

    private final ResourceContract<ServiceDiscoveryClient> namespace = resource(
                    "servicediscovery:namespace", n -> namespaceOf(createHttp("space" + n)))
            .notFound("NamespaceNotFound")
            .quota("servicediscovery.namespaces", "ResourceLimitExceeded")
            .delete((c, it) -> c.deleteNamespace(r -> r.id(it.name())));
    private final ResourceContract<ServiceDiscoveryClient> registry = resource(
                    "servicediscovery:service", this::createService)
            .notFound("ServiceNotFound")
            .quota("servicediscovery.services", "ResourceLimitExceeded")
            .delete((c, it) -> c.deleteService(r -> r.id(it.name())));
    private Instance dnsNamespace;

    CloudMapContract() {
        super("servicediscovery", ServiceDiscoveryClient.class);
        for (var each : List.of(namespace, registry)) {
            each.tags(
                    (c, it, tags) -> c.tagResource(r -> r.resourceARN(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) ->
                            c.untagResource(r -> r.resourceARN(it.arn()).tagKeys(keys)),
                    (c, it) ->
                            c.listTagsForResource(r -> r.resourceARN(it.arn())).tags());
        }
        configure(".*Resource", each -> each.notFound("ResourceNotFoundException"));
        read(c -> c.getOperation(r -> r.operationId(createHttp("a"))))
                .on("arn:aws:servicediscovery:us-east-1:123456789012:namespace/ns-*");
        read(c -> {
                    createHttp("a");
                    createHttp("b");
                    c.listOperations(_ -> {});
                })
                .otherFilter(
                        "Filters",
                        List.of(OperationFilter.builder()
                                .name("STATUS")
                                .values("FAIL")
                                .build()));
        namespaces();
        services();
        instances();
    }

    private void namespaces() {
        List<Tag> tags = tags(Tag::builder);
        write(c -> c.createHttpNamespace(r -> r.name("new").tags(tags))).creates(namespace, "*");
        write(c -> c.createPublicDnsNamespace(r -> r.name("new.test").tags(tags)))
                .creates(namespace, "*")
                .needs("route53:CreateHostedZone", () -> "*");
        write(c -> c.createPrivateDnsNamespace(
                        r -> r.name("new.test").vpc(vpc()).tags(tags)))
                .creates(namespace, "*")
                .needs("route53:CreateHostedZone", () -> "*");
        write(c -> c.updateHttpNamespace(r -> r.id(namespace.name()).namespace(n -> n.description("changed"))));
        write(c -> {
                    var created = client().createPublicDnsNamespace(r -> r.name("a.test"));
                    dnsNamespace = namespaceOf(created.operationId());
                    c.updatePublicDnsNamespace(r -> r.id(dnsNamespace.name()).namespace(n -> n.description("changed")));
                })
                .on(() -> dnsNamespace.arn());
        write(c -> {
                    var created = client().createPrivateDnsNamespace(
                                    r -> r.name("a.test").vpc(vpc()));
                    dnsNamespace = namespaceOf(created.operationId());
                    c.updatePrivateDnsNamespace(
                            r -> r.id(dnsNamespace.name()).namespace(n -> n.description("changed")));
                })
                .on(() -> dnsNamespace.arn());
        read(c -> c.getNamespace(r -> r.id(namespace.name())));
        read(c -> c.listNamespaces(_ -> {}))
                .lists(namespace)
                .otherFilter(
                        "Filters",
                        List.of(NamespaceFilter.builder()
                                .name("TYPE")
                                .values("HTTP")
                                .build()));
    }

    private void services() {
        write(c -> c.createService(
                        r -> r.name("new").namespaceId(namespace.name()).tags(tags(Tag::builder))))
                .creates(registry, "*")
                .on(namespace::arn);
        write(c -> c.updateService(r -> r.id(registry.name()).service(s -> s.description("changed"))));
        read(c -> c.getService(r -> r.id(registry.name())));
        read(c -> c.listServices(_ -> {}))
                .lists(registry)
                .otherFilter(
                        "Filters",
                        List.of(ServiceFilter.builder()
                                .name("NAMESPACE_ID")
                                .values("ns-other")
                                .build()));
        write(c -> c.updateServiceAttributes(r -> r.serviceId(registry.name()).attributes(ATTRIBUTES)));
        write(c -> c.deleteServiceAttributes(r -> r.serviceId(populated()).attributes("stage")));
        read(c -> c.getServiceAttributes(r -> r.serviceId(populated())));
    }

    private void instances() {
        write(c -> c.registerInstance(
                r -> r.serviceId(registry.name()).instanceId("new").attributes(ATTRIBUTES)));
        write(c -> c.deregisterInstance(r -> r.serviceId(populated()).instanceId("a")));
        write(c -> c.updateInstanceCustomHealthStatus(
                r -> r.serviceId(populated()).instanceId("a").status("UNHEALTHY")));
        read(c -> c.getInstance(r -> r.serviceId(populated()).instanceId("a")));
        read(c -> c.listInstances(r -> r.serviceId(populated())));
        read(c -> c.getInstancesHealthStatus(r -> r.serviceId(populated())));
        read(c -> {
                    register("a");
                    c.discoverInstances(r -> r.namespaceName(namespace.arn()).serviceName("web0"));
                })
                .on(namespace::arn, registry::arn);
        read(c -> {
                    register("a");
                    c.discoverInstancesRevision(
                            r -> r.namespaceName(namespace.arn()).serviceName("web0"));
                })
                .on(namespace::arn, registry::arn);
    }

    /** The id of a service with attributes and two instances. */
    private String populated() {
        client().updateServiceAttributes(r -> r.serviceId(registry.name()).attributes(ATTRIBUTES));
        register("a");
        register("b");
        return registry.name();
    }

    private void register(String id) {
        client().registerInstance(
                        r -> r.serviceId(registry.name()).instanceId(id).attributes(ATTRIBUTES));
    }

    private String vpc() {
        return client(Ec2Client.class)
                .createVpc(r -> r.cidrBlock("10.1.0.0/16"))
                .vpc()
                .vpcId();
    }

    private String createHttp(String name) {
        return client().createHttpNamespace(r -> r.name(name)).operationId();
    }

    private Instance namespaceOf(String operation) {
        String id = client().getOperation(r -> r.operationId(operation))
                .operation()
                .targetsAsStrings()
                .get("NAMESPACE");
        return new Instance(id, arn("namespace/" + id));
    }

    private Instance createService(int n) {
        var created = client().createService(
                        r -> r.name("web" + n).namespaceId(namespace.name()).healthCheckCustomConfig(_ -> {}))
                .service();
        return new Instance(created.id(), created.arn());
    }
}
