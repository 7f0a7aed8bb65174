package io.gantry.control.services.eventbridge.pattern;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.eventbridge.model.Rule;
import software.amazon.awssdk.services.eventbridge.model.Target;

final class EventPatternTest {
    private static boolean matches(String pattern, String event) {
        return EventPattern.parse(pattern.replace('\'', '"')).matches(EventJson.parse(event.replace('\'', '"')));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'a':['x','y']}                                  | {'a':['z','y']}             | {'a':'Y'}
            {'a':[1]}                                        | {'a':1}                     | {'a':'1'}
            {'a':[null]}                                     | {'a':null}                  | {}
            {'a':[{'prefix':'ab'}]}                          | {'a':'abc'}                 | {'a':'Abc'}
            {'a':[{'suffix':{'equals-ignore-case':'.PNG'}}]} | {'a':'x.png'}               | {'a':'ng'}
            {'a':[{'equals-ignore-case':'ab'}]}              | {'a':'AB'}                  | {'a':'abc'}
            {'a':[{'wildcard':'d/*.p\\\\*'}]}                | {'a':'d/x.p*'}              | {'a':'d/x.png'}
            {'a':[{'anything-but':[0,1]}]}                   | {'a':[0,2]}                 | {'a':0}
            {'a':[{'anything-but':'x'}]}                     | {'a':'y'}                   | {}
            {'a':[{'anything-but':{'prefix':['x','y']}}]}    | {'a':'zx'}                  | {'a':'yz'}
            {'a':[{'anything-but':{'wildcard':'*/lib/*'}}]}  | {'a':'/bin/x'}              | {'a':'/lib/x'}
            {'a':[{'numeric':['>',0,'<=',5]}]}               | {'a':5.0}                   | {'a':0}
            {'a':[{'numeric':['=',300]}]}                    | {'a':3e2}                   | {'a':'300'}
            {'a':[{'cidr':'10.0.0.0/24'}]}                   | {'a':'10.0.0.255'}          | {'a':'10.0.1.0'}
            {'a':[{'cidr':'2001:db8::/32'}]}                 | {'a':'2001:db8::1'}         | {'a':'host'}
            {'a':[{'exists':true}]}                          | {'a':null}                  | {'a':{'b':1}}
            {'a':{'b':[{'exists':false}]}}                   | {}                          | {'a':[{'c':1},{'b':1}]}
            {'a':{'b':[1],'c':[2]}}                          | {'a':[{},{'b':1,'c':2}]}    | {'a':[{'b':1},{'c':2}]}
            {'a.b':[1]}                                      | {'a':{'b':1}}               | {'b':1}
            {'a':{'b':[1]}}                                  | {'a.b':1}                   | {'b':1}
            {'c':[3],'$or':[{'a':[1]},{'b':[2]}]}            | {'b':2,'c':3}               | {'a':1}
            """)
    void distinguishes(String pattern, String matching, String other) {
        assertThat(matches(pattern, matching)).isTrue();
        assertThat(matches(pattern, other)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{}",
                "{'a':1}",
                "{'a':[]}",
                "{'a':[[1]]}",
                "{'a':[{'regex':'x'}]}",
                "{'a':[{'prefix':1}]}",
                "{'a':[{'wildcard':'**'}]}",
                "{'a':[{'numeric':['<',5,'>',0]}]}",
                "{'a':[{'cidr':'10.0.0.0/33'}]}",
                "{'$or':[{'a':[1]}]}",
                "{'a':[1]} x"
            })
    void rejects(String pattern) {
        assertThatIllegalArgumentException().isThrownBy(() -> matches(pattern, "{}"));
    }

    @Test
    @Fuzzing
    void aMutatedPatternMatchesOrIsRejected() {
        var random = new Random(1);
        List<String> values = List.of(
                "1",
                "1e999",
                "'x'",
                "'>'",
                "'*'",
                "'::/0'",
                "null",
                "true",
                "[]",
                "{}",
                "[%s]",
                "[%s,%s]",
                "[%s,%s,%s,%s]",
                "{'a':%s}",
                "{'$or':%s}",
                "{'a.':%s}",
                "{'prefix':%s}",
                "{'numeric':%s}",
                "{'anything-but':%s}",
                "{'cidr':%s}",
                "{'exists':%s}",
                "{'wildcard':%s}");
        for (int round = 0; round < Fuzzer.rounds(3_000); round++) {
            String pattern = "{'a':[%s]}";
            for (int step = 0; pattern.contains("%s"); step++) {
                pattern = pattern.replaceFirst(
                        "%s", Matcher.quoteReplacement(values.get(random.nextInt(step < 20 ? values.size() : 8))));
            }
            boolean alone;
            try {
                alone = matches(pattern, "{'a':'x'}");
            } catch (IllegalArgumentException e) {
                assertThat(e).as(pattern).isExactlyInstanceOf(IllegalArgumentException.class);
                continue;
            }
            assertThat(matches("{'$or':[{'b':[1]}," + pattern + "]}", "{'a':['x'],'b':2}"))
                    .as(pattern)
                    .isEqualTo(alone);
        }
    }

    @Test
    @Fuzzing
    void anyTextStaysTextInATemplate() {
        var random = new Random(2);
        String alphabet = "\"\\<>v${}\n,é";
        Target target = Target.builder()
                .inputTransformer(t -> t.inputPathsMap(Map.of("v", "$.list[0].text", "all", "$.list[*].text"))
                        .inputTemplate("[<v>, \"\\\"<v>\", <all>]"))
                .build();
        for (int round = 0; round < Fuzzer.rounds(500); round++) {
            String text = random.ints(6, 0, alphabet.length())
                    .mapToObj(i -> alphabet.substring(i, i + 1))
                    .collect(Collectors.joining());
            var event = EventJson.object();
            event.putArray("list").addObject().put("text", text);
            var input = EventJson.parse(
                    TargetInput.of(target, Rule.builder().name("r").arn("arn").build(), event, 0));
            assertThat(Stream.of("/0", "/1", "/2/0").map(path -> input.at(path).stringValue()))
                    .containsExactly(text, '"' + text, text);
        }
    }
}
