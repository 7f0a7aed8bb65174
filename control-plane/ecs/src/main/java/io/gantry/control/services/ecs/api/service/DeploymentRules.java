package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DeploymentCircuitBreaker;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DeploymentEarlySuccessCriteria;
import software.amazon.awssdk.services.ecs.model.DeploymentStrategy;
import software.amazon.awssdk.services.ecs.model.ThresholdConfiguration;
import software.amazon.awssdk.services.ecs.model.ThresholdType;

/** Validates the deployment configuration of a service, and fills in defaults. */
final class DeploymentRules {
    static final int MAX_PERCENT = 10_000;

    private static final int MAX_ALARMS = 100;
    private static final int MAX_BAKE_MINUTES = 1_440;
    private static final String PATH = "deploymentConfiguration.";

    private DeploymentRules() {}

    /** The default configuration of a new service. */
    static DeploymentConfiguration defaultConfiguration() {
        return DeploymentConfiguration.builder()
                .maximumPercent(200)
                .minimumHealthyPercent(100)
                .strategy(DeploymentStrategy.ROLLING)
                .deploymentCircuitBreaker(each -> each.enable(false).rollback(false))
                .build();
    }

    /** Merges a request's configuration, which may be null, into the previous one, and validates the result. */
    static DeploymentConfiguration merged(DeploymentConfiguration before, @Nullable DeploymentConfiguration given) {
        if (given == null) {
            return before;
        }
        DeploymentConfiguration.Builder merged = before.toBuilder();
        if (given.maximumPercent() != null) {
            merged.maximumPercent(given.maximumPercent());
        }
        if (given.minimumHealthyPercent() != null) {
            merged.minimumHealthyPercent(given.minimumHealthyPercent());
        }
        if (given.deploymentCircuitBreaker() != null) {
            merged.deploymentCircuitBreaker(given.deploymentCircuitBreaker());
        }
        if (given.alarms() != null) {
            merged.alarms(given.alarms());
        }
        if (given.strategy() != null) {
            merged.strategy(given.strategy());
        }
        if (given.bakeTimeInMinutes() != null) {
            merged.bakeTimeInMinutes(given.bakeTimeInMinutes());
        }
        if (given.earlySuccessCriteria() != null) {
            merged.earlySuccessCriteria(given.earlySuccessCriteria());
        }
        DeploymentConfiguration result = StrategyRules.applied(merged, given);
        check(result);
        // A service that is stored with these values can still be updated.
        if (blocksDeployments(result) && !blocksDeployments(before)) {
            throw ApiErrors.invalid(
                    "Both maximumPercent and minimumHealthyPercent cannot be 100 as this will block deployments.");
        }
        return result;
    }

    private static boolean blocksDeployments(DeploymentConfiguration configuration) {
        return Objects.equals(configuration.maximumPercent(), 100)
                && Objects.equals(configuration.minimumHealthyPercent(), 100);
    }

    private static void check(DeploymentConfiguration result) {
        int maximum = result.maximumPercent();
        int minimum = result.minimumHealthyPercent();
        if (minimum < 0 || maximum < 1 || maximum > MAX_PERCENT || minimum > maximum) {
            throw ApiErrors.invalid("minimumHealthyPercent must be at least 0 and not above maximumPercent, which"
                    + " must be between 1 and "
                    + MAX_PERCENT
                    + ".");
        }
        within("bakeTimeInMinutes", result.bakeTimeInMinutes(), 0, MAX_BAKE_MINUTES);
        checkBreaker(result.deploymentCircuitBreaker());
        checkEarly(result.earlySuccessCriteria(), minimum);
        if (hasAlarms(result)
                && (result.alarms().alarmNames().isEmpty()
                        || result.alarms().alarmNames().size() > MAX_ALARMS
                        || result.alarms().alarmNames().contains(null))) {
            throw ApiErrors.invalid(PATH + "alarms.alarmNames must have from 1 to " + MAX_ALARMS + " names.");
        }
    }

    private static boolean hasAlarms(@Nullable DeploymentConfiguration configuration) {
        return configuration != null
                && configuration.alarms() != null
                && Boolean.TRUE.equals(configuration.alarms().enable());
    }

    private static void checkBreaker(@Nullable DeploymentCircuitBreaker breaker) {
        ThresholdConfiguration threshold = breaker == null ? null : breaker.thresholdConfiguration();
        if (threshold == null) {
            return;
        }
        String path = "deploymentCircuitBreaker.thresholdConfiguration.value";
        boolean counts = threshold.type() == ThresholdType.COUNT;
        within(path, threshold.value(), 1, counts ? ServiceRules.MAX_TASKS : 100);
    }

    /**
     * Enabled criteria need all their members.
     *
     * @see <a
     *     href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_DeploymentEarlySuccessCriteria.html">DeploymentEarlySuccessCriteria</a>
     */
    private static void checkEarly(@Nullable DeploymentEarlySuccessCriteria criteria, int minimum) {
        if (criteria == null) {
            return;
        }
        String path = "earlySuccessCriteria.";
        Integer percent = criteria.healthyPercent();
        if (!Boolean.TRUE.equals(criteria.enable())) {
            return;
        }
        required(path + "healthyPercent", percent);
        required(path + "sourceServiceRevisionCleanup", criteria.sourceServiceRevisionCleanupAsString());
        if (percent != null && percent < minimum) {
            throw ApiErrors.invalid(PATH + path + "healthyPercent must not be below minimumHealthyPercent.");
        }
    }

    private static void required(String member, @Nullable Object value) {
        if (value == null) {
            throw ApiErrors.invalid(PATH + member + " can not be null.");
        }
    }

    static void within(String member, @Nullable Integer value, int min, int max) {
        if (value != null && (value < min || value > max)) {
            throw ApiErrors.invalid(PATH + member + " must be between " + min + " and " + max + ".");
        }
    }

    static void within(String member, @Nullable Double value, double min, double max) {
        if (value != null && !(value >= min && value <= max)) {
            throw ApiErrors.invalid(PATH + member + " must be between " + min + " and " + max + ".");
        }
    }
}
