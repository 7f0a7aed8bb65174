package io.gantry.control.services.ecs.core.gate;

import io.gantry.control.aws.core.Limit;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The request rate limits of ECS's API.
 *
 * @param limits of the classes that have one
 */
public record Throttling(Map<ActionClass, Limit> limits) {
    /** No limits. */
    public static final Throttling OFF = new Throttling(Map.of());

    private static final Pattern ECS = Pattern.compile("ecs(?:\\*([0-9]{1,4}(?:\\.[0-9]{1,4})?))?");
    private static final Pattern OWN = Pattern.compile("([a-z-]+)=([1-9][0-9]{0,5})/([0-9]{1,6}(?:\\.[0-9]{1,3})?)");

    public Throttling {
        limits = Map.copyOf(limits);
    }

    /**
     * One part of the setting: {@code off}, {@code ecs}, {@code ecs*0.5} or {@code service-modify=50/5}.
     *
     * @throws IllegalArgumentException that says what was expected
     */
    public static Throttling parse(String text) {
        if (text.equals("off")) {
            return OFF;
        }
        Matcher ecs = ECS.matcher(text);
        Matcher own = OWN.matcher(text);
        double figure = ecs.matches()
                ? ecs.group(1) == null ? 1 : Double.parseDouble(ecs.group(1))
                : own.matches() ? Double.parseDouble(own.group(3)) : 0;
        if (figure <= 0) {
            throw new IllegalArgumentException(
                    "expected off, ecs, ecs*0.5 or class=burst/second such as service-modify=50/5");
        }
        return ecs.matches()
                ? ofEcs(figure)
                : new Throttling(Map.of(actions(own.group(1)), new Limit(Integer.parseInt(own.group(2)), figure)));
    }

    private static Throttling ofEcs(double factor) {
        var limits = new EnumMap<ActionClass, Limit>(ActionClass.class);
        for (ActionClass each : ActionClass.values()) {
            limits.put(each, each.limit().times(factor));
        }
        return new Throttling(limits);
    }

    private static ActionClass actions(String key) {
        ActionClass actions = ActionClass.ofKey(key);
        if (actions == null) {
            throw new IllegalArgumentException("there is no class "
                    + key
                    + "; there are "
                    + Arrays.stream(ActionClass.values()).map(ActionClass::key).collect(Collectors.joining(", ")));
        }
        return actions;
    }

    /** All parts together; of two limits for one class the later one counts. */
    public static Throttling of(List<Throttling> parts) {
        var limits = new EnumMap<ActionClass, Limit>(ActionClass.class);
        parts.forEach(part -> limits.putAll(part.limits));
        return new Throttling(limits);
    }
}
