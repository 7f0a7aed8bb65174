package io.gantry.control.services.ecs.core.gate;

import io.gantry.control.aws.core.Limit;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Operations of ECS that share a limit, with the limits of ECS. Operations that ECS's list leaves out are with those
 * that are closest to them.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/request-throttling.html">Request throttling
 *     for the Amazon ECS API</a>
 */
@SuppressWarnings("ImmutableEnumChecker") // its limit never changes
public enum ActionClass {
    CLUSTER_MODIFY(20, 1),
    CLUSTER_READ(50, 20),
    TASK_DEFINITION_MODIFY(20, 1),
    TASK_DEFINITION_READ(50, 20),
    TASK_DEFINITION_DELETE(5, 1),
    CAPACITY_PROVIDER_MODIFY(10, 1),
    CAPACITY_PROVIDER_READ(50, 20),
    TAG_MODIFY(20, 10),
    TAG_READ(50, 20),
    SETTING_MODIFY(10, 1),
    SETTING_READ(50, 20),
    CLUSTER_RESOURCE_MODIFY(100, 40),
    CLUSTER_RESOURCE_READ(100, 20),
    AGENT_MODIFY(200, 120),
    SERVICE_MODIFY(50, 5),
    SERVICE_READ(100, 20),
    SERVICE_DEPLOYMENT_READ(50, 20),
    SERVICE_REVISION_READ(50, 20),
    TASK_PROTECTION(200, 80),
    NAMESPACE_READ(10, 1);

    private final Limit limit;

    ActionClass(int burst, int perSecond) {
        this.limit = new Limit(burst, perSecond);
    }

    /** That of ECS. */
    public Limit limit() {
        return limit;
    }

    /** As settings name it, such as {@code service-modify}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The class of that name; null if there is none. */
    public static @Nullable ActionClass ofKey(String key) {
        return Arrays.stream(values())
                .filter(each -> each.key().equals(key))
                .findFirst()
                .orElse(null);
    }
}
