package io.gantry.control.aws.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.aws.policy.PolicyDocument.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyParserTest {
    private static final String VALID = """
            {"Version": "2012-10-17", "Statement": {"Sid": "A", "Effect": "Allow", "Action": ["ecs:*"],
             "Resource": "arn:aws:ecs:*:*:${aws:username, 'x'}*", "Condition": {"NotIpAddress": {"aws:SourceIp": ["10.0.0.0/8"]},
             "DateLessThanIfExists": {"aws:CurrentTime": "2030-01-01T00:00:00Z"}, "NumericLessThanIfExists": {"n:n": 1e3}}}}
            """;
    private static final Permission REQUEST = Permission.of("ecs:A", "arn:aws:ecs:r:1:x")
            .with("aws:SourceIp", "11.0.0.1")
            .with("aws:CurrentTime", "2026-01-01T00:00:00Z")
            .with("n:n", "5");

    private static boolean allows(String json) {
        return PolicyEvaluator.evaluate(
                        PolicySet.of(List.of(PolicyDocument.parse("p", json, Kind.IDENTITY)), null), REQUEST)
                .allowed();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'Effect':'allow','Action':'*','Resource':'*'                                    | Allow or Deny
            'Effect':'Deny','Resource':'*'                                                  | must contain actions
            'Effect':'Deny','Action':'*'                                                    | must contain resources
            'Effect':'Deny','Action':'RunTask','Resource':'*'                               | RunTask
            'Effect':'Deny','Action':'ecs:RunTask ','Resource':'*'                          | RunTask
            'Effect':'Deny','Action':[],'Resource':'*'                                      | at least one
            'Effect':'Deny','Action':'*','NotAction':'*','Resource':'*'                     | both
            'Effect':'Deny','Action':'*','Resource':'prod'                                  | ARN format
            'Effect':'Deny','Action':'*','Resource':'*','Principal':'*'                     | principal
            'Effect':'Deny','Effect':'Allow','Action':'*','Resource':'*'                    | Duplicate
            'Effect':'Allow','Action':'*','Resource':'*','Conditions':{}                    | Conditions
            'Effect':'Allow','Action':'*','Resource':'*','Condition':{'StringEqual':{'a:b':'c'}} | StringEqual
            'Effect':'Allow','Action':'*','Resource':'*','Condition':{'Any:Bool':{'a:b':'c'}} | Any:Bool
            'Effect':'Allow','Action':'*','Resource':'*','Condition':{'Bool':{'a:b':{}}}    | a:b
            """)
    void rejectsWhatItWouldOtherwiseMisread(String statement, String cause) {
        assertThatThrownBy(() -> allows(("{'Statement':{" + statement + "}}").replace('\'', '"')))
                .isInstanceOf(MalformedPolicyException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void readsAFileSavedOnWindowsAndRejectsTextAfterIt() {
        assertThat(allows("\uFEFF" + VALID.replace("\n", "\r\n"))).isTrue();
        assertThatThrownBy(() -> allows(VALID + VALID)).isInstanceOf(MalformedPolicyException.class);
        assertThatThrownBy(() -> allows("[".repeat(100_000))).isInstanceOf(MalformedPolicyException.class);
    }

    @Test
    void theFirstVersionHasNoVariables() {
        assertThat(allows(VALID.replace("2012", "2008"))).isFalse();
    }

    @Test
    @Fuzzing
    void aMutatedPolicyIsEvaluatedOrRejected() {
        var random = new Random(Long.getLong("gantry.seed", 1));
        String alphabet = "{}[]\",:$*?'/.-+e019 \\é";
        var outcomes = new HashSet<String>();
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            var text = new StringBuilder(VALID);
            for (int edits = random.nextInt(3); edits >= 0; edits--) {
                int at = random.nextInt(text.length());
                text.replace(
                        at,
                        at + random.nextInt(3),
                        String.valueOf(alphabet.charAt(random.nextInt(alphabet.length())))
                                .repeat(random.nextInt(12) / 5 * (1 + random.nextInt(5))));
            }
            try {
                outcomes.add(String.valueOf(allows(text.toString())));
            } catch (MalformedPolicyException rejected) {
                outcomes.add("rejected");
            }
        }
        assertThat(outcomes).containsExactlyInAnyOrder("true", "false", "rejected");
    }
}
