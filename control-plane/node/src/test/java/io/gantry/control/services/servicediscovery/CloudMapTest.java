package io.gantry.control.services.servicediscovery;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.route53.core.Route53State;
import io.gantry.control.services.servicediscovery.core.NamespaceRecords;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.servicediscovery.ServiceDiscoveryClient;
import software.amazon.awssdk.services.servicediscovery.model.DiscoverInstancesRequest;
import software.amazon.awssdk.services.servicediscovery.model.DnsRecord;
import software.amazon.awssdk.services.servicediscovery.model.HttpInstanceSummary;
import software.amazon.awssdk.services.servicediscovery.model.Namespace;
import software.amazon.awssdk.services.servicediscovery.model.NamespaceSummary;
import software.amazon.awssdk.services.servicediscovery.model.Operation;
import software.amazon.awssdk.services.servicediscovery.model.ServiceSummary;

@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
class CloudMapTest {
    private static final String IPV4 = "AWS_INSTANCE_IPV4";

    private final TestNode node = new TestNode();
    private final ServiceDiscoveryClient map = node.client(ServiceDiscoveryClient.builder());
    private final String vpc = vpc();
    private final String namespace = privateNamespace("corp.internal", vpc);

    private String vpc() {
        return node.client(Ec2Client.builder())
                .createVpc(r -> r.cidrBlock("10.0.0.0/16"))
                .vpc()
                .vpcId();
    }

    private String created(String operationId) {
        Operation operation = map.getOperation(r -> r.operationId(operationId)).operation();
        assertThat(operation.statusAsString()).isEqualTo("SUCCESS");
        return operation.targetsAsStrings().get("NAMESPACE");
    }

    private String privateNamespace(String name, String vpcId) {
        return created(
                map.createPrivateDnsNamespace(r -> r.name(name).vpc(vpcId)).operationId());
    }

    private Namespace namespace(String id) {
        return map.getNamespace(r -> r.id(id)).namespace();
    }

    private static DnsRecord record(String type, long ttl) {
        return DnsRecord.builder().type(type).ttl(ttl).build();
    }

    private String service(String name, String policy, String... types) {
        List<DnsRecord> records = Stream.of(types).map(type -> record(type, 10)).toList();
        return map.createService(r -> r.name(name)
                        .namespaceId(namespace)
                        .dnsConfig(d -> d.routingPolicy(policy).dnsRecords(records))
                        .healthCheckCustomConfig(_ -> {}))
                .service()
                .id();
    }

    private void register(String service, String id, Map<String, String> attributes) {
        map.registerInstance(r -> r.serviceId(service).instanceId(id).attributes(attributes));
    }

    private void setHealth(String service, String id, String status) {
        map.updateInstanceCustomHealthStatus(
                r -> r.serviceId(service).instanceId(id).status(status));
    }

    private List<String> discover(Consumer<DiscoverInstancesRequest.Builder> change) {
        return map
                .discoverInstances(
                        r -> change.accept(r.namespaceName("corp.internal").serviceName("web")))
                .instances()
                .stream()
                .map(HttpInstanceSummary::instanceId)
                .sorted()
                .toList();
    }

    private List<String> zone() {
        var state = node.log.state();
        var zone = Route53State.ZONES.find(
                state, namespace(namespace).properties().dnsProperties().hostedZoneId());
        return new NamespaceRecords()
                .records(state, zone).values().stream()
                        .map(set -> "%s %d %s %s %s"
                                .formatted(set.name(), set.ttl(), set.type(), set.values(), set.routing()))
                        .toList();
    }

    @Test
    void aNamespaceIsUpdatedAndDeletedWithItsZone() {
        assertThat(namespace(namespace).arn())
                .matches("arn:aws:servicediscovery:us-east-1:\\d{12}:namespace/ns-[a-z0-9]{16}");
        assertThat(namespace(namespace).properties().dnsProperties().soa().ttl())
                .isEqualTo(15);
        map.updatePrivateDnsNamespace(r -> r.id(namespace).namespace(n -> n.description("ours")));
        map.updatePrivateDnsNamespace(r ->
                r.id(namespace).namespace(n -> n.properties(p -> p.dnsProperties(d -> d.soa(s -> s.ttl(5L))))));
        assertThat(namespace(namespace).description()).isEqualTo("ours");
        assertThat(namespace(namespace).properties().dnsProperties().soa().ttl())
                .isEqualTo(5);
        assertRejected(
                "InvalidInput",
                "not of type HTTP",
                () -> map.updateHttpNamespace(r -> r.id(namespace).namespace(n -> n.description("x"))));

        String web = service("web", null, "A");
        register(web, "a", Map.of(IPV4, "10.0.0.1"));
        assertRejected("ResourceInUse", "services", () -> map.deleteNamespace(r -> r.id(namespace)));
        assertRejected("ResourceInUse", "registered instances", () -> map.deleteService(r -> r.id(web)));
        map.deregisterInstance(r -> r.serviceId(web).instanceId("a"));
        assertRejected(
                "InstanceNotFound",
                "",
                () -> map.deregisterInstance(r -> r.serviceId(web).instanceId("a")));
        map.deleteService(r -> r.id(web));
        map.deleteNamespace(r -> r.id(namespace));
        assertRejected("ServiceNotFound", web, () -> map.getService(r -> r.id(web)));
        assertRejected("NamespaceNotFound", namespace, () -> namespace(namespace));
        assertThat(Route53State.ZONES.list(node.log.state(), "")).isEmpty();
    }

