package io.gantry.launcher.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.launcher.client.Credentials;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientEnvironmentTest {
    private static final String AWKWARD = "it's $(echo a) `echo b` \"c\" \\ ; * ~";

    @Test
    void aShellGetsTheExactValuesAndLosesTheStaleOnes() throws Exception {
        assertThat(evaluate("https://10.0.0.1:8700"))
                .contains(
                        "AWS_ENDPOINT_URL=https://10.0.0.1:8700",
                        "AWS_REGION=eu-west-1",
                        "AWS_DEFAULT_REGION=eu-west-1",
                        "AWS_ACCESS_KEY_ID=AKIA2345",
                        "AWS_SECRET_ACCESS_KEY=" + AWKWARD,
                        "AWS_CA_BUNDLE=/" + AWKWARD,
                        "AWS_EC2_METADATA_DISABLED=true",
                        "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false")
                .noneMatch(line -> line.contains("stale"));
    }

    @Test
    void plainHttpNeedsNoCaBundle() throws Exception {
        assertThat(evaluate("http://127.0.0.1:8700"))
                .contains("AWS_ENDPOINT_URL=http://127.0.0.1:8700")
                .noneMatch(line -> line.startsWith("AWS_CA_BUNDLE"));
    }

    @ParameterizedTest
    @CsvSource({"https://10.0.0.1:8700, 10.0.0.1", "https://gantry.example, gantry.example", "http://[::1]:8700, ::1"})
    void theSessionManagerPluginTrustsTheEndpointsHost(String endpoint, String host) throws Exception {
        assertThat(evaluate(endpoint)).contains("AWS_SSM_PLUGIN_ADDITIONAL_STREAM_HOSTS=" + host);
    }

    private static List<String> evaluate(String endpoint) throws Exception {
        String code = new ClientEnvironment(
                        URI.create(endpoint), "eu-west-1", new Credentials("AKIA2345", AWKWARD), Path.of("/" + AWKWARD))
                .shellCode();
        var shell = new ProcessBuilder("/bin/sh", "-ec", "eval \"$1\"; /usr/bin/env", "sh", code);
        shell.environment().clear();
        List.of("AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_SESSION_TOKEN", "AWS_REGION")
                .forEach(name -> shell.environment().put(name, "stale"));
        Process process = shell.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }
}
