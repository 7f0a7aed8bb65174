package io.gantry.common.model;

import com.google.re2j.Pattern;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The options of the awslogs log driver.
 *
 * @param eventStart matches the first line of each event; null if every line is an event
 * @param maxBufferBytes null unless the options ask for non-blocking mode
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_LogConfiguration.html">LogConfiguration</a>
 */
public record AwsLogsOptions(
        String group,
        String region,
        @Nullable String streamPrefix,
        boolean createGroup,
        @Nullable Pattern eventStart,
        @Nullable Long maxBufferBytes) {
    public static final String DRIVER = "awslogs";

    /** Only Gantry's worker has it: Amazon's agent would send the logs to AWS. */
    public static final String CAPABILITY = "gantry.capability.awslogs";

    public static final String GROUP = "awslogs-group";
    public static final String REGION = "awslogs-region";
    public static final String STREAM_PREFIX = "awslogs-stream-prefix";
    public static final String CREATE_GROUP = "awslogs-create-group";
    private static final String DATETIME_FORMAT = "awslogs-datetime-format";
    private static final String MULTILINE_PATTERN = "awslogs-multiline-pattern";
    private static final String MODE = "mode";
    private static final String MAX_BUFFER_SIZE = "max-buffer-size";
    public static final Set<String> NAMES = Set.of(
            GROUP, REGION, STREAM_PREFIX, CREATE_GROUP, DATETIME_FORMAT, MULTILINE_PATTERN, MODE, MAX_BUFFER_SIZE);

    private static final int MAX_PATTERN_LENGTH = 1024;

    /** Covers what release 0.2.0 has registered. */
    private static final int MAX_STORED_PATTERN_SIZE = 250_000;

    private static final Set<String> TRUE = Set.of("1", "t", "true");
    private static final Set<String> FALSE = Set.of("", "0", "f", "false");
    private static final String MONTHS =
            "January|February|March|April|May|June|July|August|September|October|November|December";

    /**
     * Parses the options of a log configuration.
     *
     * @throws IllegalArgumentException with a message that starts with the invalid option
     */
    public static AwsLogsOptions parse(Map<String, String> options) {
        return parse(options, MAX_STORED_PATTERN_SIZE);
    }

    /** Throws as {@link #parse} does, with the lower limit of a new task definition. */
    public static void validate(Map<String, String> options) {
        var _ = parse(options, BoundedPattern.MAX_RE2_SIZE);
    }

    private static AwsLogsOptions parse(Map<String, String> options, int maxPatternSize) {
        String prefix = options.getOrDefault(STREAM_PREFIX, "");
        return new AwsLogsOptions(
                matching(
                        options,
                        GROUP,
                        "[.\\-_/#A-Za-z0-9]{1,512}",
                        "a log group name of 1 to 512 letters, digits and . - _ / #"),
                matching(options, REGION, "[a-z][a-z0-9-]{0,62}", "a region such as 'us-east-1'"),
                prefix.isEmpty()
                        ? null
                        : matching(options, STREAM_PREFIX, "[^:*]{1,400}", "at most 400 characters without : and *"),
                createGroup(options.getOrDefault(CREATE_GROUP, "")),
                eventStart(options, maxPatternSize),
                "non-blocking"
                                .equals(options.getOrDefault(
                                        MODE, options.containsKey(MAX_BUFFER_SIZE) ? "non-blocking" : ""))
                        ? maxBufferBytes(options)
                        : null);
    }

    /** Whether the container must wait for the delivery of its output. As in ECS, that is not the default. */
    public static boolean isBlocking(Map<String, String> options) {
        return "blocking".equals(options.get(MODE));
    }

    /** The name of a container's log stream; without a prefix, ECS uses the container's id. */
    public String stream(String containerName, String taskArn, String runtimeId) {
        return stream(streamPrefix, containerName, taskArn, runtimeId);
    }

    public static String stream(@Nullable String streamPrefix, String containerName, String taskArn, String runtimeId) {
        String taskId = taskArn.substring(taskArn.lastIndexOf('/') + 1);
        return streamPrefix == null ? runtimeId : streamPrefix + '/' + containerName + '/' + taskId;
    }

    private static String matching(Map<String, String> options, String name, String regex, String expected) {
        String value = options.getOrDefault(name, "");
        if (!Pattern.matches(regex, value)) {
            throw invalid(name, expected, value);
        }
        return value;
    }

    private static boolean createGroup(String value) {
        String lower = value.toLowerCase(Locale.ROOT);
        if (!TRUE.contains(lower) && !FALSE.contains(lower)) {
            throw invalid(CREATE_GROUP, "'true' or 'false'", value);
        }
        return TRUE.contains(lower);
    }

    private static long maxBufferBytes(Map<String, String> options) {
        String size = options.containsKey(MAX_BUFFER_SIZE)
                ? matching(options, MAX_BUFFER_SIZE, "(?i)\\d{1,9} ?([kmg]i?)?b?", "a size such as '10m'")
                : "10m";
        String unit = size.replaceAll("[\\d ]", "").toLowerCase(Locale.ROOT) + 'b';
        return Long.parseLong(size.replaceAll("\\D", "")) << (10 * "bkmg".indexOf(unit.charAt(0)));
    }

    /** As in ECS, the datetime format takes precedence over the multiline pattern. */
    private static @Nullable Pattern eventStart(Map<String, String> options, int maxSize) {
        boolean datetime = !options.getOrDefault(DATETIME_FORMAT, "").isEmpty();
        String name = datetime ? DATETIME_FORMAT : MULTILINE_PATTERN;
        String value = options.getOrDefault(name, "");
        if (value.isEmpty()) {
            return null;
        }
        if (value.length() > MAX_PATTERN_LENGTH) {
            throw new IllegalArgumentException(
                    "option '%s' is longer than %d characters.".formatted(name, MAX_PATTERN_LENGTH));
        }
        try {
            return BoundedPattern.compileRe2(datetime ? datetimeRegex(value) : value, maxSize);
        } catch (BoundedPattern.RejectedException rejected) {
            throw invalid(name, "a regular expression (this one " + rejected.getMessage() + ")", value);
        }
    }

    /** Text between the strftime codes is a regular expression, as in Docker's driver. */
    private static String datetimeRegex(String format) {
        var regex = new StringBuilder();
        int at = 0;
        while (at < format.length()) {
            char next = format.charAt(at++);
            if (next == '%' && at < format.length()) {
                regex.append("(?:")
                        .append(codeRegex(format.charAt(at++), format))
                        .append(')');
            } else {
                regex.append(next);
            }
        }
        return regex.toString();
    }

    private static String codeRegex(char code, String format) {
        return switch (code) {
            case 'a' -> "Mon|Tue|Wed|Thu|Fri|Sat|Sun";
            case 'A' -> "(?:Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day";
            case 'w' -> "[0-6]";
            case 'd' -> "0[1-9]|[12]\\d|3[01]";
            case 'b' -> MONTHS.replaceAll("(\\w{3})\\w*", "$1");
            case 'B' -> MONTHS;
            case 'm' -> "0[1-9]|1[0-2]";
            case 'Y' -> "\\d{4}";
            case 'y' -> "\\d{2}";
            case 'H' -> "[01]\\d|2[0-3]";
            case 'I' -> "0\\d|1[0-2]";
            case 'p' -> "[AP]M";
            case 'M', 'S' -> "[0-5]\\d";
            case 'f' -> "\\d{6}";
            case 'L' -> "\\.\\d{3}";
            case 'z' -> "[+-]\\d{4}";
            case 'Z' -> "[A-Z]{1,4}T";
            case 'j' -> "[0-3]\\d\\d";
            default -> throw invalid(DATETIME_FORMAT, "a format without the unknown code %" + code, format);
        };
    }

    private static IllegalArgumentException invalid(String name, String expected, String value) {
        return new IllegalArgumentException("option '%s' must be %s: '%s'.".formatted(name, expected, value));
    }
}
