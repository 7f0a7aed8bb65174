package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.system.GantryScript;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses the output of {@code --json} against a running installation. */
@Tag("tools")
final class JsonOutputIT {
    private static final JsonMapper STRICT = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    @TempDir
    private Path directory;

    @AfterEach
    void removeInstallation() throws Exception {
        run("down --wipe");
    }

    @Test
    void listingsPrintTypedJson() throws Exception {
        int port = TestPorts.reserve(20);
        run("quickstart --nodes 1 --workers 1 --engine process --port " + port);
        assertThat(run("env --region eu-west-1"))
                .contains("export AWS_ENDPOINT_URL=http://127.0.0.1:" + port + ";", "export AWS_REGION=eu-west-1;");

        JsonNode status = json("status");
        assertThat(status.at("/processes/0/pid").longValue()).isPositive();
        assertThat(status.at("/clusters/0/services/0/desiredCount").intValue()).isEqualTo(2);
        String worker =
                json("workers").at("/containerInstances/0/containerInstanceArn").stringValue();
        String task = json("tasks").at("/tasks/0/taskArn").stringValue();
        JsonNode shown = json("task " + task);
        assertThat(time(shown, "/history/0/time")).isEqualTo(time(shown, "/createdAt"));
        assertThat(json("why hello").at("/workers/0/containerInstanceArn").stringValue())
                .isEqualTo(worker);
        assertThat(json("plan update-service hello --desired-count 3").findValue("taskDefinitionArn"))
                .isEqualTo(shown.get("taskDefinitionArn"));
        assertThat(json("plan drain w1").path("settled").isBoolean()).isTrue();
        assertThat(json("advise").at("/services/0/tasks").intValue()).isEqualTo(2);
        assertThat(json("workers keys").at("/0/containerInstanceArn").stringValue())
                .isEqualTo(worker);
        assertThat(json("members list").at("/0/leader").booleanValue()).isTrue();
        assertThat(json("keys list").at("/0/root").booleanValue()).isTrue();
        assertThat(json("tls status").at("/0/mode").stringValue()).isEqualTo("OFF");
        assertThat(json("version").path("featureLevel").intValue()).isPositive();

        assertThat(run("faults list --json")).isEqualTo("[]\n");
        run("faults add --operation RunTask --latency 5ms --for 1h");
        assertThat(time(json("faults list"), "/0/endsAt")).isAfter(Instant.now());
        run("snapshot save saved");
        assertThat(json("snapshot inspect saved").at("/rows/services").intValue())
                .isEqualTo(1);
        run("backup create");
        assertThat(json("backup verify").get("id"))
                .isEqualTo(json("backup list").at("/0/id"));

        assertThat(lines("events")).allMatch(line -> line.has("detail-type"));
        assertThat(lines("audit")).allMatch(line -> line.has("eventName"));
        assertThat(lines("logs n1"))
                .allMatch(line -> line.path("process").stringValue().equals("n1"));
        // The sample service logs nothing.
        assertThat(run("logs hello --json")).isEmpty();
    }

    private static Instant time(JsonNode json, String pointer) {
        return Instant.parse(json.at(pointer).stringValue());
    }

    private JsonNode json(String command) throws Exception {
        return STRICT.readTree(run(command + " --json"));
    }

    private List<JsonNode> lines(String command) throws Exception {
        List<JsonNode> lines =
                run(command + " --json").lines().map(STRICT::readTree).toList();
        assertThat(lines).as(command).isNotEmpty();
        return lines;
    }

    private String run(String command) throws Exception {
        GantryScript.Result result = new GantryScript(
                        directory,
                        directory.resolve("home"),
                        Path.of(System.getProperty("gantry.distribution")),
                        Path.of(System.getProperty("java.home")))
                .run(command.split(" "));
        assertThat(result.code()).as("%s: %s", command, result.output()).isZero();
        return result.output();
    }
}
