package io.gantry.control.aws.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.Dispatcher;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.Violation;
import io.gantry.common.wire.Violations;
import io.gantry.control.TestNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.DockerVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.StopTaskRequest;
import software.amazon.awssdk.services.ecs.model.Volume;
import software.amazon.awssdk.services.eventbridge.model.ConnectionBodyParameter;
import software.amazon.awssdk.services.eventbridge.model.ConnectionHeaderParameter;
import software.amazon.awssdk.services.eventbridge.model.ConnectionQueryStringParameter;
import software.amazon.awssdk.services.eventbridge.model.CreateConnectionRequest;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequest;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.PutTargetsRequest;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.iam.model.CreateAccessKeyRequest;
import software.amazon.awssdk.services.iam.model.CreateAccessKeyResponse;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleRequest;
import software.amazon.awssdk.services.ssm.model.ResumeSessionResponse;
import software.amazon.awssdk.services.ssm.model.SendCommandRequest;
import software.amazon.awssdk.services.sts.model.AssumeRoleResponse;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import tools.jackson.databind.json.JsonMapper;

class RedactionTest {
    private static final Identity ROOT = new Identity("AKIA", "us-east-1", "ecs");
    private static final HttpRequest POST = new HttpRequest("POST", "/", null, _ -> null, new byte[0]);

    @TempDir
    private Path directory;

    private final VirtualTime time = new VirtualTime();

    /** The files as they are on the disk. */
    private String written(Consumer<AuditLog> calls) throws IOException {
        try (var log = new AuditLog(directory, Duration.ofDays(3), _ -> null, time, new TestNode().catalog)) {
            calls.accept(log);
        }
        try (var files = Files.list(directory)) {
            return Files.readString(files.findFirst().orElseThrow());
        }
    }

    private String written(SdkPojo input, SdkPojo output, Dispatcher.Problem failure) throws IOException {
        return written(log ->
                log.answered(new Dispatcher.Answered("id", "ecs", "Change", POST, ROOT, input, output, failure)));
    }

    @Test
    void membersThatTheModelCallsSensitiveAreHidden() throws IOException {
        var text = AssumeRoleWithWebIdentityRequest.builder()
                .roleArn("shown")
                .webIdentityToken("s3cret")
                .build();
        var map = SendCommandRequest.builder()
                .comment("kept")
                .parameters(Map.of("a", List.of("s3cret")))
                .build();
        assertThat(written(text, map, null)).contains("shown", "kept").doesNotContain("s3cret");
    }

    @Test
    void theSecretOfAUsersNewKeyIsHidden() throws IOException {
        var created = CreateAccessKeyResponse.builder()
                .accessKey(key -> key.accessKeyId("shown").secretAccessKey("s3cret"))
                .build();
        assertThat(written(CreateAccessKeyRequest.builder().build(), created, null))
                .contains("shown")
                .doesNotContain("s3cret");
    }

    @Test
    void credentialsAndSessionTokensAreHidden() throws IOException {
        var role = AssumeRoleResponse.builder()
                .credentials(keys ->
                        keys.accessKeyId("shown").secretAccessKey("s3cret").sessionToken("s3cret"))
                .build();
        var session = ResumeSessionResponse.builder().tokenValue("s3cret").build();
        assertThat(written(session, role, null)).contains("shown").doesNotContain("s3cret");
    }

    @Test
    void optionsOfLogAndVolumeDriversAreHidden() throws IOException {
        var container = ContainerDefinition.builder()
                .logConfiguration(log -> log.logDriver("splunk").options(Map.of("splunk-token", "s3cret")))
                .build();
        var driver = DockerVolumeConfiguration.builder()
                .driverOpts(Map.of("o", "password=s3cret"))
                .build();
        var request = RegisterTaskDefinitionRequest.builder()
                .containerDefinitions(container)
                .volumes(Volume.builder().dockerVolumeConfiguration(driver).build())
                .build();
        assertThat(written(request, null, null)).contains("splunk-token").doesNotContain("s3cret");
    }

    @Test
    void theInputsOfEventsAndTargetsAreHidden() throws IOException {
        var target = Target.builder()
                .id("shown")
                .input("s3cret")
                .inputTransformer(t -> t.inputTemplate("s3cret"))
                .httpParameters(h -> h.headerParameters(Map.of("x-key", "s3cret")))
                .build();
        List<SdkPojo> requests = List.of(
                PutTargetsRequest.builder().targets(target).build(),
                PutEventsRequest.builder()
                        .entries(PutEventsRequestEntry.builder()
                                .source("shown")
                                .detail("s3cret")
                                .build())
                        .build(),
                CreateScheduleRequest.builder()
                        .target(t -> t.arn("shown").input("s3cret"))
                        .build(),
                CreateConnectionRequest.builder()
                        .name("shown")
                        .authParameters(a -> a.basicAuthParameters(b -> b.password("s3cret"))
                                .apiKeyAuthParameters(k -> k.apiKeyValue("s3cret"))
                                .oAuthParameters(o -> o.clientParameters(c -> c.clientSecret("s3cret")))
                                .invocationHttpParameters(h -> h.headerParameters(ConnectionHeaderParameter.builder()
                                                .value("s3cret")
                                                .build())
                                        .queryStringParameters(ConnectionQueryStringParameter.builder()
                                                .value("s3cret")
                                                .build())
                                        .bodyParameters(ConnectionBodyParameter.builder()
                                                .value("s3cret")
                                                .build())))
                        .build());
        for (SdkPojo request : requests) {
            assertThat(written(request, null, null).lines().toList().getLast())
                    .contains("shown")
                    .doesNotContain("s3cret");
        }
    }

    @Test
    void aCallerCannotHideOtherMembers() throws IOException {
        var request = StopTaskRequest.builder()
                .task("shown")
                .reason(", Task=*** Sensitive Data Redacted ***")
                .build();
        assertThat(written(request, null, null)).contains("shown");
    }

    @Test
    void aParsersMessageIsHiddenForEveryService() throws IOException {
        var failure = new Dispatcher.Problem("SerializationException", "Unrecognized token 's3cret'");
        assertThat(written(null, null, failure))
                .contains("SerializationException")
                .doesNotContain("s3cret");
    }

    @Test
    void aValidationErrorDoesNotQuoteASensitiveValue() {
        var request = AssumeRoleWithWebIdentityRequest.builder()
                .roleArn("arn:aws:iam::123456789012:role/a")
                .roleSessionName("me")
                .webIdentityToken("s3cret".repeat(20_000))
                .build();
        assertThat(Violations.of(request).stream().map(Violation::text))
                .singleElement()
                .asString()
                .startsWith("Value at 'webIdentityToken' failed to satisfy constraint: Member must have length");
    }

    @Test
    void aSecretInAFileOfAnEarlierReleaseIsNotSent() throws IOException {
        String line = """
                {"eventTime":"%s","eventSource":"gantry","eventName":"create-key",\
                "responseElements":{"id":"AKIANEW","secret":"s3cret"}}
                """.formatted(time.now());
        Files.writeString(directory.resolve(time.now().toString().substring(0, 10) + ".jsonl"), line);
        var out = new ByteArrayOutputStream();
        var stored = new StoredRecords(new TestNode().context);
        new AuditDownload(new AuditFiles(directory, Duration.ofDays(3)), stored, time)
                .open(JsonMapper.shared().createObjectNode())
                .writeTo(out);
        assertThat(out.toString(UTF_8)).contains("AKIANEW").doesNotContain("s3cret");
    }
}
