package io.gantry.control.services.cloudformation.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.StringNode;

class TemplateTest {
    private static final PseudoParameters STACK =
            new PseudoParameters("111111111111", "eu-west-1", "web", "id", List.of());
    private static final ResourceHandler THING =
            ResourceHandler.of("Test::Thing").properties("V").attributes("Arn").build();
    private static final Lookups CREATED = new Lookups() {
        @Override
        public String ref(String id) {
            return "ref-" + id;
        }

        @Override
        public JsonNode attribute(String id, String name) {
            return StringNode.valueOf(id + '/' + name);
        }

        @Override
        public String importValue(String name) {
            return "import-" + name;
        }

        @Override
        public List<String> zones(String region) {
            return List.of(region + 'a', region + 'b');
        }

        @Override
        public String resolve(DynamicReference reference) {
            return switch (reference) {
                case DynamicReference.Ssm ssm -> ssm.name() + (ssm.secure() ? "!" : "$");
                case DynamicReference.Secret secret ->
                    "{\"id\":\"%s@%s\"}".formatted(secret.secretId(), secret.versionStage());
            };
        }
    };

    private static String withValue(String value) {
        return """
                AWSTemplateFormatVersion: 2010-09-09
                Parameters:
                  Env: {Type: String, Default: prod}
                  Ports: {Type: List<Number>, Default: "80, 443"}
                Mappings:
                  Sizes: {prod: {Cpu: 512}}
                Conditions:
                  Prod: !Equals [!Ref Env, prod]
                  Dev: !And [!Not [!Condition Prod], !Or [!Condition Prod, !Equals [1, "1"]]]
                Resources:
                  A:
                    Type: Test::Thing
                    Properties:
                      V: %s
                  B: {Type: Test::Thing}
                  Off: {Type: AWS::KMS::Key, Condition: Dev}
                """.formatted(value);
    }

    private static BoundTemplate bind(String body, Map<String, String> given) {
        Template template = Template.parse(body);
        BoundTemplate bound = template.bind(STACK, template.parameterValues(given));
        bound.validate(type -> type.equals("Test::Thing") ? THING : null);
        return bound;
    }

