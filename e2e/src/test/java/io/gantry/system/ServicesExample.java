package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.core.client.config.SdkAdvancedClientOption;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.ecr.EcrClient;
import software.amazon.awssdk.services.ecr.model.Repository;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.efs.EfsClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.servicediscovery.ServiceDiscoveryClient;
import software.amazon.awssdk.services.servicediscovery.model.HttpInstanceSummary;

/** Applies {@code examples/terraform/services}, checks what its outputs describe, and destroys it. */
final class ServicesExample {
    private static final String REGION = "sa-east-1";
    private static final Path EXAMPLES = Path.of("../examples/terraform").toAbsolutePath();

    private final SharedInstallation shared = SharedInstallation.get();
    private final EcsClient ecs = shared.client(EcsClient.builder(), 1, REGION);
    private final EcrClient ecr = shared.client(EcrClient.builder(), 1, REGION);
    private final EfsClient efs = shared.client(EfsClient.builder(), 1, REGION);
    private final ServiceDiscoveryClient cloudMap = shared.client(
            ServiceDiscoveryClient.builder()
                    .overrideConfiguration(
                            o -> o.putAdvancedOption(SdkAdvancedClientOption.DISABLE_HOST_PREFIX_INJECTION, true)),
            1,
            REGION);
    private final Path directory;
    private final Terraform terraform;

    ServicesExample(int provider, Path parent) throws Exception {
        shared.waive("efs-encryption");
        shared.run(REGION, parent, "cp", "-R", EXAMPLES.resolve("modules").toString(), ".");
        directory = Files.createDirectory(parent.resolve("services"));
        terraform = new Terraform(EXAMPLES.resolve("services").toString(), provider, REGION, directory);
        // The load balancer's address is not known yet, so the certificate has the whole pool.
        String pool = Files.readString(shared.gantry.home().resolve("conf/w1.yaml"))
                .replaceFirst("(?s).*\nbalancer-range: ([0-9.]+)0/24.*", "$1");
        String addresses =
                IntStream.range(1, 255).mapToObj(n -> "IP:" + pool + n).collect(Collectors.joining(","));
        shared.run(
                REGION,
                directory,
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=app.example.test",
                "-addext",
                "subjectAltName=DNS:app.example.test," + addresses,
                "-keyout",
                "key.pem",
                "-out",
                "cert.pem");
        int port = TestPorts.reserve(4);
        Files.writeString(
                directory.resolve("terraform.tfvars"),
                "certificate_pem = <<END\n%sEND\nprivate_key_pem = <<END\n%sEND\nports = { dns = %d, connect = %d, https = %d, http = %d }\n"
                        .formatted(
                                Files.readString(directory.resolve("cert.pem")),
                                Files.readString(directory.resolve("key.pem")),
                                port,
                                port + 1,
                                port + 2,
                                port + 3));
    }

    void run() throws Exception {
        terraform.apply();
        try (HttpClient client =
                HttpClient.newBuilder().sslContext(trustCertificate()).build()) {
            assertThat(body(client, terraform.output("service_connect_url") + "/cgi-bin/upstream"))
                    .startsWith("connect-back on ");
            cloudMapAnswersThroughATaskReplacement(client);
            visitsOutliveTheirTask(client);
            String https = terraform.output("https_url");
            HttpResponse<String> redirect = get(client, terraform.output("redirect_url") + "/a?b=c");
            assertThat(redirect.statusCode()).isEqualTo(301);
            assertThat(redirect.headers().firstValue("location")).hasValue(https + "/a?b=c");
            codeDeployReplacesTheTask(client, https);
        }
        assertThat(ecr.describeRepositories().repositories())
                .extracting(Repository::repositoryUri)
                .containsExactly(terraform.output("repository_url"));
        var fileSystem = efs.describeFileSystems().fileSystems().getFirst();
        Path data = shared.gantry
                .home()
                .resolve(Path.of("data/efs", fileSystem.ownerId(), REGION, fileSystem.fileSystemId()));
        assertThat(data.resolve("app/visits")).exists();
        terraform.destroy();
        assertThat(ecr.describeRepositories().repositories()).isEmpty();
        assertThat(efs.describeFileSystems().fileSystems()).isEmpty();
        Await.PROCESSES.until("the deletion of the file system's data", () -> Files.notExists(data));
        assertThat(cloudMap.listNamespaces(_ -> {}).namespaces()).isEmpty();
        assertThat(ecs.listClusters().clusterArns()).isEmpty();
        assertThat(shared.client(ElasticLoadBalancingV2Client.builder(), 1, REGION)
                        .describeLoadBalancers()
                        .loadBalancers())
                .isEmpty();
    }

