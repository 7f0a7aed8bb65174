package io.gantry.control.services.engines.plan;

import io.gantry.control.services.engines.core.Engine;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Validates the parameters of engines, and evaluates their formulas. */
public final class Parameters {
    private static final int MAX_VALUE_LENGTH = 1_024;
    private static final int MAX_PARAMETERS = 200;
    private static final Pattern PRODUCT =
            Pattern.compile("\\{DBInstanceClassMemory(?:\\*([0-9]{1,4}))?/([1-9][0-9]{0,11})}");
    private static final Pattern BOUND = Pattern.compile("(LEAST|GREATEST)\\(([0-9]{1,18}), ?([0-9]{1,18})\\)");
    private static final Set<String> LIBRARIES = Set.of("", "auto_explain", "pg_prewarm", "pg_stat_statements");

    private Parameters() {}

    /** Throws an {@link IllegalArgumentException}. The engine itself validates the values' types and ranges. */
    public static void validate(Engine engine, Map<String, String> parameters) {
        require(parameters.size() <= MAX_PARAMETERS, "A group can set at most " + MAX_PARAMETERS + " parameters.");
        Pattern names = EngineFiles.parameterNames(engine);
        parameters.forEach((name, value) -> {
            require(
                    name.length() <= MAX_VALUE_LENGTH && names.matcher(name).matches(),
                    "The parameter " + name + " is unknown, or cannot be modified in Gantry.");
            require(
                    value.length() <= MAX_VALUE_LENGTH && value.matches("[ -~]*"),
                    "The value of " + name + " must be at most 1,024 printable ASCII characters.");
            require(
                    !evaluate(value, 1).matches(".*(\\{|^(SUM|LEAST|GREATEST)\\().*"),
                    "The formula of "
                            + name
                            + " is not supported. Use {DBInstanceClassMemory*N/M}, alone or in LEAST or GREATEST.");
            require(
                    !name.equalsIgnoreCase("shared_preload_libraries")
                            || Stream.of(value.split(",", -1))
                                    .map(String::strip)
                                    .allMatch(LIBRARIES::contains),
                    "shared_preload_libraries can have only auto_explain, pg_prewarm and pg_stat_statements.");
            require(
                    !name.equalsIgnoreCase("rds.logical_replication") || value.matches("(?i)[01]|on|off|true|false"),
                    "rds.logical_replication must be 0 or 1.");
            // A standby needs senders, and a slot while it is copied.
            require(
                    !name.matches("(?i)max_(wal_senders|replication_slots)") || value.matches("[5-9]|[1-9][0-9]+"),
                    name + " must be a number of at least 5.");
        });
    }

    /** Returns any other value unchanged. */
    public static String evaluate(String value, int memoryMib) {
        String numbers = PRODUCT.matcher(value)
                .replaceAll(found -> Long.toString(((long) memoryMib << 20)
                        * (found.group(1) == null ? 1 : Long.parseLong(found.group(1)))
                        / Long.parseLong(found.group(2))));
        Matcher bound = BOUND.matcher(numbers);
        return bound.matches()
                ? bound.group(
                        (Long.parseLong(bound.group(2)) < Long.parseLong(bound.group(3)))
                                        == bound.group(1).equals("LEAST")
                                ? 2
                                : 3)
                : numbers;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
