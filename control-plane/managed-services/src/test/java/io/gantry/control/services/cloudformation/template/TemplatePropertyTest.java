package io.gantry.control.services.cloudformation.template;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TemplatePropertyTest {
    private static final int SEEDS = Fuzzer.rounds(500);
    private static final ResourceHandler ANY =
            ResourceHandler.of("T").properties("*").attributes("*").build();
    private static final List<String> TAGS = List.of(
            "",
            "",
            "!Ref",
            "!GetAtt",
            "!Sub",
            "!Join",
            "!Split",
            "!Select",
            "!If",
            "!FindInMap",
            "!Cidr",
            "!Base64",
            "!GetAZs",
            "!ImportValue",
            "!Equals",
            "!Not",
            "!And",
            "!Contains",
            "!Condition",
            "&a");
    private static final List<String> SCALARS = List.of(
            "P",
            "B",
            "B.Arn",
            "C",
            "M",
            "0",
            "-1",
            "1.10",
            "yes",
            "~",
            "''",
            "'${P}${'",
            "10.0.0.0/8",
            "'AWS::NoValue'",
            "'{{resolve:ssm:a}}'",
            "'{{resolve:secretsmanager:arn:}}'",
            "{Ref: 'AWS::NoValue'}",
            "{Ref: L}");

    @Test
    @Fuzzing
    void anyTextIsEvaluatedOrRejectedWithAMessage() {
        int accepted = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new SplittableRandom(seed);
            Object[] parts = {"a", "a", "true", "true", "B", "Delete", "a", "{}", "a", "a"};
            parts[random.nextInt(parts.length)] = expression(random, 3);
            var body = new StringBuilder(template(parts));
            if (random.nextInt(4) == 0) {
                body.setCharAt(random.nextInt(body.length()), "\t\r\n\0*&!{[\"'\\%:\uD800".charAt(random.nextInt(15)));
            }
            try {
                Template template = Template.parse(body.toString());
                assertThat(Template.parse(template.json().toString()).json())
                        .as("seed %d", seed)
                        .isEqualTo(template.json());
                template.bind(PseudoParameters.UNKNOWN, template.parameterValues(Map.of()))
                        .validate(_ -> ANY);
                accepted++;
            } catch (TemplateException rejected) {
                assertThat(rejected.getMessage()).isNotBlank();
            } catch (RuntimeException unexpected) {
                throw new AssertionError("seed " + seed + ":\n" + body, unexpected);
            }
        }
        assertThat(accepted).isBetween(SEEDS / 50, SEEDS - 1);
    }

    @Test
    @Fuzzing
    void resourcesComeAfterWhatTheyReferTo() {
        for (int seed = 0; seed < SEEDS / 25; seed++) {
            var random = new Random(seed);
            var lines = new ArrayList<>(List.of("  R0: {Type: T}"));
            var expected = new HashMap<String, String>();
            for (int index = 1; index < 20; index++) {
                String other = "R" + random.nextInt(index);
                String reference = List.of(
                                "DependsOn: @",
                                "Properties: {V: [!Ref @]}",
                                "Properties: {V: !GetAtt @.Arn}",
                                "Properties: {V: !Sub 'a${@.Arn}'}")
                        .get(random.nextInt(4));
                lines.add("  R%d: {Type: T, %s}".formatted(index, reference.replace("@", other)));
                expected.put("R" + index, other);
            }
            Collections.shuffle(lines, random);

            var resources = Template.parse("Resources:\n" + String.join("\n", lines))
                    .bind(PseudoParameters.UNKNOWN, Map.of())
                    .resources();

            expected.forEach((id, other) -> {
                assertThat(resources.get(id).dependencies()).containsExactly(other);
                assertThat(resources.keySet()).containsSubsequence(other, id);
            });
        }
    }

    private static String template(Object[] parts) {
        return """
            Parameters: {P: {Type: String, Default: %s}, L: {Type: CommaDelimitedList, Default: 'a,b'}}
            Mappings: {M: {M: {M: %s}}}
            Conditions: {C: %s}
            Rules: {R: {Assertions: [{Assert: %s}]}}
            Resources: {A: {Type: T, Condition: C, DependsOn: %s, DeletionPolicy: %s, Properties: {V: %s}}, B: {Type: T, Properties: %s}}
            Outputs: {O: {Value: %s, Export: {Name: %s}}}
            """.formatted(parts);
    }

    private static String expression(SplittableRandom random, int depth) {
        String tag = TAGS.get(random.nextInt(TAGS.size())) + ' ';
        if (depth == 0 || random.nextInt(3) == 0) {
            return (random.nextInt(3) == 0 ? tag : "") + SCALARS.get(random.nextInt(SCALARS.size()));
        }
        return random.nextInt(6) == 0
                ? tag + "{P: " + expression(random, depth - 1) + '}'
                : tag
                        + IntStream.range(0, random.nextInt(4))
                                .mapToObj(_ -> expression(random, depth - 1))
                                .toList();
    }
}
