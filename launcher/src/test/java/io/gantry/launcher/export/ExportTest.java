package io.gantry.launcher.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.launcher.export.Export.Format;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The writers on graphs made by hand; ExportIT gives their output to the real tools. */
final class ExportTest {
    private final Graph graph = new Graph();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ${a}     | "$${a}"
            %{ if }  | "%%{ if }"
            $${a}    | "\\u0024\\u0024{a}"
            "a" \\ $b | "\\"a\\" \\\\ $b"
            """)
    void terraformKeepsTextAsText(String text, String literal) {
        assertThat(Hcl.expression(text)).isEqualTo(literal);
    }

    @Test
    void aSignBeforeAnInterpolationDoesNotEscapeIt() {
        var join = new Expression.Join(List.of("a$", graph.input("parameter", "/key")));
        assertThat(Hcl.expression(join)).isEqualTo("\"a\\u0024${var.key_parameter}\"");
    }

    @Test
    void aTemplateRejectsTextThatCloudFormationWouldEvaluate() {
        definition(Struct.EMPTY.with("Command", List.of("echo {{resolve:ssm:key}}")));
        assertThatThrownBy(() -> export(Format.CLOUDFORMATION))
                .hasMessageContainingAll(
                        "WebTaskDefinition.Properties.ContainerDefinitions.Command", "--format terraform");
        assertThat(export(Format.TERRAFORM).text()).contains("[\"echo {{resolve:ssm:key}}\"]");

        definition(Struct.EMPTY.with("DockerLabels", Map.of("Ref", "main")));
        assertThatThrownBy(() -> export(Format.CLOUDFORMATION)).hasMessageContaining("DockerLabels has the key Ref");
    }

    @Test
    void similarNamesStayApart() {
        Stream.of("a-b", "a_b", "AB", "1ab", "日本")
                .forEach(name -> graph.add(Kind.LOG_GROUP, name, name, Struct.EMPTY.with("LogGroupName", name)));
        assertThat(resources().propertyNames()).hasSize(5).allMatch(name -> name.matches("[A-Z][A-Za-z0-9]*"));
        assertThat(export(Format.TERRAFORM).text().lines().filter(line -> line.startsWith("resource ")))
                .hasSize(5)
                .doesNotHaveDuplicates();
    }

    @Test
    void aGroupWithoutEgressDoesNotGetTheDefaultRule() {
        graph.add(Kind.SECURITY_GROUP, "closed", "sg-1", Struct.EMPTY.with("Description", "closed"));
        assertThat(resources()
                        .at("/ClosedSecurityGroup/Properties/SecurityGroupEgress/0/CidrIp")
                        .asString())
                .isEqualTo("255.255.255.255/32");
    }

    @Test
    void anIdInUsersTextIsKeptAndReported() {
        graph.add(Kind.SUBNET, "a", "subnet-0123456789abcdef0", Struct.EMPTY);
        definition(Struct.EMPTY.with("Command", List.of("--subnet=subnet-0123456789abcdef0")));
        Export export = export(Format.CLOUDFORMATION);
        assertThat(export.text()).contains("--subnet=subnet-0123456789abcdef0");
        assertThat(export.omitted()).singleElement().asString().contains("subnet-0123456789abcdef0", "web:1");
    }

    @Test
    void aDeregisteredDefinitionIsCreatedNotImported() {
        graph.add(
                Kind.TASK_DEFINITION,
                "web",
                "web:1",
                Struct.EMPTY
                        .with("ContainerDefinitions", List.of(Struct.EMPTY.with("Name", "app")))
                        .with(Resource.DEREGISTERED, true));
        Export export = export(Format.TERRAFORM);
        assertThat(export.text())
                .contains("resource \"aws_ecs_task_definition\"")
                .doesNotContain("import {", "deregistered");
        assertThat(export.omitted()).singleElement().asString().contains("aws_ecs_task_definition.web_task_definition");
        assertThat(resources().at("/WebTaskDefinition/Properties").propertyNames())
                .containsExactly("ContainerDefinitions");
    }

    @Test
    void aTemplateHasAtMost500Resources() {
        IntStream.range(0, 501).forEach(i -> graph.add(Kind.LOG_GROUP, "logs", "logs" + i, Struct.EMPTY));
        assertThatThrownBy(() -> export(Format.CLOUDFORMATION)).hasMessageContaining("501 resources");
    }

    private void definition(Struct container) {
        graph.add(Kind.TASK_DEFINITION, "web", "web:1", Struct.EMPTY.with("ContainerDefinitions", List.of(container)));
    }

    private Export export(Format format) {
        return Export.of(graph, "us-east-1", format);
    }

    private JsonNode resources() {
        return JsonMapper.shared()
                .readTree(export(Format.CLOUDFORMATION).text())
                .path("Resources");
    }
}
