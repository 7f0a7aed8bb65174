package io.gantry.control.services.autoscaling.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.services.autoscaling.controller.UserDataText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UserDataTest {
    private static final List<String> FORMS = List.of(
            "echo ECS_CLUSTER=%s >> /etc/ecs/ecs.config",
            "echo ECS_CLUSTER=%s>>/etc/ecs/ecs.config",
            "echo \"ECS_CLUSTER=%s\" | tee f",
            "echo ECS_CLUSTER='%s';",
            "  ECS_CLUSTER=%s",
            "export NAME=\"%s\"\nC=$NAME\necho ECS_CLUSTER=${C} >> f",
            "[settings.ecs]\nloglevel = \"info\"\n\ncluster = \"%s\"",
            "cfn-init -v\n#cfn-init: echo ECS_CLUSTER=%s >> f",
            "printf 'A=1\\nECS_CLUSTER=%s\\n'",
            "ECS_CLUSTER=arn:aws:ecs:us-east-1:123456789012:cluster/%s",
            "echo ECS_CLUSTER=%s >> f # was ECS_CLUSTER=old");
    private static final List<String> NOISE =
            List.of("#!/bin/bash", "# ECS_CLUSTER=old", "", "MY_ECS_CLUSTER=other", "cat <<'EOF' >> f", "echo \"é\"");

    @Test
    @Fuzzing
    void findsTheClusterAmongOtherLines() {
        var random = new Random(7);
        for (int i = 0; i < Fuzzer.rounds(500); i++) {
            String name = "c-" + random.nextInt(1_000_000);
            var lines = new ArrayList<>(NOISE);
            lines.add(FORMS.get(random.nextInt(FORMS.size())).formatted(name));
            Collections.shuffle(lines, random);
            String text = String.join(List.of("\n", "\r\n", "\r").get(random.nextInt(3)), lines);
            assertThat(UserData.parse(text).cluster()).as(text).isEqualTo(name);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ECS_INSTANCE_ATTRIBUTES={\"a\": \"x y\", \"b\":\"1:2\"}",
                "echo \"ECS_INSTANCE_ATTRIBUTES={\\\"a\\\":\\\"x y\\\",\\\"b\\\":\\\"1:2\\\"}\" >> f"
            })
    void readsAttributes(String text) {
        assertThat(UserData.parse(text)).isEqualTo(new UserData("default", Map.of("a", "x y", "b", "1:2")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ECS_CLUSTER=$NAME",
                "ECS_CLUSTER=",
                "ECS_INSTANCE_ATTRIBUTES=$A",
                "ECS_INSTANCE_ATTRIBUTES={\"gantry.fargate-pool\":\"containers\"}"
            })
    void rejectsWhatItCannotHonour(String text) {
        assertThatThrownBy(() -> UserData.parse(text)).hasMessageContaining(text.substring(0, text.indexOf('=')));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/opt/aws/bin/cfn-init --stack s",
                "aws s3 cp s3://b/ecs.config /etc/ecs/ecs.config",
                "A=old\nA=$(hostname)\nECS_CLUSTER=$A"
            })
    void saysWhenItCannotReadTheCluster(String text) {
        assertThatThrownBy(() -> {
                    UserData.validate(text);
                    UserData.parse(text);
                })
                .hasMessageContaining("ECS_CLUSTER");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "#cloud-config\nwrite_files:\n  - encoding: b64\n    content: RUNTX0NMVVNURVI9Ymx1ZQo=\n    path: /etc/ecs/ecs.config",
                "--b\r\nContent-Transfer-Encoding: base64\r\n\r\nRUNTX0NMVVNU\r\nRVI9Ymx1ZQo=\r\n--b--"
            })
    void readsEncodedParts(String text) {
        assertThat(UserData.parse(UserDataText.decode(
                                Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8))))
                        .cluster())
                .isEqualTo("blue");
    }

    @Test
    void readsALongTomlTable() {
        String table = "[settings.ecs]\n" + "a = 1\n".repeat(2_500);
        assertThat(UserData.parse(table + "cluster = 'blue'").cluster()).isEqualTo("blue");
        assertThat(UserData.parse(table + "[other]\ncluster = 'blue'").cluster())
                .isEqualTo("default");
    }
}
