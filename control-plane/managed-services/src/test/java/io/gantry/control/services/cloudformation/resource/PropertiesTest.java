package io.gantry.control.services.cloudformation.resource;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.iam.model.CreateRoleRequest;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class PropertiesTest {
    private static final ResourceHandler DEFINITION = ResourceHandler.of("Test")
            .model(RegisterTaskDefinitionRequest::builder)
            .name("Family", 32)
            .tags("Tags")
            .required("Cpu")
            .unsupported("IpcMode")
            .build();

    private static ObjectNode json(String text) {
        return (ObjectNode) JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    @Test
    void convertsValuesAsCloudFormationDoes() {
        var stack = new ResourceContext.Stack("id", "a-long-stack-name", null, "TaskDefinition", Map.of(), Map.of());
        Properties properties = DEFINITION.prepare(
                json(
                        "{'Cpu':256,'Tags':[{'Key':'a','Value':1}],'ContainerDefinitions':[{'Essential':'True','Memory':'64','DockerLabels':{'Case':true}}]}"),
                stack,
                Map.of("a", "0", "b", "2"),
                "token");
        var request = properties.into(RegisterTaskDefinitionRequest.builder()).build();
        assertThat(request.family()).matches("a-long-st-TaskDefin-[0-9a-f]{12}");
        assertThat(request.cpu()).isEqualTo("256");
        assertThat(request.tags()).extracting(tag -> tag.key() + tag.value()).containsExactly("a1", "b2");
        assertThat(request.containerDefinitions())
                .containsExactly(ContainerDefinition.builder()
                        .essential(true)
                        .memory(64)
                        .dockerLabels(Map.of("Case", "true"))
                        .build());
        assertThat(Properties.of(json("{'AssumeRolePolicyDocument':{'Version':'1'}}"))
                        .into(CreateRoleRequest.builder())
                        .build()
                        .assumeRolePolicyDocument())
                .isEqualTo("{\"Version\":\"1\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {}|Cpu is required.
        {'Cpu':null,'Cpus':1}|Cpus is not known.
        {'Cpu':{}}|Cpu must be text.
        {'Cpu':1,'IpcMode':'host'}|IpcMode is not supported by Gantry. (The operator can accept it without effect: gantry waivers add Test.IpcMode)
        {'Cpu':1,'Volumes':{}}|Volumes must be a list.
        {'Cpu':1,'Volumes':[null,{'Nam':'x'}]}|Volumes[1].Nam is not known.
        {'Cpu':1,'ContainerDefinitions':[{'Memory':'1e999999999'}]}|ContainerDefinitions[0].Memory must be a whole number.
        {'Cpu':1,'ContainerDefinitions':[{'Essential':[]}]}|ContainerDefinitions[0].Essential must be true or false.
        """)
    void namesThePlaceOfAProblem(String properties, String problem) {
        assertThat(DEFINITION.validate(json(properties))).containsExactly("The property " + problem);
    }

    @Test
    void aNumberEqualsItsText() {
        Properties before = Properties.of(json("{'A':[{'Port':80}],'B':1}"));
        Properties after = Properties.of(json("{'A':[{'Port':'80'}],'C':1}"));
        assertThat(Stream.of("A", "B", "C", "D").filter(name -> after.differs(before, List.of(name))))
                .containsExactly("B", "C");
    }
}
