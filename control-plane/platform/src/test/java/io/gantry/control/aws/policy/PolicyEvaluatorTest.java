package io.gantry.control.aws.policy;

import static io.gantry.control.aws.policy.Decision.Effect.ALLOWED;
import static io.gantry.control.aws.policy.Decision.Effect.EXPLICIT_DENY;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.aws.policy.Decision.Effect;
import io.gantry.control.aws.policy.PolicyDocument.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected results follow the IAM User Guide's pages on evaluation logic and policy elements. */
class PolicyEvaluatorTest {
    private static final String USER = "arn:aws:iam::111111111111:user/dev";
    private static final Permission STOP =
            Permission.of("ecs:StopTask", "arn:aws:ecs:eu-west-1:111111111111:task/prod/1");

    private static PolicyDocument policy(Kind kind, String... statements) {
        String json = "{'Version':'2012-10-17','Statement':[" + String.join(",", statements) + "]}";
        return PolicyDocument.parse("p", json.replace('\'', '"').replace('`', '\''), kind);
    }

    private static Decision decide(Permission request, String... statements) {
        return PolicyEvaluator.evaluate(PolicySet.of(List.of(policy(Kind.IDENTITY, statements)), null), request);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'Action':'*','Resource':'*'                                                      | true
            'Action':'ECS:stoptask','Resource':'*'                                           | true
            'Action':'ecs:St?p*','Resource':'*'                                              | true
            'Action':'ecs:Stop','Resource':'*'                                               | false
            'Action':['ec2:*','ecs:*Task'],'Resource':'*'                                    | true
            'NotAction':'iam:*','Resource':'*'                                               | true
            'NotAction':['iam:*','ecs:Stop*'],'Resource':'*'                                 | false
            'Action':'*','Resource':'arn:aws:ecs:*:*:task/prod/*'                            | true
            'Action':'*','Resource':'arn:aws:ecs:*:*:task/PROD/*'                            | false
            'Action':'*','Resource':'arn:aws:ecs:*:*:task/prod'                              | false
            'Action':'*','Resource':'arn:aws:ecs:*'                                          | true
            'Action':'*','Resource':'arn:aws:ecs:*:task/prod/1'                              | false
            'Action':'*','Resource':'arn:aws:ecs::111111111111:task/prod/1'                  | false
            'Action':'*','NotResource':'arn:aws:ecs:*:*:task/prod/*'                         | false
            'Action':'*','NotResource':'arn:aws:ecs:*:*:task/test/*'                         | true
            'Action':'*','Resource':'arn:aws:ecs:*:*:task/${aws:PrincipalTag/stage}/*'       | true
            'Action':'*','Resource':'arn:aws:ecs:*:*:task/${aws:PrincipalTag/none}*'         | false
            'Action':'*','Resource':'arn:aws:ecs:*:*:task/${aws:PrincipalTag/none, `prod`}/*'| true
            'Action':'*','Resource':'arn:aws:ecs:*:*:task/${aws:PrincipalTag/star}'          | false
            'Action':'*','Resource':'arn:aws:ecs:*:*:task/${*}'                              | false
            """)
    void matchesActionsAndResources(String elements, boolean allowed) {
        Permission request = STOP.with("aws:PrincipalTag/stage", "prod").with("aws:PrincipalTag/star", "*");
        assertThat(decide(request, "{'Effect':'Allow'," + elements + "}").allowed())
                .isEqualTo(allowed);
    }

    /** The request's values are separated by spaces; an empty column is a missing key. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            StringEquals                | 'a'                    | a                    | true
            StringEquals                | 'a'                    | A                    | false
            StringEquals                | 'a*'                   | ab                   | false
            StringEquals                | ['a','b']              | b                    | true
            StringEquals                | 'a'                    |                      | false
            StringEqualsIfExists        | 'a'                    |                      | true
            StringEqualsIfExists        | 'a'                    | b                    | false
            StringEqualsIgnoreCase      | 'a'                    | A                    | true
            StringNotEquals             | ['a','b']              | b                    | false
            StringNotEquals             | ['a','b']              | c                    | true
            StringNotEquals             | 'a'                    |                      | true
            StringNotEqualsIgnoreCase   | 'a'                    | A                    | false
            StringLike                  | 'repo:org/*:ref:?'     | repo:org/x:y:ref:m   | true
            StringNotLike               | 'a*'                   | ab                   | false
            NumericEquals               | 10                     | 10.0                 | true
            NumericNotEquals            | '10'                   | 9                    | true
            NumericLessThan             | '10'                   | 9                    | true
            NumericLessThanEquals       | '10'                   | 11                   | false
            NumericGreaterThan          | '10'                   | 10                   | false
            NumericGreaterThanEquals    | '10'                   | 10                   | true
            NumericLessThan             | '10'                   | few                  | false
            DateLessThan                | '2030-01-01T00:00:00Z' | 2029-12-31T23:59:59Z | true
            DateGreaterThan             | '2030-01-01'           | 1893456001           | true
            DateEquals                  | '2030-01-01T01:00+01:00' | 1893456000         | true
            Bool                        | false                  | false                | true
            Bool                        | 'false'                |                      | false
            BoolIfExists                | 'false'                |                      | true
            BinaryEquals                | 'QUI='                 | QUI=                 | true
            IpAddress                   | '203.0.113.0/24'       | 203.0.113.255        | true
            IpAddress                   | '203.0.113.0/24'       | 203.0.114.0          | false
            IpAddress                   | '203.0.113.7'          | 203.0.113.7          | true
            IpAddress                   | '0.0.0.0/0'            | 2001:db8::1          | false
            IpAddress                   | '2001:DB8::/32'        | 2001:db8::1          | true
            NotIpAddress                | '10.0.0.0/8'           | 11.0.0.1             | true
            ArnLike                     | 'arn:aws:ecs:*:*:c/*'  | arn:aws:ecs:r:1:c/d  | true
            ArnEquals                   | 'arn:aws:ecs:*:*:c/*'  | arn:aws:ecs:r:1:c/d  | true
            ArnLike                     | 'arn:aws:x:*:1:f/*'    | arn:aws:x:r:2:s:1:f/a | false
            ArnNotLike                  | 'arn:aws:ecs:*:*:c/*'  |                      | true
            Null                        | 'true'                 |                      | true
            Null                        | 'true'                 | a                    | false
            Null                        | false                  | a                    | true
            ForAllValues:StringEquals   | ['a','b']              | a b                  | true
            ForAllValues:StringEquals   | ['a','b']              | a c                  | false
            ForAllValues:StringEquals   | ['a','b']              |                      | true
            ForAnyValue:StringEquals    | ['a','b']              | c b                  | true
            ForAnyValue:StringEquals    | ['a','b']              |                      | false
            ForAllValues:StringNotEquals| ['a','b']              | c a                  | false
            ForAnyValue:StringNotEquals | ['a','b']              | c a                  | true
            ForAnyValue:StringNotEquals | ['a','b']              |                      | false
            """)
    void evaluatesConditions(String operator, String expected, String actual, boolean holds) {
        Permission request = actual == null ? STOP : STOP.with(Map.of("test:KEY", List.of(actual.split(" "))));
        String statement = "{'Effect':'Allow','Action':'*','Resource':'*','Condition':{'%s':{'Test:Key':%s}}}"
                .formatted(operator, expected);
        assertThat(decide(request, statement).allowed()).isEqualTo(holds);
    }

