package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;

import io.gantry.common.model.IpRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.HostHeaderConditionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.HttpHeaderConditionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.PathPatternConditionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.QueryStringConditionConfig;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.QueryStringKeyValuePair;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RuleCondition;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SourceIpConditionConfig;

/** Validates the conditions of one rule, and returns them in the form that AWS describes. */
final class ConditionValidator {
    private static final int MAX_VALUES = 5;
    private static final int MAX_WILDCARDS = 6;
    private static final int MAX_VALUE_LENGTH = 128;
    private static final Set<String> REPEATABLE = Set.of("http-header", "query-string");
    private static final Predicate<String> TEXT = matcher("\\P{Cntrl}+");
    private static final Predicate<String> HOST = matcher("[A-Za-z0-9*?._-]+");
    private static final Predicate<String> PATH = matcher("[!-~]+");
    private static final Predicate<String> METHOD = matcher("[A-Z_-]{1,40}");
    private static final Predicate<String> HEADER_NAME = matcher("(?i)(?!host$)[-!#$%&'+.^_`|~0-9a-z]{1,40}");

    private int values;
    private long wildcards;

    private ConditionValidator() {}

    private static Predicate<String> matcher(String pattern) {
        return Pattern.compile(pattern).asMatchPredicate();
    }

    static List<RuleCondition> normalize(List<RuleCondition> conditions) {
        INVALID.unless(!conditions.isEmpty(), "A condition must be specified");
        var validator = new ConditionValidator();
        var fields = new HashSet<String>();
        var normalized = new ArrayList<RuleCondition>();
        for (RuleCondition condition : conditions) {
            normalized.add(validator.condition(condition));
            INVALID.unless(
                    fields.add(condition.field()) || REPEATABLE.contains(condition.field()),
                    "A rule can only have one '%s' condition".formatted(condition.field()));
        }
        return normalized;
    }

    private RuleCondition condition(RuleCondition condition) {
        String field = String.valueOf(condition.field());
        INVALID.unless(countConfigurations(condition) <= 1, "A condition can have only the configuration of its field");
        int before = values;
        RuleCondition.Builder result = RuleCondition.builder().field(field);
        switch (field) {
            case "host-header" -> host(condition, result);
            case "path-pattern" -> path(condition, result);
            case "http-header" -> result.httpHeaderConfig(header(present(condition.httpHeaderConfig(), field)));
            case "query-string" -> result.queryStringConfig(query(present(condition.queryStringConfig(), field)));
            case "http-request-method" -> {
                present(condition.httpRequestMethodConfig(), field).values().forEach(value -> count(value, METHOD));
                result.httpRequestMethodConfig(condition.httpRequestMethodConfig());
            }
            case "source-ip" -> {
                SourceIpConditionConfig config = present(condition.sourceIpConfig(), field);
                ElbRequests.rejectMembers(config, "IpAddressType");
                config.values().forEach(value -> count(value, range -> IpRange.block(range) != null));
                result.sourceIpConfig(config);
            }
            default ->
                throw INVALID.apply(
                        "Condition field '%s' must be one of http-header, http-request-method, host-header, path-pattern, query-string, source-ip"
                                .formatted(field));
        }
        INVALID.unless(values > before, "A '%s' condition must have a value".formatted(field));
        return result.build();
    }

    private static long countConfigurations(RuleCondition condition) {
        return Stream.of(
                        condition.hostHeaderConfig(),
                        condition.pathPatternConfig(),
                        condition.httpHeaderConfig(),
                        condition.httpRequestMethodConfig(),
                        condition.queryStringConfig(),
                        condition.sourceIpConfig())
                .filter(Objects::nonNull)
                .count();
    }

    private static <T> T present(T config, String field) {
        INVALID.unless(config != null, "A '%s' condition must have its configuration".formatted(field));
        return config;
    }

    private void host(RuleCondition condition, RuleCondition.Builder result) {
        HostHeaderConditionConfig config = Objects.requireNonNullElseGet(
                condition.hostHeaderConfig(),
                () -> HostHeaderConditionConfig.builder()
                        .values(condition.values())
                        .regexValues(condition.regexValues())
                        .build());
        patterns(condition, config.values(), config.regexValues(), HOST);
        result.hostHeaderConfig(config).values(config.values());
    }

    private void path(RuleCondition condition, RuleCondition.Builder result) {
        PathPatternConditionConfig config = Objects.requireNonNullElseGet(
                condition.pathPatternConfig(),
                () -> PathPatternConditionConfig.builder()
                        .values(condition.values())
                        .regexValues(condition.regexValues())
                        .build());
        patterns(condition, config.values(), config.regexValues(), PATH);
        result.pathPatternConfig(config).values(config.values());
    }

    private HttpHeaderConditionConfig header(HttpHeaderConditionConfig config) {
        INVALID.unless(
                config.httpHeaderName() != null && HEADER_NAME.test(config.httpHeaderName()),
                "The header name must have 1 to 40 valid characters, no wildcard, and cannot be 'Host'");
        patterns(RuleCondition.builder().build(), config.values(), config.regexValues(), TEXT);
        return config;
    }

    private QueryStringConditionConfig query(QueryStringConditionConfig config) {
        for (QueryStringKeyValuePair pair : config.values()) {
            INVALID.unless(pair.value() != null, "A query string condition must have a value");
            count(pair.value(), TEXT);
            countWildcards(pair.value());
            if (pair.key() != null) {
                validate(pair.key(), TEXT);
                countWildcards(pair.key());
            }
        }
        return config;
    }

    private void patterns(
            RuleCondition condition, List<String> patterns, List<String> expressions, Predicate<String> valid) {
        INVALID.unless(
                (condition.values().isEmpty() || condition.values().equals(patterns))
                        && (condition.regexValues().isEmpty()
                                || condition.regexValues().equals(expressions)),
                "A condition cannot have values that differ from those of its configuration");
        for (String pattern : patterns) {
            count(pattern, valid);
            countWildcards(pattern);
        }
        for (String expression : expressions) {
            count(expression, TEXT);
            RegexValidator.validate(expression);
        }
    }

    private void count(String value, Predicate<String> valid) {
        validate(value, valid);
        values++;
        INVALID.unless(values <= MAX_VALUES, "A rule can only have '%d' condition values".formatted(MAX_VALUES));
    }

    private static void validate(String value, Predicate<String> valid) {
        INVALID.unless(
                value.length() <= MAX_VALUE_LENGTH,
                "A condition value can have %d characters".formatted(MAX_VALUE_LENGTH));
        INVALID.unless(valid.test(value), "Condition value '%s' is not valid for its field".formatted(value));
    }

    private void countWildcards(String pattern) {
        wildcards += pattern.chars().filter(c -> c == '*' || c == '?').count();
        INVALID.unless(wildcards <= MAX_WILDCARDS, "A rule can only have '%d' wildcards".formatted(MAX_WILDCARDS));
    }
}
