package io.gantry.worker.balancer.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.ListenerRule.Condition;
import io.gantry.common.traffic.ListenerRule.Field;
import io.gantry.common.traffic.ListenerRule.Match;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RuleMatcherTest {
    private static RequestHead request(String path) {
        return new RequestHead(
                "GET",
                "WWW.shop.test",
                path,
                "Version=v%31&flag&bad=%z",
                "10.1.2.3",
                name -> name.equalsIgnoreCase("user-agent") ? List.of("curl", "Mobile Safari") : List.of());
    }

    private static ListenerRule rule(String priority, Condition... conditions) {
        return new ListenerRule(
                priority, List.of(conditions), null, null, new ListenerRule.FixedResponse(200, null, ""));
    }

    private static Condition condition(Field field, String... values) {
        return new Condition(
                field,
                Arrays.stream(values)
                        .map(value -> new Match(null, value, false))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "HOST,, *.shop.test, false, true",
        "HOST,, shop.test, false, false",
        "HOST,, ^w+\\.shop, true, true",
        "PATH,, /api/*, false, true",
        "PATH,, /API/*, false, false",
        "PATH,, /api/v?, false, true",
        "PATH,, ^/api$, true, false",
        "METHOD,, GET, false, true",
        "METHOD,, G*, false, false",
        "HEADER, User-Agent, *safari, false, true",
        "HEADER, Other, *, false, false",
        "QUERY, version, V1, false, true",
        "QUERY,, v1, false, true",
        "QUERY, flag, v1, false, false",
        "QUERY, version, v\\*, false, false",
        "SOURCE_IP,, 10.1.0.0/22, false, true",
        "SOURCE_IP,, 10.1.0.0/23, false, false",
        "SOURCE_IP,, 0.0.0.0/0, false, true",
        "SOURCE_IP,, ::/0, false, false"
    })
    void conditionsMatch(Field field, String key, String value, boolean regex, boolean expected) {
        var rules = new RuleMatcher(List.of(rule("1", new Condition(field, List.of(new Match(key, value, regex))))));
        assertThat(rules.match(request("/api/v1")) != null).isEqualTo(expected);
    }

    @Test
    void theFirstRuleWinsThatMeetsAllConditionsWithAnyValue() {
        var rules = new RuleMatcher(List.of(
                rule("1", condition(Field.PATH, "/a"), condition(Field.METHOD, "POST")),
                rule("2", condition(Field.PATH, "/b", "/a")),
                rule("default")));
        assertThat(rules.match(request("/a")).priority()).isEqualTo("2");
        assertThat(rules.match(request("/c")).priority()).isEqualTo("default");
    }

    @Test
    void anotherSpellingOfAPathMeetsTheSameRule() {
        var rules = new RuleMatcher(List.of(rule("1", condition(Field.PATH, "/admin/*"))));
        assertThat(List.of("/%61dmin/", "/x/../admin/y", "/./admin/.", "/../x/%2e%2E/admin/%"))
                .allMatch(path -> rules.match(request(path)) != null);
        assertThat(List.of("/admin/..", "/admin%2Fx")).allMatch(path -> rules.match(request(path)) == null);
    }
}
