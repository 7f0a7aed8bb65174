package io.gantry.common.model;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The validated {@code firelensConfiguration} of a log router. Methods throw {@link IllegalArgumentException} with a
 * message for users, which quotes no option's value.
 *
 * @param type fluentbit or fluentd
 * @param configType file or s3; null without an extra configuration file
 * @param configValue that file's path in the container, or its ARN
 */
public record FirelensOptions(
        String type,
        boolean metadata,
        @Nullable String configType,
        @Nullable String configValue) {
    public static final String DRIVER = "awsfirelens";
    public static final String INCLUDE_PATTERN = "include-pattern";
    public static final String EXCLUDE_PATTERN = "exclude-pattern";
    public static final String BUFFER_LIMIT = "log-driver-buffer-limit";

    /** The options of the driver that are not passed to the output plugin. */
    public static final Set<String> DRIVER_OPTIONS = Set.of(INCLUDE_PATTERN, EXCLUDE_PATTERN, BUFFER_LIMIT);

    public static final String CONFIG_TYPE = "config-file-type";
    private static final String CONFIG_VALUE = "config-file-value";
    private static final String METADATA = "enable-ecs-log-metadata";

    /** Fluent Bit reads 4096 bytes at a time, and takes the rest of a longer line for a new one. */
    private static final int MAX_OPTION_BYTES = 4_000;

    private static final int MAX_BUFFER_LIMIT = 536_870_911;

    /** Stacks repeat a Fluent Bit option, such as Header, by adding spaces or words to its name. */
    private static final Pattern FLUENT_BIT_NAME = Pattern.compile("\\w[\\w .:/-]*");

    /** Also valid in the name of a variable, which secret options need. */
    private static final Pattern PLAIN_NAME = Pattern.compile("(?!@?include$)@?\\w[\\w.-]*");

    private static final Pattern S3_ARN = Pattern.compile("arn:aws[a-z-]*:s3:::[^/]+/.+");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\t]]");

    public static FirelensOptions parse(@Nullable String type, Map<String, String> options) {
        if (type == null || !List.of("fluentbit", "fluentd").contains(type)) {
            throw new IllegalArgumentException("the FireLens type must be fluentbit or fluentd");
        }
        var unknown = new TreeSet<>(options.keySet());
        unknown.removeAll(Set.of(METADATA, CONFIG_TYPE, CONFIG_VALUE));
        require(unknown.isEmpty(), "firelensConfiguration disallows options: " + String.join(", ", unknown));
        options.forEach(FirelensOptions::validateLine);
        String metadata = options.getOrDefault(METADATA, "true");
        require(metadata.matches("(?i)true|false"), METADATA + " must be true or false");
        var parsed = new FirelensOptions(
                type, Boolean.parseBoolean(metadata), options.get(CONFIG_TYPE), options.get(CONFIG_VALUE));
        parsed.validateConfigFile();
        return parsed;
    }

    private void validateConfigFile() {
        require(
                (configType == null) == (configValue == null),
                CONFIG_TYPE + " and " + CONFIG_VALUE + " must be specified together");
        if (configType == null || configValue == null) {
            return;
        }
        require(List.of("file", "s3").contains(configType), CONFIG_TYPE + " must be file or s3");
        require(!configValue.isBlank(), CONFIG_VALUE + " must not be empty");
        require(
                !isFromS3() || S3_ARN.matcher(configValue).matches(),
                CONFIG_VALUE + " must be an ARN such as arn:aws:s3:::bucket/key");
        require(
                !configValue.equals(configPath()),
                CONFIG_VALUE + " must not be " + configPath() + ", which FireLens generates");
    }

    /** Validates the log options of a container that sends to this router. */
    public void validateOutput(Map<String, String> options, Collection<String> secretNames) {
        var names = new TreeSet<>(options.keySet());
        for (String name : secretNames) {
            require(
                    PLAIN_NAME.matcher(name).matches() && !DRIVER_OPTIONS.contains(name),
                    "'" + name + "' cannot be a secret log option");
            // The name appears twice in its line.
            validateLine(name, name);
            names.add(name);
        }
        for (String name : names) {
            require(
                    (isFluentBit() ? FLUENT_BIT_NAME : PLAIN_NAME).matcher(name).matches(),
                    "'" + name + "' is not a valid log option name for " + type);
        }
        options.forEach(FirelensOptions::validateLine);
        String limit = options.getOrDefault(BUFFER_LIMIT, "0");
        require(
                limit.matches("[0-9]{1,9}") && Integer.parseInt(limit) <= MAX_BUFFER_LIMIT,
                BUFFER_LIMIT + " must be an integer from 0 to " + MAX_BUFFER_LIMIT);
        names.removeAll(DRIVER_OPTIONS);
        require(
                names.isEmpty()
                        || secretNames.contains(pluginKey())
                        || !options.getOrDefault(pluginKey(), "").isBlank(),
                "the log option " + pluginKey() + " must name the output plugin of " + type);
    }

    private static void validateLine(String name, @Nullable String value) {
        String text = Objects.requireNonNullElse(value, "");
        require(
                !CONTROL.matcher(text).find(),
                "the option '" + name + "' must not contain line breaks or control characters");
        require(
                (name + text).getBytes(StandardCharsets.UTF_8).length <= MAX_OPTION_BYTES,
                "the option '" + name + "' is longer than " + MAX_OPTION_BYTES + " bytes");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    public boolean isFluentBit() {
        return type.equals("fluentbit");
    }

    public boolean isFromS3() {
        return "s3".equals(configType);
    }

    /** The log option that names the output plugin. */
    public String pluginKey() {
        return isFluentBit() ? "Name" : "@type";
    }

    /** Where the router's image reads its configuration. */
    public String configPath() {
        return isFluentBit() ? "/fluent-bit/etc/fluent-bit.conf" : "/fluentd/etc/fluent.conf";
    }

    /** The extra configuration file's path in the container; null if there is none. */
    public @Nullable String includePath() {
        if (!isFromS3()) {
            return configValue;
        }
        return isFluentBit() ? "/fluent-bit/etc/external.conf" : "/fluentd/etc/external.conf";
    }
}
