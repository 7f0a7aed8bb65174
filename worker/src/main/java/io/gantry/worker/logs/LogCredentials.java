package io.gantry.worker.logs;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.worker.session.AccessKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the keys that may write a task's logs.
 *
 * @param pushed the latest role credentials with an id, or null
 * @param containerInstanceArn null until the worker has registered
 */
public record LogCredentials(
        Function<String, @Nullable RoleCredentials> pushed,
        Supplier<AccessKey> workerKey,
        Supplier<@Nullable String> containerInstanceArn) {
    private static final int ACCOUNT_FIELD = 4;

    /** The execution role's key, then the worker's if the task is in the worker's account. */
    List<AccessKey> of(AcsTask task) {
        List<AccessKey> keys = new ArrayList<>();
        RoleCredentials named = task.executionRoleCredentials();
        RoleCredentials role = named == null ? null : pushed.apply(named.credentialsId());
        if (role != null && role.accessKeyId() != null && role.secretAccessKey() != null) {
            keys.add(new AccessKey(role.accessKeyId(), role.secretAccessKey(), role.sessionToken()));
        }
        String instance = containerInstanceArn.get();
        if (instance != null && account(instance).equals(account(task.arn()))) {
            keys.add(workerKey.get());
        }
        return keys;
    }

    private static String account(String arn) {
        return arn.split(":", -1)[ACCOUNT_FIELD];
    }
}