    @Test
    void namespacesShareANameOnlyAcrossVpcsAndTypes() {
        assertRejected("NamespaceAlreadyExists", "corp.internal", () -> privateNamespace("corp.internal", vpc));
        assertRejected("NamespaceAlreadyExists", "", () -> privateNamespace("CORP.internal.", vpc));
        assertRejected("InvalidInput", "vpc-1", () -> privateNamespace("a.internal", "vpc-1"));
        assertRejected("InvalidInput", "domain name", () -> privateNamespace("a..b", vpc));
        String twin = privateNamespace("corp.internal", vpc());
        assertThat(namespace(twin).properties().httpProperties().httpName()).startsWith("corp.internal-");
        String open = created(
                map.createPublicDnsNamespace(r -> r.name("example.test")).operationId());
        String http = created(map.createHttpNamespace(r -> r.name("mesh")).operationId());

        assertThat(map.listNamespacesPaginator(r -> r.maxResults(1)).stream()
                        .flatMap(page -> page.namespaces().stream())
                        .map(NamespaceSummary::id))
                .containsExactlyInAnyOrder(namespace, twin, open, http);
        assertThat(map.listNamespaces(r -> r.filters(f -> f.name("TYPE").values("DNS_PUBLIC")))
                        .namespaces())
                .extracting(NamespaceSummary::id)
                .containsExactly(open);
        assertThat(map.listNamespaces(r -> r.filters(
                                f -> f.name("NAME").condition("BEGINS_WITH").values("me")))
                        .namespaces())
                .extracting(NamespaceSummary::id)
                .containsExactly(http);
    }

    @Test
    void instancesBecomeRecords() {
        register(service("Web", null, "A", "AAAA"), "a", Map.of(IPV4, "10.0.0.1", "AWS_INSTANCE_IPV6", "2001:db8::1"));
        register(service("_db._tcp", null, "SRV"), "b", Map.of(IPV4, "10.0.0.2", "AWS_INSTANCE_PORT", "5432"));
        register(service("mail", "WEIGHTED", "CNAME"), "c", Map.of("AWS_INSTANCE_CNAME", "mail.example.test"));
        register(service(".", "WEIGHTED", "A"), "d", Map.of("AWS_ALIAS_DNS_NAME", "127.77.0.1"));
        assertThat(zone())
                .containsExactlyInAnyOrder(
                        "web.corp.internal. 10 A [10.0.0.1] MULTIVALUE",
                        "web.corp.internal. 10 AAAA [2001:db8::1] MULTIVALUE",
                        "_db._tcp.corp.internal. 10 SRV [1 1 5432 b._db._tcp.corp.internal.] MULTIVALUE",
                        "b._db._tcp.corp.internal. 10 A [10.0.0.2] SIMPLE",
                        "mail.corp.internal. 10 CNAME [mail.example.test.] WEIGHTED",
                        "corp.internal. 10 A [127.77.0.1] WEIGHTED");
    }

