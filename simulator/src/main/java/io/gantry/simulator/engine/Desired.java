package io.gantry.simulator.engine;

import io.gantry.common.check.Check;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The variables of a desired state that the models act on. */
record Desired(
        boolean isPrimary,
        boolean initialize,
        boolean hasStandby,
        boolean synchronous,
        String standbyName,
        String primaryAddress,
        String start) {
    private static final Pattern ASSIGNMENT = Pattern.compile("^(\\w+)='([^'\n]*)'$", Pattern.MULTILINE);

    /** Reads the shell assignments that a probe carries. */
    static Desired parse(String text) {
        Map<String, String> values = ASSIGNMENT
                .matcher(text)
                .results()
                .collect(Collectors.toMap(each -> each.group(1), each -> each.group(2)));
        UnaryOperator<String> value = name -> Check.present(values.get(name), name);
        return new Desired(
                value.apply("role").equals("primary"),
                Boolean.parseBoolean(value.apply("initialize")),
                Boolean.parseBoolean(value.apply("has_standby")),
                Boolean.parseBoolean(value.apply("synchronous")),
                value.apply("standby_name"),
                value.apply("primary_address"),
                value.apply("start"));
    }
}
