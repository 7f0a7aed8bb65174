package io.gantry.worker.firelens;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.FirelensTask;
import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RouterConfigTest {
    private static final Map<String, String> NO_METADATA = Map.of("enable-ecs-log-metadata", "false");

    private static String config(
            String type,
            String networkMode,
            Map<String, String> routerOptions,
            Map<String, String> options,
            String... secrets) {
        AcsContainer router = AcsContainer.of("router", "router")
                .firelensConfiguration(new AcsContainer.FirelensConfiguration(type, routerOptions))
                .build();
        String host = AcsJson.mapper()
                .writeValueAsString(Map.of("LogConfig", Map.of("Type", "awsfirelens", "Config", options)));
        AcsContainer app = AcsContainer.of("app", "app")
                .dockerConfig(new AcsContainer.DockerConfig(null, null, host))
                .secrets(List.of(secrets).stream()
                        .map(name -> new AcsContainer.Secret(name, "/key", null, null, null, "ssm", "LOG_DRIVER"))
                        .toList())
                .build();
        AcsTask task = AcsTask.run("arn:aws:ecs:us-east-1:123456789012:task/demo/abc", "web", "3")
                .networkMode(networkMode)
                .containers(List.of(router, app))
                .build();
        return RouterConfig.of(Objects.requireNonNull(FirelensTask.of(task)), "demo");
    }

    @Test
    void generatesFluentBit() {
        assertThat(config(
                        "fluentbit",
                        "awsvpc",
                        Map.of("config-file-type", "file", "config-file-value", "/extra.conf"),
                        Map.of(
                                "Name",
                                "datadog",
                                "TLS",
                                "on",
                                "dd_tags",
                                "",
                                "include-pattern",
                                "a b",
                                "exclude-pattern",
                                "^c",
                                "log-driver-buffer-limit",
                                "1"),
                        "apikey"))
                .isEqualTo("""
                        [INPUT]
                            Name forward
                            Mem_Buf_Limit 25MB
                            unix_path /var/run/fluent.sock

                        [INPUT]
                            Name forward
                            Listen 127.0.0.1
                            Port 24224

                        [INPUT]
                            Name tcp
                            Tag firelens-healthcheck
                            Listen 127.0.0.1
                            Port 8877

                        [FILTER]
                            Name grep
                            Match app-firelens*
                            Regex log a b

                        [FILTER]
                            Name grep
                            Match app-firelens*
                            Exclude log ^c

                        [FILTER]
                            Name record_modifier
                            Match *
                            Record ecs_cluster demo
                            Record ecs_task_arn arn:aws:ecs:us-east-1:123456789012:task/demo/abc
                            Record ecs_task_definition web:3

                        @INCLUDE /extra.conf

                        [OUTPUT]
                            Name null
                            Match firelens-healthcheck

                        [OUTPUT]
                            Name datadog
                            Match app-firelens*
                            TLS on
                            apikey ${apikey_1}

                        """);
    }

    @Test
    void generatesFluentd() {
        assertThat(config(
                        "fluentd",
                        "bridge",
                        Map.of("config-file-type", "s3", "config-file-value", "arn:aws:s3:::a/b"),
                        Map.of(
                                "@type",
                                "http",
                                "note",
                                "\"it's # open",
                                "host",
                                "\"#{ENV['HOST']}\"",
                                "exclude-pattern",
                                "\\d"),
                        "token"))
                .isEqualTo("""
                        <source>
                            @type unix
                            path /var/run/fluent.sock
                        </source>

                        <source>
                            @type forward
                            bind 0.0.0.0
                            port 24224
                        </source>

                        <filter app-firelens*>
                            @type grep
                            <exclude>
                                key log
                                pattern '\\\\d'
                            </exclude>
                        </filter>

                        <filter **>
                            @type record_transformer
                            <record>
                                ecs_cluster demo
                                ecs_task_arn arn:aws:ecs:us-east-1:123456789012:task/demo/abc
                                ecs_task_definition web:3
                            </record>
                        </filter>

                        @include /fluentd/etc/external.conf

                        <match app-firelens*>
                            @type http
                            host "#{ENV['HOST']}"
                            note '"it\\'s # open'
                            token "#{ENV['token_1']}"
                        </match>

                        """);
    }

    @Test
    void hasNoPortInTheHostsNetworkAndNoOutputWithoutOptions() {
        assertThat(config("fluentd", "host", NO_METADATA, Map.of()))
                .isEqualTo("<source>\n    @type unix\n    path /var/run/fluent.sock\n</source>\n\n");
    }

    @Test
    @Fuzzing
    void noAcceptedOptionAddsASection() {
        var random = new Random(1);
        List<String> pieces =
                List.of("a", "b", "c", " ", "\n", "\r", "[INPUT]", "<source>", "@INCLUDE", "\"", "'", "\\", "#");
        int accepted = 0;
        for (int round = 0; round < Fuzzer.rounds(1_000); round++) {
            boolean fluentBit = random.nextBoolean();
            String name = String.join(
                    "", random.ints(2, 0, pieces.size()).mapToObj(pieces::get).toList());
            String value = String.join(
                    "", random.ints(3, 0, pieces.size()).mapToObj(pieces::get).toList());
            String text;
            try {
                text = config(
                        fluentBit ? "fluentbit" : "fluentd",
                        "none",
                        NO_METADATA,
                        Map.of(fluentBit ? "Name" : "@type", "stdout", name, value));
            } catch (IllegalArgumentException rejected) {
                continue;
            }
            accepted++;
            assertThat(text.lines()
                            .map(String::strip)
                            .filter(line -> line.matches("(?i)(\\[|<|@include ).*"))
                            .toList())
                    .as(text)
                    .isEqualTo(
                            fluentBit
                                    ? List.of("[INPUT]", "[OUTPUT]")
                                    : List.of("<source>", "</source>", "<match app-firelens*>", "</match>"));
        }
        assertThat(accepted).isPositive();
    }
}
