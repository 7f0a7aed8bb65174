package io.gantry.control.kernel.state;

import io.gantry.common.model.HostGuarantee;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What an installation was configured to do and all nodes have to do alike. It comes through the log, like time: the
 * leader proposes what its configuration says.
 *
 * @param stoppedTaskRetentionMillis how long stopped tasks can still be described; counts for tasks that stop from then
 *     on
 * @param disconnectedAfterMillis how long a worker of ours may be silent before it counts as disconnected
 * @param lostAfterMillis how long before tasks that are placed from then on are lost, unless their service or cluster
 *     says otherwise; {@link DisconnectPolicy#NEVER}, or from 10 s to 24 h
 * @param keepReturned whether a task goes on if its worker returns before it has been replaced
 * @param quotas the maxima that the operator has set, by name; null for none. See {@link Quotas}
 * @param selectiveFencing whether only the tasks that must not run twice are fenced. If neither this nor
 *     {@code keepReturned} is set, as before feature level 3, all service tasks are
 * @param requiredGuarantees those that a task is not placed without, if it asks for them; null for none
 * @param trafficEncryption whether workers encrypt the traffic between them; null if no node has ever said. A leader
 *     that does not say keeps it
 * @param awsEndpoints whether the SDKs of tasks with a role call the installation; kept likewise
 * @param awsTiming true if deployments and load balancers wait for AWS's timers; null if they act as soon as they can
 */
public record Policy(
        long stoppedTaskRetentionMillis,
        long disconnectedAfterMillis,
        long lostAfterMillis,
        boolean keepReturned,
        @Nullable Map<String, Integer> quotas,
        boolean selectiveFencing,
        @Nullable List<HostGuarantee> requiredGuarantees,
        @Nullable Boolean trafficEncryption,
        @Nullable Boolean awsEndpoints,
        @Nullable Boolean awsTiming) {

    private static final long RETENTION_MILLIS = 60L * 60 * 1000;
    private static final long DISCONNECTED_MILLIS = 15_000;
    private static final long LOST_MILLIS = 60_000;

    /** As ECS does at the least. */
    public static final Policy DEFAULT = new Policy(RETENTION_MILLIS);

    /** All but the retention as usual. */
    public Policy(long stoppedTaskRetentionMillis) {
        this(stoppedTaskRetentionMillis, DISCONNECTED_MILLIS, LOST_MILLIS, false);
    }

    /** With the default quotas. */
    public Policy(
            long stoppedTaskRetentionMillis, long disconnectedAfterMillis, long lostAfterMillis, boolean keepReturned) {
        this(
                stoppedTaskRetentionMillis,
                disconnectedAfterMillis,
                lostAfterMillis,
                keepReturned,
                null,
                false,
                null,
                null,
                null,
                null);
    }

    public Policy withQuotas(Map<String, Integer> changed) {
        return new Policy(
                stoppedTaskRetentionMillis,
                disconnectedAfterMillis,
                lostAfterMillis,
                keepReturned,
                changed,
                selectiveFencing,
                requiredGuarantees,
                trafficEncryption,
                awsEndpoints,
                awsTiming);
    }

    public Policy withSelectiveFencing(boolean selective) {
        return new Policy(
                stoppedTaskRetentionMillis,
                disconnectedAfterMillis,
                lostAfterMillis,
                keepReturned,
                quotas,
                selective,
                requiredGuarantees,
                trafficEncryption,
                awsEndpoints,
                awsTiming);
    }

    public Policy withRequiredGuarantees(List<HostGuarantee> required) {
        return new Policy(
                stoppedTaskRetentionMillis,
                disconnectedAfterMillis,
                lostAfterMillis,
                keepReturned,
                quotas,
                selectiveFencing,
                required,
                trafficEncryption,
                awsEndpoints,
                awsTiming);
    }

    public Policy withTrafficEncryption(@Nullable Boolean enabled) {
        return new Policy(
                stoppedTaskRetentionMillis,
                disconnectedAfterMillis,
                lostAfterMillis,
                keepReturned,
                quotas,
                selectiveFencing,
                requiredGuarantees,
                enabled,
                awsEndpoints,
                awsTiming);
    }

    public Policy withAwsEndpoints(@Nullable Boolean enabled) {
        return new Policy(
                stoppedTaskRetentionMillis,
                disconnectedAfterMillis,
                lostAfterMillis,
                keepReturned,
                quotas,
                selectiveFencing,
                requiredGuarantees,
                trafficEncryption,
                enabled,
                awsTiming);
    }

    public Policy withAwsTiming(boolean enabled) {
        return new Policy(
                stoppedTaskRetentionMillis,
                disconnectedAfterMillis,
                lostAfterMillis,
                keepReturned,
                quotas,
                selectiveFencing,
                requiredGuarantees,
                trafficEncryption,
                awsEndpoints,
                enabled ? true : null);
    }

    public boolean waitsForTimers() {
        return Boolean.TRUE.equals(awsTiming);
    }

    public boolean encryptsTraffic() {
        return Boolean.TRUE.equals(trafficEncryption);
    }

    public Policy {
        quotas = quotas == null || quotas.isEmpty() ? null : Collections.unmodifiableMap(new TreeMap<>(quotas));
        requiredGuarantees = requiredGuarantees == null || requiredGuarantees.isEmpty()
                ? null
                : requiredGuarantees.stream().distinct().sorted().toList();
        if (stoppedTaskRetentionMillis <= 0) {
            stoppedTaskRetentionMillis = RETENTION_MILLIS;
        }
        if (disconnectedAfterMillis <= 0) {
            disconnectedAfterMillis = DISCONNECTED_MILLIS;
        }
        if (lostAfterMillis == 0) {
            lostAfterMillis = LOST_MILLIS;
        }
    }
}