    private static void assertRejected(String body, String message) {
        assertThatThrownBy(() -> bind(body, Map.of()))
                .isInstanceOf(TemplateException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [2012-10-17, 012345678901, 1.10, 1.5, 80, 1e3]   | ["2012-10-17","012345678901","1.10",1.5,80,"1e3"]
            [yes, Off, 'yes', !!str true, {on: n}]           | [true,false,"yes","true",{"on":"n"}]
            [&a {x: 1, y: 2}, {<<: *a, y: 3}]                | [{"x":1,"y":2},{"x":1,"y":3}]
            !Ref Ports                                       | ["80","443"]
            [!Ref B, !GetAtt B.Arn, !GetAtt [B, Arn]]        | ["ref-B","B/Arn","B/Arn"]
            !Sub '${AWS::StackName}-${B.Arn}-${!Env}-$Env'   | "web-B/Arn-${Env}-$Env"
            !Sub ['${Env}${B}', {Env: !Ref 'AWS::Region'}]   | "eu-west-1ref-B"
            !Join [-, [a, !Ref 'AWS::NoValue', 1, true]]     | "a-1-true"
            {a: !If [Dev, !Ref Off, !Ref 'AWS::NoValue']}    | {}
            !Split [., a..b.]                                | ["a","","b",""]
            !Select ['1', !GetAZs '']                        | "eu-west-1b"
            !FindInMap [Sizes, !Ref Env, Cpu]                | 512
            !If [Prod, a, !FindInMap [Sizes, dev, Cpu]]      | "a"
            !Base64 añb                                      | "YcOxYg=="
            !Cidr [192.168.0.0/24, 3, 5]                     | ["192.168.0.0/27","192.168.0.32/27","192.168.0.64/27"]
            !Cidr ['2001:db8:0:ff00::/56', 2, 64]            | ["2001:db8:0:ff00::/64","2001:db8:0:ff01::/64"]
            !ImportValue {'Fn::Sub': '${Env}-vpc'}           | "import-prod-vpc"
            {Condition: {Bool: {a: b}}}                      | {"Condition":{"Bool":{"a":"b"}}}
            'a{{resolve:ssm:/p:2}}{{resolve:ssm-secure:q}}'  | "a/p:2$q!"
            !Join ['', ['{{resolve:secretsmanager:', !Ref B, ':SecretString:id::}}']] | "ref-B@null"
            '{{resolve:secretsmanager:arn:aws:secretsmanager:r:1:secret:s::id:OLD}}'  | "arn:aws:secretsmanager:r:1:secret:s@OLD"
            """)
    void evaluates(String expression, String expected) {
        var properties = bind(withValue(expression), Map.of()).properties("A", CREATED);

        assertThat(DynamicReference.resolveAll(properties, CREATED).get("V"))
                .isEqualTo(JsonMapper.shared().readTree(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [!Ref Typo]                   | Unresolved resource dependencies [Typo] in the Resources block of the template [/Resources/A/Properties/V/0]
            !If [Dev, !Sub '${Typo}', a]  | Unresolved resource dependencies [Typo]
            !Ref Off                      | Unresolved resource dependencies [Off]
            !Ref A                        | Circular dependency between resources: [A]
            !GetAtt Typo.Arn              | references undefined resource Typo
            !GetAtt B.Typo                | attribute Typo does not exist in schema for Test::Thing (Fn::GetAtt at /Resources/A/Properties/V)
            !If [Typo, a, b]              | unresolved condition dependency Typo
            !Join [a, b]                  | [/Resources/A/Properties/V/Fn::Join] The value must be a list of strings
            !Select [2, [a, b]]           | nonexistent value at index 2
            !FindInMap [Sizes, dev, Cpu]  | Unable to get mapping for Sizes::dev::Cpu
            !Sub '${Ports}'               | variable Ports in Fn::Sub expression does not resolve to a string
            !Cidr [10.0.0.0/24, 3, 7]     | cannot take 3 blocks
            !Jion [a, []]                 | unsupported function: Fn::Jion
            !Transform {Name: a}          | does not run this transform
            ~                             | [/Resources/A/Properties/V] 'null' values are not allowed
            *                             | YAML not well-formed. (line 14
            '{{resolve:vault:a}}'         | [/Resources/A] Incorrect format
            """)
    void rejects(String expression, String message) {
        assertRejected(withValue(expression), message);
    }

    @Test
    void unknownValuesAreNullAndGiveDependencies() {
        BoundTemplate bound = bind(
                withValue("[!Sub 'a${B}', !Ref Env, !ImportValue vpc, !If [Dev, !ImportValue other, b]]"), Map.of());

        assertThat(bound.resources().keySet()).containsExactly("B", "A");
        assertThat(bound.resources().get("A").dependencies()).containsExactly("B");
        assertThat(bound.resources().get("A").properties()).hasToString("{\"V\":[null,\"prod\",null,\"b\"]}");
        assertThat(bound.imports()).containsExactly("vpc");
    }

    @Test
    void secretsStayReferencesInPropertiesThatAreStored() {
        BoundTemplate bound = bind(withValue("['{{resolve:ssm-secure:q}}', !Base64 '{{resolve:ssm:pq}}']"), Map.of());

        assertThat(bound.properties("A", CREATED)).hasToString("{\"V\":[\"{{resolve:ssm-secure:q}}\",\"cHEk\"]}");
    }

    @Test
    void namesEveryActiveResourceOfAMissingType() {
        String body = withValue("a") + "  Db: {Type: AWS::RDS::DBInstance}\n  Db2: {Type: AWS::RDS::DBInstance}";

        assertRejected(
                body,
                "Unrecognized resource types: [AWS::RDS::DBInstance]. Gantry cannot create the resources [Db, Db2].");
        assertThatThrownBy(() -> bind(body, Map.of("Env", "dev"))).hasMessageContaining("[Off, Db, Db2]");
    }

    @Test
    void readsPoliciesAndOutputs() {
        BoundTemplate bound = bind(withValue("a") + """
                  C: {Type: Test::Thing, DependsOn: [A, 'Off'], DeletionPolicy: !If [Prod, Retain, Delete]}
                Outputs:
                  Url: {Value: !Ref C, Export: {Name: !Sub '${AWS::StackName}-url'}}
                  Key: {Value: !Ref Off, Condition: Dev}
                """, Map.of());

        assertThat(bound.resources().get("C").dependencies()).containsExactly("A");
        assertThat(bound.resources().get("C").deletionPolicy()).isEqualTo(BoundTemplate.Policy.RETAIN);
        assertThat(bound.resources().get("C").updateReplacePolicy()).isEqualTo(BoundTemplate.Policy.DELETE);
        assertThat(bound.outputs(CREATED)).containsExactly(new BoundTemplate.Output("Url", "ref-C", null, "web-url"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Type: Number                                        | -1.5  | x     | must be a number.
            Type: Number, MinValue: 1                           | 1     | 0     | not less than 1
            Type: List<Number>, MaxValue: 9                     | 1, 9  | 1,10  | not greater than 9
            Type: String, MinLength: 2                          | ab    | a     | at least 2 characters
            Type: String, MaxLength: '2'                        | ab    | abc   | at most 2 characters
            Type: CommaDelimitedList, AllowedValues: [a, 1]     | a,1   | a,b   | must be one of AllowedValues
            Type: String, AllowedPattern: '(?!b)[a-z]+'         | ab    | ba    | must match pattern
            Type: String, MinLength: 2, ConstraintDescription: two | ab | a     | failed to satisfy constraint: two
            Type: String, AllowedPattern: 'b?(.*a){0,20}'       | b | aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaac | must match pattern
                    Type: String, AllowedPattern: '(?!c)b?(.*a){0,20}'  | b | aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaac | too many steps
            """)
    void validatesParameters(String declaration, String valid, String invalid, String message) {
        Template template = Template.parse("Parameters: {P: {%s}}\nResources: {A: {Type: T}}".formatted(declaration));

        assertThatThrownBy(() -> template.parameterValues(Map.of("P", invalid))).hasMessageContaining(message);
        assertThatThrownBy(() -> template.parameterValues(Map.of())).hasMessage("Parameters: [P] must have values");
        assertThatThrownBy(() -> template.parameterValues(Map.of("Q", "")))
                .hasMessage("Parameters: [Q] do not exist in the template");
        assertThat(template.parameterValues(Map.of("P", valid))).containsEntry("P", valid);
    }

    @Test
    void rulesSeeTheValuesOfSsmParameters() {
        Template template = Template.parse("""
                Parameters:
                  Version: {Type: 'AWS::SSM::Parameter::Value<String>', Default: /version}
                Rules:
                  Recent:
                    Assertions:
                      - Assert: !Not [!Contains [['1', '2'], !Ref Version]]
                        AssertDescription: Bootstrap again.
                Resources: {A: {Type: T}}
                """);
        Map<String, String> values = template.parameterValues(Map.of());

        template.bind(STACK, template.resolveSsm(values, Map.of("/version", "3")::get))
                .validate(_ -> THING);
        assertThatThrownBy(() -> template.bind(STACK, template.resolveSsm(values, _ -> "2"))
                        .validate(_ -> THING))
                .hasMessageContaining("Bootstrap again.");
        assertThatThrownBy(() -> template.resolveSsm(values, _ -> null))
                .hasMessageContaining("Unable to fetch parameters [/version]");
    }

    @Test
    void filesAsPeopleSaveThemEqualCleanOnes() {
        String yaml = withValue("|\n        one\n        two");
        JsonNode clean = Template.parse(yaml).json();
        String json = clean.toPrettyString();

        for (String saved : List.of(
                yaml.replace("\n", "\r\n"),
                '\uFEFF' + yaml,
                "---\n" + yaml + "---\n",
                yaml.replace("\n  ", "\n\u00A0\u00A0"),
                '\uFEFF' + json.replace("  ", "\t").replace("\n", "\r\n"))) {
            assertThat(Template.parse(saved).json()).isEqualTo(clean);
        }
    }

    @Test
    void rejectsMalformedDocuments() {
        assertRejected("// web\n{}", "JSON has no comments");
        assertRejected("{\"a\": 1,}", "follows a comma");
        assertRejected("{\"a\": ${PORT}}", "fill in placeholders");
        assertRejected("", "unsupported structure");
        assertRejected(
                "{\"Resources\": {\"A\": {\"Type\": \"T\"}},\n\"Resources\": {}}", "At least one Resources member");
        assertRejected("{\"Resources\": {\n", "JSON not well-formed. (line 2");
        assertRejected("Transform: OwnMacro\n" + withValue("a"), "[/Transform] Gantry does not run this transform");
        assertRejected(
                "Resources: {A: {Type: T, Propertise: {}}}",
                "[/Resources/A] Invalid template resource property [Propertise]");
        assertRejected(
                "Resources: {A: {Type: T, DependsOn: B}, B: {Type: T, DependsOn: C}, C: {Type: T, DependsOn: B}}",
                "between resources: [B, C]");
        assertRejected("Conditions: {A: !Not [!Condition A]}\nResources: {R: {Type: T}}", "between conditions: [A]");
    }

    @Test
    void rejectsWhatExceedsALimit() {
        assertRejected("#".repeat(Template.MAX_BYTES + 1), "may not exceed 1048576 bytes");
        assertRejected(withValue("[".repeat(100_000)), "nested more than 100 levels");
        assertRejected("{\"a\":".repeat(100_000), "nested more than 100 levels");
        assertRejected("Resources:\n" + lines(501, i -> "  R%d: {Type: T}".formatted(i)), "Number of resources, 501,");
        assertRejected(
                "a0: &a0 text\n" + lines(60, i -> "a%d: &a%d [*a%d, *a%d]".formatted(i + 1, i + 1, i, i)),
                "aliases expand");
        assertRejected(
                "Resources: {R: {Type: T}}\nConditions:\n"
                        + lines(1_000, i -> "  C%d: !Not [!Condition C%d]".formatted(i, i + 1)),
                "nested more than 200");
        assertRejected(
                withValue("!Sub ['${a}${a}${a}${a}', {a: ".repeat(30) + "x" + "}]".repeat(30)), "the value exceeds");
        String large = "!Sub ['${a}${a}${a}${a}', {a: ".repeat(10) + "x" + "}]".repeat(10);
        assertRejected(withValue("[&a " + large + ", *a".repeat(100) + "]"), "in total");
    }

    private static String lines(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n"));
    }

    @Test
    void aNoBreakSpaceAfterAKeyIsNamed() {
        assertThatThrownBy(() -> Template.parse("Description:\u00A0web\nResources: {}\n"))
                .hasMessageContaining("line 1 has a no-break space");
        assertThatThrownBy(() -> Template.parse("Description: 'a:\u00A0b'\nResources: {\n"))
                .hasMessageNotContaining("no-break space");
    }
}
