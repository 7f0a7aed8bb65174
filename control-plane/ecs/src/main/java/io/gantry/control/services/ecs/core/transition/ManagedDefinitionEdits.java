package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.model.Arn;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ecs.core.command.DaemonCommand.DeleteDaemonTaskDefinition;
import io.gantry.control.services.ecs.core.command.DaemonCommand.RegisterDaemonTaskDefinition;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDefinition;
import io.gantry.control.services.ecs.core.state.ManagedRevision;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.DaemonTaskDefinition;
import software.amazon.awssdk.services.ecs.model.DaemonTaskDefinitionStatus;
import software.amazon.awssdk.services.ecs.model.TaskDefinitionStatus;

/** Changes to daemon task definitions. Deleted ones can still be described. */
final class ManagedDefinitionEdits {
    private final Transaction edit;

    ManagedDefinitionEdits(Transaction edit) {
        this.edit = edit;
    }

    /** Revisions start at 1 and are never reused. */
    Reply register(RegisterDaemonTaskDefinition register) {
        InstallationIdentity identity = edit.before.realm();
        if (identity == null) {
            return Transaction.refused(Cause.STALE, "The installation is still being founded.");
        }
        String family = register.definition().family();
        int revision = 1 + (int) edit.before.managed().definitionsOf(family).count();
        TaskDefinitionKey key = TaskDefinitionKey.ofDaemon(family, revision);
        Instant now = Instant.ofEpochMilli(edit.nowMillis);
        String arn = arn(identity, key);
        var definition = register.definition().toBuilder()
                .daemonTaskDefinitionArn(arn)
                .revision(revision)
                .status(DaemonTaskDefinitionStatus.ACTIVE)
                .registeredAt(now)
                .build();
        edit.daemonDefinitionRows().put(key, new ManagedDefinition(key, definition, register.tags()));
        var tasks = register.tasks().toBuilder()
                .taskDefinitionArn(arn)
                .revision(revision)
                .status(TaskDefinitionStatus.ACTIVE)
                .registeredAt(now)
                .build();
        edit.taskDefinitionRows().put(key, new TaskDefinitionRow(key, tasks, register.tags(), register.footprint()));
        return new EcsReply.Registered(key);
    }

    private static String arn(InstallationIdentity identity, TaskDefinitionKey key) {
        String resource = "daemon-task-definition/" + key.plain();
        return Arn.ecs(identity.region(), identity.account(), resource).toString();
    }

    /** Daemons that have it keep it; it is deleted when the last of them has gone or changed. */
    Reply delete(DeleteDaemonTaskDefinition delete) {
        ManagedDefinition row = edit.daemonDefinitionRows().get(delete.key());
        if (row == null) {
            return Transaction.refused(Cause.TASK_DEFINITION, "The specified daemon task definition does not exist.");
        }
        if (!row.active()) {
            return Transaction.refused(Cause.TASK_DEFINITION, "The specified daemon task definition is not ACTIVE.");
        }
        DaemonTaskDefinition deleting = row.definition().toBuilder()
                .status(DaemonTaskDefinitionStatus.DELETE_IN_PROGRESS)
                .deleteRequestedAt(Instant.ofEpochMilli(edit.nowMillis))
                .build();
        edit.daemonDefinitionRows().put(row.key(), row.with(deleting));
        sweep();
        return Transaction.done();
    }

    /** Deletes what was to be deleted and is in use no longer. */
    void sweep() {
        edit.daemonDefinitionRows()
                .done()
                .values()
                .filter(ManagedDefinition::leaving)
                .filter(row -> !isUsed(row.key()))
                .toList()
                .forEach(this::finish);
    }

    private void finish(ManagedDefinition row) {
        DaemonTaskDefinition deleted = row.definition().toBuilder()
                .status(DaemonTaskDefinitionStatus.DELETED)
                .build();
        edit.daemonDefinitionRows().put(row.key(), row.with(deleted));
    }

    private boolean isUsed(TaskDefinitionKey key) {
        return edit.managedDaemonRows()
                .done()
                .values()
                .flatMap(this::revisions)
                .anyMatch(revision -> revision.definition().equals(key));
    }

    /** What a daemon runs or may go back to. */
    private Stream<ManagedRevision> revisions(ManagedDaemon daemon) {
        return LongStream.of(daemon.target(), daemon.completed())
                .mapToObj(number -> edit.daemonRevisionRows().get(new ManagedRevision.Key(daemon.key(), number)))
                .filter(Objects::nonNull);
    }
}