    private void cloudMapAnswersThroughATaskReplacement(HttpClient client) throws Exception {
        String url = terraform.output("cloud_map_url") + "/cgi-bin/upstream";
        String namespace = terraform.output("namespace");
        String cluster = terraform.output("cluster");
        assertThat(discover(namespace, "front")).hasSize(1);
        List<String> before = discover(namespace, "back");
        assertThat(before).hasSize(2);

        var oldAnswers = new HashSet<String>();
        Await.PROCESSES.until(
                "an answer of each task", () -> oldAnswers.add(body(client, url)) && oldAnswers.size() == 2);

        ecs.stopTask(r -> r.cluster(cluster).task(before.getFirst()));
        var answers = new HashSet<>(oldAnswers);
        Await.PROCESSES.until("the replacement of a task", () -> {
            answers.add(body(client, url));
            return discover(namespace, "back").size() == 2
                    && ecs.describeTasks(r -> r.cluster(cluster).tasks(before.getFirst()))
                            .tasks()
                            .getFirst()
                            .lastStatus()
                            .equals("STOPPED");
        });
        assertThat(answers).allMatch(answer -> answer.startsWith("dns-back on "));
        assertThat(discover(namespace, "back")).contains(before.getLast()).doesNotContain(before.getFirst());
        Await.PROCESSES.until("an answer of the new task", () -> {
            String answer = body(client, url);
            assertThat(answer).startsWith("dns-back on ");
            return !oldAnswers.contains(answer);
        });
    }

    private void visitsOutliveTheirTask(HttpClient client) throws Exception {
        String url = terraform.output("cloud_map_url") + "/cgi-bin/visits";
        String cluster = terraform.output("cluster");
        String first = body(client, url);
        assertThat(first).hasLineCount(1);
        assertThat(body(client, url)).isEqualTo(first + "\n" + first);
        String task = discover(terraform.output("namespace"), "front").getFirst();
        ecs.stopTask(r -> r.cluster(cluster).task(task));
        String visits = Await.PROCESSES.value("a visit to the next task", () -> {
            try {
                String answer = body(client, url);
                return answer.endsWith(first) ? null : answer;
            } catch (CompletionException noTarget) {
                return null;
            }
        });
        assertThat(visits).startsWith(first + "\n" + first + "\n");
    }

    private void codeDeployReplacesTheTask(HttpClient client, String url) throws Exception {
        Await.PROCESSES.until("the first task", () -> body(client, url).startsWith("blue-green on "));
        String blue = body(client, url);
        var codeDeploy = shared.client(CodeDeployClient.builder(), 1, REGION);
        String id = codeDeploy
                .createDeployment(r -> r.applicationName("services")
                        .deploymentGroupName("blue-green")
                        .revision(v -> v.revisionType("AppSpecContent").appSpecContent(c -> c.content(appSpec()))))
                .deploymentId();
        Await.PROCESSES.until("the deployment", () -> {
            assertThat(body(client, url)).startsWith("blue-green on ");
            var deployment = codeDeploy.getDeployment(r -> r.deploymentId(id)).deploymentInfo();
            assertThat(deployment.errorInformation()).isNull();
            return deployment.statusAsString().equals("Succeeded");
        });
        assertThat(body(client, url)).startsWith("blue-green on ").isNotEqualTo(blue);
    }

    private String appSpec() {
        String arn = ecs.describeTaskDefinition(r -> r.taskDefinition("services-blue-green"))
                .taskDefinition()
                .taskDefinitionArn();
        return """
            version: 0.0
            Resources:
              - TargetService:
                  Type: AWS::ECS::Service
                  Properties:
                    TaskDefinition: "%s"
                    LoadBalancerInfo: {ContainerName: app, ContainerPort: 8080}
            """.formatted(arn);
    }

    private List<String> discover(String namespace, String service) {
        return cloudMap.discoverInstances(r -> r.namespaceName(namespace).serviceName(service)).instances().stream()
                .map(HttpInstanceSummary::instanceId)
                .toList();
    }

    private SSLContext trustCertificate() throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (var pem = Files.newInputStream(directory.resolve("cert.pem"))) {
            store.setCertificateEntry(
                    "listener", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private static String body(HttpClient client, String url) {
        return get(client, url).body().strip();
    }

    private static HttpResponse<String> get(HttpClient client, String url) {
        var request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofSeconds(30))
                .build();
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    }
}