    @Test
    void allConditionsMustHold() {
        String statement =
                "{'Effect':'Allow','Action':'*','Resource':'*','Condition':{'StringEquals':{'t:a':'1','t:b':'${t:a}'},'Null':{'t:c':'true'}}}";
        Permission both = STOP.with("t:a", "1").with("t:b", "1");
        assertThat(decide(both, statement).allowed()).isTrue();
        assertThat(decide(both.with("t:b", "2"), statement).allowed()).isFalse();
        assertThat(decide(both.with("t:c", "2"), statement).allowed()).isFalse();
    }

    /** A policy that allows the request, denies it, or is about something else; null for no policy. */
    private static PolicyDocument saying(String verdict) {
        return verdict == null
                ? null
                : policy(
                        Kind.IDENTITY,
                        "{'Effect':'%s','Action':'%s','Resource':'*'}"
                                .formatted(
                                        verdict.equals("deny") ? "Deny" : "Allow",
                                        verdict.equals("silent") ? "s3:*" : "ecs:*"));
    }

    @ParameterizedTest
    @CsvSource({
        "allow,,,ALLOWED",
        "silent,,,IMPLICIT_DENY",
        "deny,,,EXPLICIT_DENY",
        "allow,allow,allow,ALLOWED",
        "allow,silent,,IMPLICIT_DENY",
        "silent,allow,allow,IMPLICIT_DENY",
        "allow,,silent,IMPLICIT_DENY",
        "silent,deny,,EXPLICIT_DENY",
        "allow,silent,deny,EXPLICIT_DENY"
    })
    void boundariesAndSessionPoliciesOnlyRestrict(String identity, String boundary, String session, Effect expected) {
        var policies = PolicySet.of(List.of(saying(identity)), saying(boundary))
                .withSession(Stream.ofNullable(saying(session)).toList());
        assertThat(PolicyEvaluator.evaluate(policies, STOP).effect()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "Allow," + USER + ",silent,true,ALLOWED",
        "Allow," + USER + ",silent,false,IMPLICIT_DENY",
        "Allow," + USER + ",allow,false,ALLOWED",
        "Allow," + USER + ",deny,true,EXPLICIT_DENY",
        "Allow,111111111111,silent,true,IMPLICIT_DENY",
        "Allow,111111111111,allow,false,ALLOWED",
        "Allow,arn:aws:iam::111111111111:root,allow,true,ALLOWED",
        "Allow,222222222222,allow,true,IMPLICIT_DENY",
        "Allow,*,silent,false,IMPLICIT_DENY",
        "Deny,111111111111,allow,true,EXPLICIT_DENY"
    })
    void aTrustPolicyMustAllowAndAnotherAccountNeedsBothSides(
            String effect, String principal, String identity, boolean sameAccount, Effect expected) {
        var trust = policy(
                Kind.TRUST, "{'Effect':'%s','Action':'ecs:*','Principal':{'AWS':'%s'}}".formatted(effect, principal));
        var policies = PolicySet.of(List.of(saying(identity)), null)
                .withResource(
                        new PolicySet.ResourcePolicy(trust, Set.of("AWS:" + USER), "111111111111", sameAccount, true));
        assertThat(PolicyEvaluator.evaluate(policies, STOP).effect()).isEqualTo(expected);
    }

