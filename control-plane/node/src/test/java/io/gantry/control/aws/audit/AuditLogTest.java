package io.gantry.control.aws.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Clock;
import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.Authentication;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.InstallationIdentity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.SubmitTaskStateChangeRequest;
import software.amazon.awssdk.services.secretsmanager.model.CreateSecretRequest;
import software.amazon.awssdk.services.ssm.model.PutParameterRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class AuditLogTest {
    private static final InstallationIdentity REALM =
            new InstallationIdentity("us-east-1", "123456789012", new InstallationIdentity.AccessKey("AKIA", "secret"));
    private static final Identity ROOT = new Identity("AKIA", "us-east-1", "ecs");

    @TempDir
    private Path directory;

    private final TestNode node = new TestNode();
    private final VirtualTime time = new VirtualTime();

    private AuditLog open(Clock clock) {
        return new AuditLog(directory, Duration.ofDays(3), _ -> REALM, clock, node.catalog);
    }

    private static Dispatcher.Answered call(String operation, SdkPojo input, Dispatcher.@Nullable Problem failure) {
        var request = new HttpRequest(
                "POST", "/", null, name -> name.equals("user-agent") ? "aws-cli/1.45" : null, new byte[0], "10.0.0.9");
        return new Dispatcher.Answered("id-1", "ecs", operation, request, ROOT, input, null, failure);
    }

    private static RunTaskRequest run(String secret) {
        return RunTaskRequest.builder()
                .cluster("demo")
                .taskDefinition("web")
                .overrides(overrides -> overrides.containerOverrides(
                        List.of(software.amazon.awssdk.services.ecs.model.ContainerOverride.builder()
                                .name("main")
                                .environment(KeyValuePair.builder()
                                        .name("PASSWORD")
                                        .value(secret)
                                        .build())
                                .build())))
                .build();
    }

    private List<String> read(String since) throws IOException {
        var out = new ByteArrayOutputStream();
        JsonNode request = JsonMapper.shared().createObjectNode().put("since", since);
        new AuditDownload(new AuditFiles(directory, Duration.ofDays(3)), new StoredRecords(node.context), time)
                .open(request)
                .writeTo(out);
        return out.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void s3RecordsHaveNoCustomerKeyAndDoNotAttributeAnonymousCallsToRoot() throws IOException {
        var request = new HttpRequest("PUT", "/data/k", null, _ -> null, new byte[0]);
        var copy = software.amazon.awssdk.services.s3.model.CopyObjectRequest.builder()
                .sseCustomerKey("s3cret")
                .copySourceSSECustomerKey("s3cret")
                .ssekmsEncryptionContext("s3cret")
                .build();
        try (AuditLog log = open(time)) {
            for (var failure : Arrays.asList(null, new Dispatcher.Problem("AccessDenied", "no"))) {
                log.answered(new Dispatcher.Answered(
                        "id", "s3", "CopyObject", request, Identity.ANONYMOUS, copy, null, failure));
            }
        }
        assertThat(read("1h"))
                .singleElement()
                .asString()
                .contains("\"userIdentity\":{\"type\":\"AWSAccount\",\"accountId\":\"anonymous\"}", "customer-key")
                .doesNotContain("s3cret", "AccessDenied");
    }

    @Test
    void aDownloadCanBeLimitedToTheLastRecords() throws IOException {
        try (AuditLog log = open(time)) {
            Stream.of("RunTask", "StartTask", "StopTask").forEach(name -> log.answered(call(name, run("s"), null)));
        }
        var out = new ByteArrayOutputStream();
        new AuditDownload(new AuditFiles(directory, Duration.ofDays(3)), new StoredRecords(node.context), time)
                .open(JsonMapper.shared().createObjectNode().put("last", 2))
                .writeTo(out);
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .containsExactlyElementsOf(read("1h").subList(1, 3));
    }

    @Test
    void callsThatChangeSomethingAreThereWithoutSecrets() throws IOException {
        try (AuditLog log = open(time)) {
            log.answered(call("RunTask", run("s3cret"), null));
            log.answered(call("ListTasks", ListTasksRequest.builder().build(), null));
            log.answered(call("RunTask", run("s3cret"), new Dispatcher.Problem("ClientException", "no such family")));
            var report = SubmitTaskStateChangeRequest.builder().task("t").build();
            log.answered(call("SubmitTaskStateChange", report, null));
        }
        List<String> lines = read("1h");
        assertThat(lines).hasSize(2).noneMatch(line -> line.contains("s3cret"));
        JsonNode first = JsonMapper.shared().readTree(lines.getFirst());
        assertThat(first.path("eventName").asString()).isEqualTo("RunTask");
        assertThat(first.path("eventSource").asString()).isEqualTo("ecs.amazonaws.com");
        assertThat(first.path("sourceIPAddress").asString()).isEqualTo("10.0.0.9");
        assertThat(first.path("userAgent").asString()).isEqualTo("aws-cli/1.45");
        assertThat(first.path("requestID").asString()).isEqualTo("id-1");
        assertThat(first.path("userIdentity").path("arn").asString()).isEqualTo("arn:aws:iam::123456789012:root");
        assertThat(first.path("requestParameters").toString())
                .contains("\"taskDefinition\":\"web\"", "\"PASSWORD\"", "HIDDEN_DUE_TO");
        assertThat(first.has("errorCode")).isFalse();
        assertThat(JsonMapper.shared()
                        .readTree(lines.getLast())
                        .path("errorCode")
                        .asString())
                .isEqualTo("ClientException");
    }

    @Test
    void valuesOfSecretsAndParametersAreHidden() throws IOException {
        try (AuditLog log = open(time)) {
            log.answered(call(
                    "PutParameter",
                    PutParameterRequest.builder().name("shown").value("s3cret").build(),
                    null));
            log.answered(call(
                    "CreateSecret",
                    CreateSecretRequest.builder()
                            .name("shown")
                            .secretString("s3cret")
                            .secretBinary(SdkBytes.fromUtf8String("s3cret"))
                            .build(),
                    null));
        }
        assertThat(read("1h"))
                .hasSize(2)
                .allSatisfy(line -> assertThat(line).contains("shown").doesNotContain("s3cret", "czNjcmV0"));
    }

    @Test
    void operatorsAreThereToo() throws IOException {
        var request = new HttpRequest(
                "POST", "/gantry/drain", null, name -> null, "{\"worker\":\"w1\"}".getBytes(StandardCharsets.UTF_8));
        var reply = new HttpReply(200, "application/json", Map.of(), new byte[0]);
        Identity somebody = Authentication.none().authenticate(request);
        try (AuditLog log = open(time)) {
            log.answered("drain", request, somebody, reply);
            log.answered("why", request, somebody, reply);
            log.answered("drain", request, null, reply);
        }
        assertThat(read("1h")).hasSize(1).first().asString().contains("\"worker\":\"w1\"");
    }

    @Test
    void aTornLineSpoilsNoOtherAndOldFilesGo() throws IOException {
        for (int day = 0; day < 6; day++) {
            try (AuditLog log = open(time)) {
                log.answered(call("RunTask", run("x"), null));
            }
            try (var files = Files.list(directory)) {
                Path latest = files.sorted().toList().getLast();
                Files.writeString(latest, "{\"eventTime\":", StandardOpenOption.APPEND);
            }
            try (AuditLog log = open(time)) {
                log.answered(call("StopTask", run("x"), null));
            }
            time.advance(Duration.ofDays(1));
        }
        assertThat(read("30d")).hasSize(8);
        assertThat(read("36h")).hasSize(2);
    }
}
