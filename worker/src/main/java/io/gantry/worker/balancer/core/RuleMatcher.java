package io.gantry.worker.balancer.core;

import com.google.re2j.Pattern;
import io.gantry.common.check.Check;
import io.gantry.common.model.IpRange;
import io.gantry.common.model.Re2Stack;
import io.gantry.common.model.Wildcard;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.ListenerRule.Condition;
import io.gantry.common.traffic.ListenerRule.Field;
import io.gantry.common.traffic.ListenerRule.Match;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds the first rule of a listener whose conditions a request meets. */
public final class RuleMatcher {
    private record Compiled(ListenerRule rule, Predicate<RequestHead> applies) {}

    private final List<Compiled> rules;

    public RuleMatcher(List<ListenerRule> rules) {
        this.rules = rules.stream()
                .map(rule -> new Compiled(
                        rule,
                        rule.conditions().stream()
                                .map(RuleMatcher::compile)
                                .reduce(Predicate::and)
                                .orElse(_ -> true)))
                .toList();
    }

    public @Nullable ListenerRule match(RequestHead sent) {
        var request = new RequestHead(
                sent.method(),
                sent.host(),
                Uris.normalizePath(sent.path()),
                sent.query(),
                sent.sourceAddress(),
                sent.headers());
        for (Compiled each : rules) {
            if (each.applies().test(request)) {
                return each.rule();
            }
        }
        return null;
    }

    private static Predicate<RequestHead> compile(Condition condition) {
        return condition.values().stream()
                .map(match -> compile(condition.field(), match))
                .reduce(Predicate::or)
                .orElse(_ -> false);
    }

    private static Predicate<RequestHead> compile(Field field, Match match) {
        Predicate<String> value = pattern(match, field != Field.PATH);
        return switch (field) {
            case HOST -> request -> value.test(request.host());
            case PATH -> request -> value.test(request.path());
            case METHOD -> request -> match.value().equals(request.method());
            case HEADER -> {
                String name = Objects.requireNonNull(match.key());
                yield request -> request.headers().apply(name).stream().anyMatch(value);
            }
            case QUERY -> {
                Predicate<String> key = Wildcard.RULE.compile(match.key() == null ? "*" : match.key(), true);
                yield request -> hasParameter(request.query(), key, value);
            }
            case SOURCE_IP -> inBlock(match.value());
        };
    }

    private static Predicate<String> pattern(Match match, boolean ignoreCase) {
        if (!match.regex()) {
            return Wildcard.RULE.compile(match.value(), ignoreCase);
        }
        Pattern pattern = Pattern.compile(match.value(), ignoreCase ? Pattern.CASE_INSENSITIVE : 0);
        return text -> Re2Stack.match(() -> pattern.matcher(text).find());
    }

    private static boolean hasParameter(String query, Predicate<String> key, Predicate<String> value) {
        if (query.isEmpty()) {
            return false;
        }
        for (String parameter : query.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            if (key.test(Uris.decode(parts[0], _ -> true))
                    && value.test(parts.length == 2 ? Uris.decode(parts[1], _ -> true) : "")) {
                return true;
            }
        }
        return false;
    }

    private static Predicate<RequestHead> inBlock(String cidr) {
        IpRange range = Check.present(IpRange.block(cidr), cidr);
        return request -> range.contains(IpRange.lenient(request.sourceAddress()));
    }
}