    @Test
    void aDenialNamesTheStatementOrSaysThatNoneAllowed() {
        String start = "User: " + USER + " is not authorized to perform: ecs:StopTask on resource: " + STOP.resource();
        assertThat(decide(STOP, "{'Effect':'Allow','Action':'s3:*','Resource':'*'}")
                        .denial(USER, STOP))
                .isEqualTo(start + " because no identity-based policy allows the ecs:StopTask action");
        assertThat(decide(
                                STOP,
                                "{'Effect':'Allow','Action':'*','Resource':'*'}",
                                "{'Sid':'Keep','Effect':'Deny','Action':'*','Resource':'*'}")
                        .denial(USER, STOP))
                .isEqualTo(start + " with an explicit deny in an identity-based policy: p, statement Keep");
    }

    private static String anyStatement(Random random, String effect) {
        List<String> actions = List.of("*", "ecs:*", "ecs:Stop*", "ecs:RunTask", "iam:*");
        List<String> resources = List.of("*", "arn:aws:ecs:*:*:task/prod/*", "arn:aws:ecs:*:*:task/test/*");
        List<String> operators =
                List.of("StringEquals", "StringNotEquals", "StringLikeIfExists", "ForAllValues:StringEquals");
        return "{'Effect':'%s','%sAction':'%s','%sResource':'%s','Condition':{'%s':{'t:k%d':'v%d'}}}"
                .formatted(
                        effect,
                        random.nextInt(4) == 0 ? "Not" : "",
                        actions.get(random.nextInt(5)),
                        random.nextInt(4) == 0 ? "Not" : "",
                        resources.get(random.nextInt(3)),
                        operators.get(random.nextInt(4)),
                        random.nextInt(2),
                        random.nextInt(2));
    }

    @Test
    @Fuzzing
    void aDenyNeverAllowsMoreAnAllowNeverLessAndOrderDoesNotMatter() {
        var random = new Random(Long.getLong("gantry.seed", 1));
        Permission request = STOP.with("t:k0", "v0");
        var seen = EnumSet.noneOf(Effect.class);
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            var statements = new ArrayList<String>();
            for (int i = random.nextInt(4); i >= 0; i--) {
                statements.add(anyStatement(random, random.nextInt(3) == 0 ? "Deny" : "Allow"));
            }
            String all = String.join(",", statements);
            Effect before = decide(request, all).effect();
            seen.add(before);
            assertThat(decide(request, all, anyStatement(random, "Deny")).effect())
                    .isIn(before, EXPLICIT_DENY);
            assertThat(decide(request, all, anyStatement(random, "Allow")).effect())
                    .isIn(before, before == EXPLICIT_DENY ? before : ALLOWED);
            Collections.shuffle(statements, random);
            assertThat(decide(request, String.join(",", statements)).effect()).isEqualTo(before);
        }
        assertThat(seen).hasSize(3);
    }

    @Test
    @Fuzzing
    void wildcardsMatchAsTheEquivalentRegularExpression() {
        var random = new Random(Long.getLong("gantry.seed", 1));
        for (int round = 0; round < Fuzzer.rounds(2_000) * 5; round++) {
            String pattern = random.ints(random.nextInt(6), 0, 4)
                    .mapToObj(i -> "ab*?".substring(i, i + 1))
                    .collect(Collectors.joining());
            String text = random.ints(random.nextInt(7), 0, 2)
                    .mapToObj(i -> "ab".substring(i, i + 1))
                    .collect(Collectors.joining());
            assertThat(Template.parse(pattern, true).matches(text, STOP))
                    .as("%s on %s", pattern, text)
                    .isEqualTo(text.matches(pattern.replace("*", ".*").replace('?', '.')));
        }
    }
}