    @Test
    void discoveryFiltersByAttributesAndHealth() {
        String web = service("web", null, "A");
        register(web, "a", Map.of(IPV4, "10.0.0.1", "stage", "prod", "zone", "x"));
        register(web, "b", Map.of(IPV4, "10.0.0.2", "stage", "prod"));
        long revision = map.discoverInstancesRevision(
                        r -> r.namespaceName("corp.internal").serviceName("WEB"))
                .instancesRevision();
        register(web, "c", Map.of(IPV4, "10.0.0.3", "stage", "test", "AWS_INIT_HEALTH_STATUS", "UNHEALTHY"));
        assertThat(map.discoverInstances(r -> r.namespaceName("corp.internal").serviceName("web"))
                        .instancesRevision())
                .isGreaterThan(revision);

        assertThat(discover(_ -> {})).containsExactly("a", "b");
        assertThat(discover(r -> r.maxResults(1))).hasSize(1);
        assertThat(discover(r -> r.healthStatus("ALL"))).containsExactly("a", "b", "c");
        assertThat(discover(r -> r.healthStatus("UNHEALTHY"))).containsExactly("c");
        assertThat(discover(r -> r.queryParameters(Map.of("stage", "test")))).isEmpty();
        assertThat(discover(r -> r.queryParameters(Map.of("stage", "test")).healthStatus("HEALTHY_OR_ELSE_ALL")))
                .containsExactly("c");
        assertThat(discover(r -> r.optionalParameters(Map.of("zone", "x")))).containsExactly("a");
        assertThat(discover(r -> r.optionalParameters(Map.of("zone", "y")))).containsExactly("a", "b");
        assertRejected("ServiceNotFound", "other", () -> discover(r -> r.serviceName("other")));
        assertRejected("NamespaceNotFound", "other", () -> discover(r -> r.namespaceName("other")));

        setHealth(web, "a", "UNHEALTHY");
        assertThat(map.getInstancesHealthStatus(r -> r.serviceId(web)).statusAsStrings())
                .isEqualTo(Map.of("a", "UNHEALTHY", "b", "HEALTHY", "c", "UNHEALTHY"));
        assertThat(zone()).containsExactly("web.corp.internal. 10 A [10.0.0.2] MULTIVALUE");
        setHealth(web, "b", "UNHEALTHY");
        assertThat(zone()).hasSize(3);
    }

    @Test
    void aServiceWithoutAHealthCheckIgnoresHealth() {
        String web = map.createService(r -> r.name("web").namespaceId(namespace))
                .service()
                .id();
        register(web, "a", Map.of("url", "https://example.test"));
        assertThat(discover(r -> r.healthStatus("UNHEALTHY"))).containsExactly("a");
        assertRejected("CustomHealthNotFound", web, () -> setHealth(web, "a", "HEALTHY"));
        assertThat(zone()).isEmpty();
    }

    @Test
    void invalidServicesAndInstancesAreRejected() {
        String web = service("web", null, "A");
        String srv = service("srv", null, "SRV");
        assertRejected("ServiceAlreadyExists", "web", () -> service("WEB", null, "A"));
        assertRejected("InvalidInput", "DnsRecords", () -> service("x", null, "A", "A"));
        assertRejected("InvalidInput", "WEIGHTED", () -> service("x", null, "CNAME"));
        assertRejected("InvalidInput", "pattern", () -> service("a b", null, "A"));
        assertRejected(
                "InvalidInput",
                "health checks",
                () -> map.createService(
                        r -> r.name("x").namespaceId(namespace).healthCheckConfig(h -> h.type("HTTP"))));
        assertRejected("InvalidInput", "is required", () -> register(web, "a", Map.of("k", "v")));
        for (String address : List.of("10.0.0", "10.0.0.256", "10.0.0.01", "10.0.0.1.", "10.0.0.1\n", "example.test")) {
            assertRejected("InvalidInput", "", () -> register(web, "a", Map.of(IPV4, address)));
        }
        assertRejected(
                "InvalidInput",
                "AWS_INSTANCE_PORT",
                () -> register(srv, "a", Map.of(IPV4, "10.0.0.1", "AWS_INSTANCE_PORT", "65536")));
        for (String id : List.of("a/b", "a...b", "x".repeat(64))) {
            assertRejected(
                    "InvalidInput",
                    "domain name",
                    () -> register(srv, id, Map.of(IPV4, "10.0.0.1", "AWS_INSTANCE_PORT", "80")));
        }
        assertRejected(
                "InvalidInput",
                "only their TTL",
                () -> map.updateService(r -> r.id(web).service(s -> s.dnsConfig(d -> d.dnsRecords(record("SRV", 1))))));
        assertThat(map.listInstances(r -> r.serviceId(web)).instances()).isEmpty();
    }

    @Test
    void changesSurviveASnapshot() throws IOException {
        String web = service("web", null, "A");
        String arn = map.getService(r -> r.id(web)).service().arn();
        register(arn, "a", Map.of(IPV4, "10.0.0.1"));
        map.updateService(r ->
                r.id(web).service(s -> s.description("site").dnsConfig(d -> d.dnsRecords(record("A", 3)))));
        map.updateServiceAttributes(r -> r.serviceId(web).attributes(Map.of("a", "1", "b", "2")));
        map.deleteServiceAttributes(r -> r.serviceId(web).attributes("a"));
        map.tagResource(r -> r.resourceARN(arn)
                .tags(t -> t.key("a").value("1"), t -> t.key("b").value("2")));
        map.untagResource(r -> r.resourceARN(arn).tagKeys("b"));
        assertThat(zone()).containsExactly("web.corp.internal. 3 A [10.0.0.1] MULTIVALUE");

        ServiceDiscoveryClient restored = node.restored().client(ServiceDiscoveryClient.builder());
        assertThat(restored.listServices(
                                r -> r.filters(f -> f.name("NAMESPACE_ID").values(namespace)))
                        .services())
                .singleElement()
                .extracting(ServiceSummary::description, ServiceSummary::instanceCount)
                .containsExactly("site", 1);
        assertThat(restored.getInstance(r -> r.serviceId(web).instanceId("a"))
                        .instance()
                        .attributes())
                .isEqualTo(Map.of(IPV4, "10.0.0.1"));
        assertThat(restored.getServiceAttributes(r -> r.serviceId(web))
                        .serviceAttributes()
                        .attributes())
                .isEqualTo(Map.of("b", "2"));
        assertThat(restored.listTagsForResource(r -> r.resourceARN(arn)).tags())
                .extracting(tag -> tag.key() + '=' + tag.value())
                .containsExactly("a=1");
    }

