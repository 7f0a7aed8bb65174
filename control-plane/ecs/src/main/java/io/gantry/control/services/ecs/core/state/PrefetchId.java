package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.Arn;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.InstallationIdentity;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names one worker's pulls for a deployment. It takes the place of a task's id in an ARN, so it is also the session
 * name of the execution role. No task id and no user's service name has a dot.
 */
public record PrefetchId(ServiceKey service, long deployment, WorkerId worker) {
    private static final Pattern RESOURCE =
            Pattern.compile("task/([^/]+)/prefetch\\.([^.]+)\\.(\\d{1,19})\\.([0-9a-f]{32})");

    /** Null for the ARN of a task. */
    public static @Nullable PrefetchId find(Arn arn) {
        Matcher parts = RESOURCE.matcher(arn.resource());
        return parts.matches()
                ? new PrefetchId(
                        new ServiceKey(parts.group(1), parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        WorkerId.parse(parts.group(4)))
                : null;
    }

    public String arn(InstallationIdentity realm) {
        String resource = "task/" + service.cluster() + "/prefetch." + service.name() + '.' + deployment + '.' + worker;
        return Arn.ecs(realm.region(), realm.account(), resource).toString();
    }
}
