package io.gantry.control.services.codedeploy.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.codedeploy.model.InvalidRevisionException;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;

final class AppSpecTest {
    private static final String YAML = """
            version: 0.0
            Resources:
              - TargetService:
                  Type: AWS::ECS::Service
                  Properties:
                    TaskDefinition: "web:2"
            """;
    private static final String JSON =
            "{\n\t\"Resources\":\t[{\"web\": {\n\t\t\"Type\": \"AWS::ECS::Service\",\n\t\t\"Properties\": {\"TaskDefinition\": \"web:2\", \"PlatformVersion\": null}}}]\n}\n";

    private static AppSpec read(String content) {
        return AppSpec.of(RevisionLocation.builder()
                .appSpecContent(a -> a.content(content))
                .build());
    }

    private static void assertRejected(String content, String cause) {
        assertThatThrownBy(() -> read(content))
                .isInstanceOf(InvalidRevisionException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void untidyFilesMeanTheSame() {
        for (String content : List.of(
                YAML + "Hooks:\n#  - BeforeInstall: f\n",
                YAML + "        PlatformVersion:\n",
                "\uFEFF" + YAML.replace("\n", "\r\n"),
                YAML.replace("web:2", " web:2 "),
                YAML.replace("AWS::ECS", "aws::ecs"),
                JSON,
                "\uFEFF" + JSON)) {
            assertThat(read(content))
                    .as(content)
                    .isEqualTo(new AppSpec("web:2", null, null, null, List.of(), Map.of()));
        }
    }

    @Test
    void allPropertiesAreRead() {
        AppSpec spec = read(YAML + """
        LoadBalancerInfo: {containerName: main, containerPort: "8080"}
        NetworkConfiguration:
          awsvpcConfiguration: {subnets: [a, b], securityGroups: [g], assignPublicIp: enabled}
        CapacityProviderStrategy: [{Base: 1, CapacityProvider: FARGATE_SPOT, Weight: 2}]
hooks:
  - beforeAllowTraffic: check
""");
        assertThat(spec.container()).hasToString("LoadBalancer(ContainerName=main, ContainerPort=8080)");
        assertThat(spec.network().awsvpcConfiguration())
                .hasToString("AwsVpcConfiguration(Subnets=[a, b], SecurityGroups=[g], AssignPublicIp=ENABLED)");
        assertThat(spec.capacity().getFirst())
                .hasToString("CapacityProviderStrategyItem(CapacityProvider=FARGATE_SPOT, Weight=2, Base=1)");
        assertThat(spec.hooks()).isEqualTo(Map.of("BeforeAllowTraffic", "check"));
    }

    @Test
    void nothingIsIgnored() {
        assertRejected(YAML + "Hooks: [{Install: f}]", "Install is not supported");
        assertRejected(YAML + "Hooks: [{AfterInstall: f}, {AfterInstall: g}]", "twice");
        assertRejected(YAML + "        LoadBalancerInfo: {ContainerName: a, ContainerPort: x}", "whole number");
        assertRejected(YAML + "#".repeat(65_536), "longer");
        assertRejected(YAML + "Hooks:\n  BeforeInstall: f\n", "Hooks");
        assertRejected(YAML + "Hook:\n  - BeforeInstall: f\n", "Hook ");
        assertRejected(YAML + "      PlatformVersion: LATEST\n", "PlatformVersion");
        assertRejected(YAML + "        PlatformVersion: [a]\n", "PlatformVersion");
        assertRejected(YAML + "        taskDefinition: web:3\n", "twice");
        assertRejected(YAML + "    Other:\n      Type: x\n", "one service");
    }

    @Test
    void aSyntaxErrorNamesItsLine() {
        assertRejected(YAML.replace("Type:", "Type: a:"), "line 4");
    }

    @Test
    void aSurrogatePairMayBeAtAnyOffset() {
        for (int offset = 1_020; offset < 1_030; offset++) {
            assertThat(read("#".repeat(offset) + "😀\n" + YAML).taskDefinition())
                    .isEqualTo("web:2");
        }
        assertRejected(YAML + "#\uD83D", "The AppSpec");
    }

    @Test
    void nestingIsLimited() {
        assertRejected("[".repeat(50_000), "nested");
    }

    @Test
    @Fuzzing
    void anyMutationIsReadOrAnInvalidRevision() {
        String[] tokens =
                "[|]|{|}|: |- |? |&a |*a |!!int |!x |!<|%|\"|'|\\|\\U|FFFFFFFF|#|\n|\r|\t|  |---\n|>|~|,|\0|\uFEFF|\uD83D"
                        .split("\\|", -1);
        var random = new Random(31);
        int accepted = 0;
        int rounds = Fuzzer.rounds(2_000);
        for (int round = 0; round < rounds; round++) {
            var text = new StringBuilder(random.nextBoolean() ? YAML : JSON);
            for (int edits = 1 + random.nextInt(4); edits > 0; edits--) {
                int at = random.nextInt(text.length());
                text.replace(
                        at,
                        at + random.nextInt(3),
                        tokens[random.nextInt(tokens.length)]
                                + (random.nextBoolean() ? "" : tokens[random.nextInt(tokens.length)]));
            }
            try {
                assertThat(read(text.toString()).taskDefinition())
                        .as("%s", text)
                        .isNotBlank();
                accepted++;
            } catch (InvalidRevisionException rejected) {
                assertThat(rejected.getMessage()).as("%s", text).isNotBlank();
            }
        }
        assertThat(accepted).isBetween(1, rounds - 1);
    }
}
