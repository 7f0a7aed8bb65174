package io.gantry.control.services.ecs.agent;

import io.gantry.common.model.TaskId;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.services.ecs.core.state.Task;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks when each task's credentials were last sent in a session. A new session sends all of them, even if the agent
 * reports that it has them: their age is unknown, and some agents reconnect more often than credentials are refreshed.
 */
final class CredentialPushes {
    /** An outage may begin just before a refresh; the credentials then still last five hours. */
    static final Duration REFRESH = RoleKeys.LIFETIME.minusHours(5);

    private final Map<TaskId, Long> sentMillis = new HashMap<>();
    private String rootKeyId = "";

    /** Makes all credentials due if another root key signs them now, and says whether it does. */
    boolean resetIfRotated(String currentRootKeyId) {
        if (currentRootKeyId.equals(rootKeyId)) {
            return false;
        }
        rootKeyId = currentRootKeyId;
        sentMillis.clear();
        return true;
    }

    void sent(TaskId task, long nowMillis) {
        sentMillis.put(task, nowMillis);
    }

    /** Whether the agent should get a task's credentials now, if the task has any. */
    boolean isDue(TaskId task, long nowMillis) {
        Long sent = sentMillis.get(task);
        // A clock that was set back must not keep credentials from being refreshed.
        return sent == null || nowMillis < sent || nowMillis - sent >= REFRESH.toMillis();
    }

    /** Forgets all tasks but these. */
    void keep(List<Task> alive) {
        if (!sentMillis.isEmpty()) {
            Set<TaskId> kept = new HashSet<>();
            alive.forEach(task -> kept.add(task.id()));
            sentMillis.keySet().retainAll(kept);
        }
    }
}