    @Test
    void operationsAreListedUntilTheyExpire() {
        String web = service("web", null, "A");
        register(web, "a", Map.of(IPV4, "10.0.0.1"));
        assertThat(map.listOperations(_ -> {}).operations()).hasSize(2);
        assertThat(map.listOperations(r -> r.filters(f -> f.name("SERVICE_ID").values(web)))
                        .operations())
                .hasSize(1);
        assertThat(map.listOperations(r -> r.filters(
                                f -> f.name("UPDATE_DATE").condition("BETWEEN").values("0", "99999999999")))
                        .operations())
                .hasSize(2);
        node.time.advance(Duration.ofMinutes(61));
        node.submit(new Command.Tick());
        assertThat(map.listOperations(_ -> {}).operations()).isEmpty();
    }

    @Test
    void aNamespaceThatAHostedZoneWouldHideIsRejected() {
        node.client(Route53Client.builder())
                .createHostedZone(r -> r.name("shop.internal")
                        .callerReference("1")
                        .vpc(v -> v.vpcId(vpc).vpcRegion(TestNode.REGION)));
        assertThatThrownBy(() -> privateNamespace("Shop.internal", vpc))
                .hasMessageContaining("already associated with the hosted zone");
        assertThat(privateNamespace("shop.internal", vpc())).startsWith("ns-");
    }

    @Test
    void aDnsNamespaceNeedsThePermissionToCreateAHostedZone() {
        IamClient iam = node.client(IamClient.builder());
        iam.createUser(r -> r.userName("dev"));
        String policy = "{'Version':'2012-10-17','Statement':[{'Effect':'Allow','Action':'%s','Resource':'*'}]}"
                .replace('\'', '"');
        Consumer<String> allow = action -> iam.putUserPolicy(
                r -> r.userName("dev").policyName(action.substring(0, 5)).policyDocument(policy.formatted(action)));
        allow.accept("servicediscovery:*");
        var key = iam.createAccessKey(r -> r.userName("dev")).accessKey();
        ServiceDiscoveryClient dev = node.client(
                ServiceDiscoveryClient.builder(),
                TestNode.REGION,
                AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey()));

        assertThat(created(dev.createHttpNamespace(r -> r.name("plain")).operationId()))
                .startsWith("ns-");
        assertThatThrownBy(() -> dev.createPublicDnsNamespace(r -> r.name("example.com")))
                .hasMessageContaining("route53:CreateHostedZone");
        assertThatThrownBy(() ->
                        dev.createPrivateDnsNamespace(r -> r.name("example.com").vpc(vpc)))
                .hasMessageContaining("route53:CreateHostedZone");
        allow.accept("route53:CreateHostedZone");
        assertThat(created(
                        dev.createPrivateDnsNamespace(r -> r.name("example.com").vpc(vpc))
                                .operationId()))
                .startsWith("ns-");
    }

    @Test
    void aPolicyOnAServicesArnAlsoAppliesWhenTheServiceIsMissing() {
        IamClient iam = node.client(IamClient.builder());
        iam.createUser(r -> r.userName("dev"));
        String policy = """
        {"Statement": {"Effect": "Allow", "Action": "*", "Resource": "*", "Condition":
          {"StringLike": {"servicediscovery:ServiceArn": "*:service/srv-own"}}}}
        """;
        iam.putUserPolicy(r -> r.userName("dev").policyName("own").policyDocument(policy));
        var key = iam.createAccessKey(r -> r.userName("dev")).accessKey();
        ServiceDiscoveryClient dev = node.client(
                ServiceDiscoveryClient.builder(),
                TestNode.REGION,
                AwsBasicCredentials.create(key.accessKeyId(), key.secretAccessKey()));

        assertThatThrownBy(() -> dev.getService(r -> r.id("srv-own"))).hasMessageContaining("was not found");
        assertThatThrownBy(() -> dev.getService(r -> r.id("srv-other"))).hasMessageContaining("not authorized");
    }
}
