package io.gantry.control.services.lambda.core;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.lambda.model.AliasConfiguration;
import software.amazon.awssdk.services.lambda.model.FunctionEventInvokeConfig;

/**
 * A function.
 *
 * @param lastVersion numbers are not used again
 * @param statements those of the policies of the function and all its qualifiers, in JSON, by {@code qualifier/id}
 * @param invokeConfigs by qualifier
 */
public record FunctionRow(
        FunctionRevision latest,
        int lastVersion,
        @Nullable Integer reservedConcurrency,
        Map<String, AliasConfiguration> aliases,
        Map<String, String> statements,
        Map<String, FunctionEventInvokeConfig> invokeConfigs) {
    /** Keeps one function from filling the workers, unless it reserves more. */
    public static final int DEFAULT_CONCURRENCY = 16;

    public FunctionRow {
        aliases = Collections.unmodifiableMap(new TreeMap<>(aliases));
        statements = Collections.unmodifiableMap(new TreeMap<>(statements));
        invokeConfigs = Collections.unmodifiableMap(new TreeMap<>(invokeConfigs));
    }

    public static FunctionRow of(FunctionRevision latest) {
        return new FunctionRow(latest, 0, null, Map.of(), Map.of(), Map.of());
    }

    public static Map<String, Double> weights(AliasConfiguration alias) {
        return alias.routingConfig() == null ? Map.of() : alias.routingConfig().additionalVersionWeights();
    }

    public int concurrency() {
        return Objects.requireNonNullElse(reservedConcurrency, DEFAULT_CONCURRENCY);
    }

    /** The policy of the statements whose keys have a prefix; null if there are none. */
    public @Nullable String policy(String prefix) {
        String joined = statements.entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .map(Map.Entry::getValue)
                .collect(Collectors.joining(","));
        return joined.isEmpty()
                ? null
                : "{\"Version\":\"2012-10-17\",\"Id\":\"default\",\"Statement\":[" + joined + "]}";
    }

    FunctionRow withEditedStatements(UnaryOperator<String> edit) {
        var changed = new TreeMap<>(statements);
        changed.replaceAll((_, json) -> edit.apply(json));
        return new FunctionRow(latest, lastVersion, reservedConcurrency, aliases, changed, invokeConfigs);
    }

    public FunctionRow with(FunctionRevision next, int version) {
        return new FunctionRow(next, version, reservedConcurrency, aliases, statements, invokeConfigs);
    }

    public FunctionRow withConcurrency(@Nullable Integer reserved) {
        return new FunctionRow(latest, lastVersion, reserved, aliases, statements, invokeConfigs);
    }

    public FunctionRow withAlias(AliasConfiguration alias) {
        return new FunctionRow(
                latest, lastVersion, reservedConcurrency, put(aliases, alias.name(), alias), statements, invokeConfigs);
    }

    /** Null removes it, as in the next method. */
    public FunctionRow withStatement(String key, @Nullable String json) {
        return new FunctionRow(
                latest, lastVersion, reservedConcurrency, aliases, put(statements, key, json), invokeConfigs);
    }

    public FunctionRow withInvokeConfig(String qualifier, @Nullable FunctionEventInvokeConfig config) {
        return new FunctionRow(
                latest, lastVersion, reservedConcurrency, aliases, statements, put(invokeConfigs, qualifier, config));
    }

    /** Removes all that belongs to an alias or version. */
    public FunctionRow without(String qualifier) {
        var kept = new TreeMap<>(statements);
        kept.keySet().removeIf(key -> key.startsWith(qualifier + '/'));
        return new FunctionRow(
                latest,
                lastVersion,
                reservedConcurrency,
                put(aliases, qualifier, null),
                kept,
                put(invokeConfigs, qualifier, null));
    }

    private static <V> Map<String, V> put(Map<String, V> map, String key, @Nullable V value) {
        var changed = new TreeMap<>(map);
        changed.compute(key, (_, _) -> value);
        return changed;
    }
}
