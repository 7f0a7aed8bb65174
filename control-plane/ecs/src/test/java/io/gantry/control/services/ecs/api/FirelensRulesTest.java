package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.services.ecs.api.definition.Capabilities;
import io.gantry.control.services.ecs.api.definition.TaskDefinitionRules;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

final class FirelensRulesTest {
    private static final Map<String, String> S3 =
            Map.of("config-file-type", "s3", "config-file-value", "arn:aws:s3:::logs/extra.conf");

    private static ContainerDefinition router(String name, String type, Map<String, String> options) {
        return ContainerDefinition.builder()
                .name(name)
                .image("router")
                .firelensConfiguration(f -> f.type(type).options(options))
                .build();
    }

    private static ContainerDefinition app(Map<String, String> options) {
        return ContainerDefinition.builder()
                .name("app")
                .image("app")
                .logConfiguration(l -> l.logDriver("awsfirelens").options(options))
                .build();
    }

    private static TaskDefinition register(String launchType, ContainerDefinition... containers) {
        return TaskDefinitionRules.check(RegisterTaskDefinitionRequest.builder()
                        .family("f")
                        .cpu("256")
                        .memory("512")
                        .requiresCompatibilitiesWithStrings(launchType)
                        .containerDefinitions(containers)
                        .build())
                .definition();
    }

    private static void rejects(String type, Map<String, String> router, Map<String, String> app, String message) {
        assertThatThrownBy(() -> register("EC2", router("router", type, router), app(app)))
                .hasMessageContaining(message);
    }

    @Test
    void placementNeedsTheCapabilitiesOfAmazonsAgent() {
        TaskDefinition definition = register(
                "EC2",
                router("router", "fluentbit", S3),
                app(Map.of("Name", "syslog", "mode", "udp", "log-driver-buffer-limit", "2097152")));

        assertThat(Capabilities.forPlacement(definition))
                .containsExactlyInAnyOrder(
                        "com.amazonaws.ecs.capability.logging-driver.awsfirelens",
                        "ecs.capability.logging-driver.awsfirelens.log-driver-buffer-limit",
                        "ecs.capability.firelens.fluentbit",
                        "ecs.capability.firelens.options.config.s3");
        assertThat(definition.compatibilitiesAsStrings()).doesNotContain("FARGATE");
    }

    @Test
    void rejectsASecondRouterAndAnS3FileOnFargate() {
        assertThatThrownBy(() -> register(
                        "EC2", router("a", "fluentd", Map.of()), router("b", "fluentd", Map.of()), app(Map.of())))
                .hasMessageContaining("Only one container");
        assertThatThrownBy(() -> register("FARGATE", router("a", "fluentd", S3), app(Map.of())))
                .hasMessageContaining("config file from 's3'");
    }

    @Test
    void rejectsInvalidRouterOptions() {
        rejects("vector", Map.of(), Map.of(), "fluentbit");
        rejects("fluentbit", Map.of("config-file", "/a"), Map.of(), "disallows options: config-file");
        rejects("fluentbit", Map.of("enable-ecs-log-metadata", "yes"), Map.of(), "true or false");
        rejects("fluentbit", Map.of("config-file-type", "file"), Map.of(), "together");
        rejects(
                "fluentbit",
                Map.of("config-file-type", "s3", "config-file-value", "s3://a/b"),
                Map.of(),
                "must be an ARN");
        rejects(
                "fluentbit",
                Map.of("config-file-type", "file", "config-file-value", "/a\n[INPUT]"),
                Map.of(),
                "line breaks");
        rejects(
                "fluentd",
                Map.of("config-file-type", "file", "config-file-value", "/fluentd/etc/fluent.conf"),
                Map.of(),
                "FireLens generates");
    }

    @Test
    void rejectsLogOptionsThatWouldNotStayOneLine() {
        rejects(
                "fluentbit",
                Map.of(),
                Map.of("Name", "http", "Host", "a\n[INPUT]"),
                "container 'app': the option 'Host' must not contain line breaks");
        rejects("fluentbit", Map.of(), Map.of("Name", "http", "Host", "é".repeat(2_000)), "longer than 4000 bytes");
        rejects("fluentbit", Map.of(), Map.of("Name", "http", "[INPUT]", "a"), "not a valid log option name");
        rejects("fluentbit", Map.of(), Map.of("Name", "http", "@INCLUDE", "/a"), "not a valid log option name");
        rejects("fluentd", Map.of(), Map.of("@type", "http", "@include", "/a"), "not a valid log option name");
        rejects("fluentd", Map.of(), Map.of("@type", "http", "</match>", ""), "not a valid log option name");
    }

    @Test
    void rejectsOptionsWithoutAPluginAndAnInvalidBufferLimit() {
        rejects("fluentbit", Map.of(), Map.of("name", "http"), "Name must name the output plugin");
        rejects("fluentd", Map.of(), Map.of("Name", "http"), "@type must name the output plugin");
        rejects("fluentd", Map.of(), Map.of("log-driver-buffer-limit", "536870912"), "from 0 to 536870911");
    }
}
