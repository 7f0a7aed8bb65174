package io.gantry.control.services.cloudformation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.SecretMask;
import io.gantry.control.aws.audit.AuditLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.MessageAttributeValue;
import software.amazon.awssdk.services.sns.model.PublishRequest;

/** Secrets reach neither the audit files nor the events of stacks. */
final class SecretMaskingTest {
    private static final String TEMPLATE = """
            Parameters:
              Hidden: {Type: String, NoEcho: true}
            Resources:
              Thing:
                Type: %s
                Properties: %s
            """;

    @TempDir
    private Path directory;

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);

    private String audited(Runnable calls) throws IOException {
        try (var audit = new AuditLog(
                directory, Duration.ofDays(1), _ -> node.log.state().realm(), node.time, node.catalog)) {
            node.observer = audit::answered;
            calls.run();
            node.observer = _ -> {};
        }
        var text = new StringBuilder();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                text.append(Files.readString(file));
            }
        }
        return text.toString();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"!Ref Hidden", "!Select [1, !Split ['|', !Ref Hidden]]", "'x{{resolve:secretsmanager:db}}'"})
    void aRejectedValueIsMasked(String value) throws IOException {
        node.client(SecretsManagerClient.builder())
                .createSecret(r -> r.name("db").secretString("swordfish!"));
        String template = TEMPLATE.formatted("AWS::EC2::VPC", "{CidrBlock: " + value + "}");

        String audit = audited(() -> stacks.deploy("s", template, "Hidden=a|hunter2!"));

        assertThat(audit).contains("CreateVpc", "errorMessage", "****").doesNotContain("hunter2", "swordfish");
        assertThat(stacks.events("s").toString()).contains("****").doesNotContain("hunter2", "swordfish");
    }

    @Test
    void acceptedAndFormerValuesAreMasked() throws IOException {
        String template =
                TEMPLATE.formatted("AWS::SNS::Topic", "{TopicName: visible, Tags: [{Key: !Ref Hidden, Value: v}]}");
        String audit = audited(() -> {
            stacks.deploy("s", template, "Hidden=hunter2").succeeded();
            stacks.deploy("s", template, "Hidden=swordfish").succeeded();
        });

        assertThat(audit).contains("visible", "UntagResource").doesNotContain("hunter2", "swordfish");
    }

    @Test
    void anErrorDoesNotRepeatARedactedMember() throws IOException {
        var events = node.client(EventBridgeClient.builder());
        var target = Target.builder().id("t").arn("arn:aws:sns:us-east-1:123456789012:t");
        String audit = audited(() -> {
            for (String input : List.of("{\"a\": hunter2}", "hunter2".repeat(2_000))) {
                assertThatThrownBy(() -> events.putTargets(
                                r -> r.rule("r").targets(target.input(input).build())))
                        .hasMessageContaining("hunter2");
            }
        });

        assertThat(audit).contains("Invalid JSON", "failed to satisfy").doesNotContain("hunter2");
    }

    @Test
    void partsShortValuesAndOtherCasesAreMasked() {
        var mask = SecretMask.of(List.of("Correct-Horse", "pin", "a", ""));
        assertThat(mask.apply("a pin, 'correct' and Correct-Horse.")).isEqualTo("a ****, '****' and ****.");
        assertThat(SecretMask.of(List.of("x".repeat(2 << 20))).apply("anything"))
                .isEqualTo("****");
    }

    @Test
    void whatIsStoredEncryptedIsNotAudited() throws IOException {
        var sns = node.client(SnsClient.builder());
        var events = node.client(EventBridgeClient.builder());
        String topic = sns.createTopic(r -> r.name("t")).topicArn();
        var attribute = MessageAttributeValue.builder()
                .dataType("String")
                .stringValue("hunter2")
                .build();
        var message = PublishRequest.builder()
                .topicArn(topic)
                .subject("hunter2")
                .message("m")
                .messageAttributes(Map.of("card", attribute))
                .build();
        var target = Target.builder()
                .id("t")
                .arn(topic)
                .httpParameters(h -> h.pathParameterValues("hunter2"))
                .build();
        String audit = audited(() -> {
            sns.publish(message);
            assertThatThrownBy(() -> events.putTargets(r -> r.rule("r").targets(target)))
                    .hasMessageContaining("Status Code: 400");
        });
        assertThat(audit).contains("Subject", "card", "PathParameterValues").doesNotContain("hunter2");
    }
}
