package io.gantry.control.services.ecs.api.definition;

import io.gantry.common.model.AwsLogsOptions;
import io.gantry.common.model.FirelensOptions;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.ValidationErrors;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;

/**
 * Validates a container's log configuration. As in ECS, a driver accepts only the options that it knows, so that
 * mistakes are found before a task starts.
 *
 * @see <a href="https://docs.docker.com/engine/logging/configure/">Docker's logging drivers</a>
 */
final class LogRules {
    private static final Pattern BUFFER_SIZE = Pattern.compile("(?i)[0-9]+ ?([kmg]i?)?b?");

    private static final Set<String> ALL =
            Set.of("mode", "max-buffer-size", "tag", "labels", "labels-regex", "env", "env-regex");

    private static final Map<String, Set<String>> OPTIONS = Map.of(
            AwsLogsOptions.DRIVER,
            AwsLogsOptions.NAMES,
            "json-file",
            Set.of("max-size", "max-file", "compress"),
            "journald",
            Set.of(),
            "syslog",
            Set.of(
                    "syslog-address",
                    "syslog-facility",
                    "syslog-format",
                    "syslog-tls-ca-cert",
                    "syslog-tls-cert",
                    "syslog-tls-key",
                    "syslog-tls-skip-verify"),
            "gelf",
            Set.of(
                    "gelf-address",
                    "gelf-compression-type",
                    "gelf-compression-level",
                    "gelf-tcp-max-reconnect",
                    "gelf-tcp-reconnect-delay"),
            "fluentd",
            Set.of(
                    "fluentd-address",
                    "fluentd-async",
                    "fluentd-async-connect",
                    "fluentd-async-reconnect-interval",
                    "fluentd-buffer-limit",
                    "fluentd-max-retries",
                    "fluentd-read-timeout",
                    "fluentd-request-ack",
                    "fluentd-retry-wait",
                    "fluentd-sub-second-precision",
                    "fluentd-write-timeout"),
            "splunk",
            Set.of(
                    "splunk-token",
                    "splunk-url",
                    "splunk-source",
                    "splunk-sourcetype",
                    "splunk-index",
                    "splunk-capath",
                    "splunk-caname",
                    "splunk-insecureskipverify",
                    "splunk-format",
                    "splunk-verify-connection",
                    "splunk-gzip",
                    "splunk-gzip-level",
                    "splunk-index-acknowledgment"));

    private static final Map<String, Set<String>> REQUIRED = Map.of(
            "splunk",
            Set.of("splunk-token", "splunk-url"),
            AwsLogsOptions.DRIVER,
            Set.of(AwsLogsOptions.GROUP, AwsLogsOptions.REGION));

    private LogRules() {}

    static void check(@Nullable LogConfiguration logging, ValidationErrors errors) {
        if (logging == null) {
            return;
        }
        String driver = logging.logDriverAsString();
        if (FirelensOptions.DRIVER.equals(driver)) {
            // Its options depend on the router; FirelensRules validates them.
            return;
        }
        Set<String> known = OPTIONS.get(driver);
        if (known == null) {
            throw errors.unsupported("logConfiguration.logDriver", driver);
        }
        var given = new TreeSet<>(logging.options().keySet());
        logging.secretOptions().forEach(option -> given.add(option.name()));
        var unknown = new TreeSet<>(given);
        boolean awslogs = driver.equals(AwsLogsOptions.DRIVER);
        if (!awslogs) {
            unknown.removeAll(ALL);
        }
        unknown.removeAll(known);
        if (!unknown.isEmpty()) {
            throw ApiErrors.client("Log driver " + driver + " disallows options: " + String.join(", ", unknown));
        }
        var missing = new TreeSet<>(REQUIRED.getOrDefault(driver, Set.of()));
        missing.removeAll(given);
        if (!missing.isEmpty()) {
            throw ApiErrors.client("Log driver " + driver + " requires options: " + String.join(", ", missing));
        }
        delivery(driver, logging.options());
        if (awslogs) {
            try {
                AwsLogsOptions.validate(logging.options());
            } catch (IllegalArgumentException invalid) {
                throw ApiErrors.client("Log driver awslogs " + invalid.getMessage());
            }
        }
    }

    private static void delivery(String driver, Map<String, String> options) {
        String mode = options.getOrDefault("mode", "blocking");
        if (!Set.of("blocking", "non-blocking").contains(mode)) {
            throw ApiErrors.client(
                    "Log driver " + driver + " option 'mode' must be 'blocking' or 'non-blocking': '" + mode + "'.");
        }
        String size = options.get("max-buffer-size");
        if (size != null && !BUFFER_SIZE.matcher(size).matches()) {
            throw ApiErrors.client(
                    "Log driver " + driver + " option 'max-buffer-size' must be a size such as '10m': '" + size + "'.");
        }
        // ECS's default mode is non-blocking. Gantry's own driver takes the size as asking for that.
        boolean implied = driver.equals(AwsLogsOptions.DRIVER) && !options.containsKey("mode");
        if (size != null && !mode.equals("non-blocking") && !implied) {
            throw ApiErrors.client(
                    "Log driver " + driver + " option 'max-buffer-size' needs 'mode' to be 'non-blocking'.");
        }
    }
}
