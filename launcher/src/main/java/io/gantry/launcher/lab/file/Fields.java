package io.gantry.launcher.lab.file;

import io.gantry.common.config.Amount;
import io.gantry.common.config.MalformedTextException;
import io.gantry.common.config.Yaml;
import io.gantry.launcher.text.Durations;
import io.gantry.launcher.text.Failure;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One mapping of an experiment file. A bad value is a {@link Failure} that names the file, the line and the key. Keys
 * may be spelled {@code error-rate}, {@code error_rate} or {@code errorRate}.
 */
public final class Fields {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}(\\.[0-9]{1,9})?");

    private final String source;
    private final Yaml.Document document;
    private final Map<?, ?> values;
    private final Map<String, String> spellings = new LinkedHashMap<>();
    private final Set<String> known = new LinkedHashSet<>();

    private Fields(String source, Yaml.Document document, Map<?, ?> values) {
        this.source = source;
        this.document = document;
        this.values = values;
        for (Object key : values.keySet()) {
            String written = String.valueOf(key);
            String earlier = spellings.put(normalized(written), written);
            if (earlier != null) {
                throw invalid(written, "repeats " + earlier);
            }
        }
    }

    /** The top-level mapping; {@code source} names the text in messages. */
    public static Fields parse(String source, String text) {
        try {
            Yaml.Document document = Yaml.parseWithLines(source, text);
            if (document.root() instanceof Map<?, ?> root) {
                return new Fields(source, document, root);
            }
            throw new Failure(source + " must have keys such as service, faults and expect.");
        } catch (MalformedTextException malformed) {
            throw new Failure(String.valueOf(malformed.getMessage()), malformed);
        }
    }

    private static String normalized(String key) {
        return key.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    private String written(String key) {
        return spellings.getOrDefault(normalized(key), key);
    }

    private @Nullable Object value(String key) {
        known.add(key);
        Object value = values.get(written(key));
        if (value == null && values.containsKey(written(key))) {
            throw invalid(key, "has no value");
        }
        return value;
    }

    /** The failure for a key; {@code cause} continues a sentence, as in "must be positive". */
    public Failure invalid(String key, String cause) {
        return new Failure(
                "%s, line %d: %s %s.".formatted(source, document.line(values, written(key)), written(key), cause));
    }

    /** The value that one of the other methods returned, unless the key is absent. */
    public <T> T required(String key, @Nullable T value) {
        if (value == null) {
            throw invalid(key, "is missing");
        }
        return value;
    }

    public @Nullable String text(String key) {
        return switch (value(key)) {
            case null -> null;
            case String text -> text;
            default -> throw invalid(key, "must be a single value");
        };
    }

    /** False if the key is absent. */
    public boolean flag(String key) {
        String text = Objects.requireNonNullElse(text(key), "false");
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw invalid(key, "must be true or false, not '%s'".formatted(text));
        };
    }

    public @Nullable Integer integer(String key, int min, int max) {
        String text = text(key);
        if (text == null) {
            return null;
        }
        double number = number(text);
        if (number < min || number > max || number != Math.rint(number)) {
            throw invalid(key, "must be a whole number from %d to %d, not '%s'".formatted(min, max, text));
        }
        return (int) number;
    }

    /** From 0 to 100. The sign is required, because 0.5 could mean 0.5% or 50%. */
    public @Nullable Double percent(String key) {
        String text = text(key);
        if (text == null) {
            return null;
        }
        boolean signed = text.endsWith("%");
        double number = number(signed ? text.substring(0, text.length() - 1).strip() : text);
        if (number < 0 || number > (signed ? 100 : 0)) {
            throw invalid(key, "must be a percentage from 0%% to 100%%, such as 0.5%%, not '%s'".formatted(text));
        }
        return number;
    }

    private static double number(String text) {
        return NUMBER.matcher(text).matches() ? Double.parseDouble(text) : Double.NEGATIVE_INFINITY;
    }

    public @Nullable Duration duration(String key, Duration min, Duration max) {
        String text = text(key);
        if (text == null) {
            return null;
        }
        Duration duration = Amount.duration(text);
        if (duration == null) {
            throw invalid(key, "must be a duration such as 500ms, 10s or 5m, not '%s'".formatted(text));
        }
        if (duration.compareTo(min) < 0 || duration.compareTo(max) > 0) {
            throw invalid(
                    key, "must be from %s to %s, not '%s'".formatted(Durations.span(min), Durations.span(max), text));
        }
        return duration;
    }

    /** A nested mapping; an empty one if the key is absent. */
    public Fields mapping(String key) {
        return switch (value(key)) {
            case null -> new Fields(source, document, Map.of());
            case Map<?, ?> map -> new Fields(source, document, map);
            default -> throw invalid(key, "must have keys and values");
        };
    }

    /** A list of mappings; an empty one if the key is absent. */
    public List<Fields> mappings(String key) {
        Object value = value(key);
        if (value == null) {
            return List.of();
        }
        if (value instanceof List<?> list && list.stream().allMatch(Map.class::isInstance)) {
            return list.stream()
                    .map(item -> new Fields(source, document, (Map<?, ?>) item))
                    .toList();
        }
        throw invalid(key, "must be a list whose items have keys and values, such as \"- kind: kill-task\"");
    }

    /** Rejects the first key that has not been read. */
    public void rejectUnknownKeys() {
        Set<String> read = known.stream().map(this::written).collect(Collectors.toSet());
        for (String key : spellings.values()) {
            if (!read.contains(key)) {
                throw invalid(key, "is not a known key; the keys here are " + String.join(", ", known));
            }
        }
    }
}
