package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.services.ecs.core.command.DefinitionCommand.DeleteTaskDefinitions;
import io.gantry.control.services.ecs.core.command.DefinitionCommand.DeregisterTaskDefinition;
import io.gantry.control.services.ecs.core.command.DefinitionCommand.RegisterTaskDefinition;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.state.Family;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.time.Instant;
import software.amazon.awssdk.services.ecs.model.TaskDefinitionStatus;

/** Changes to task definitions and their families. */
final class TaskDefinitionEdits {
    private final Transaction edit;

    TaskDefinitionEdits(Transaction edit) {
        this.edit = edit;
    }

    /** Revisions start at 1 and are never reused. */
    Reply register(RegisterTaskDefinition register) {
        InstallationIdentity identity = edit.before.realm();
        if (identity == null) {
            return Transaction.refused(Cause.STALE, "The installation is still being founded.");
        }
        String name = register.definition().family();
        Family family = edit.familyRows().get(name);
        int revision = family == null ? 1 : family.lastRevision() + 1;
        var key = new TaskDefinitionKey(name, revision);
        var definition = register.definition().toBuilder()
                .taskDefinitionArn(arn(identity, key))
                .revision(revision)
                .status(TaskDefinitionStatus.ACTIVE)
                .registeredAt(Instant.ofEpochMilli(edit.nowMillis))
                .build();
        edit.taskDefinitionRows()
                .put(key, new TaskDefinitionRow(key, definition, register.tags(), register.footprint()));
        edit.familyRows().put(name, new Family(name, revision, revision));
        return new EcsReply.Registered(key);
    }

    private static String arn(InstallationIdentity identity, TaskDefinitionKey key) {
        return Arn.ecs(identity.region(), identity.account(), "task-definition/" + key)
                .toString();
    }

    /** Deregistering an inactive revision changes nothing. */
    Reply deregister(DeregisterTaskDefinition deregister) {
        TaskDefinitionRow row = edit.taskDefinitionRows().get(deregister.key());
        if (row == null || row.key().isDaemon()) {
            return Transaction.refused(Cause.TASK_DEFINITION, "The specified task definition does not exist.");
        }
        if (!row.active()) {
            return Transaction.done();
        }
        var inactive = row.definition().toBuilder()
                .status(TaskDefinitionStatus.INACTIVE)
                .deregisteredAt(Instant.ofEpochMilli(edit.nowMillis))
                .build();
        edit.taskDefinitionRows().put(row.key(), row.with(inactive));
        Family family = Check.present(edit.familyRows().get(row.key().family()), row.key());
        if (family.latestActive() == row.key().revision()) {
            int latest = latestActiveBelow(row.key());
            edit.familyRows().put(family.name(), new Family(family.name(), family.lastRevision(), latest));
        }
        return Transaction.done();
    }

    /** The caller reads the result for each revision from its row. */
    Reply delete(DeleteTaskDefinitions delete) {
        for (TaskDefinitionKey key : delete.keys()) {
            TaskDefinitionRow row = edit.taskDefinitionRows().get(key);
            if (row != null && !row.active() && !row.deleteInProgress()) {
                var going = row.definition().toBuilder()
                        .status(TaskDefinitionStatus.DELETE_IN_PROGRESS)
                        .deleteRequestedAt(Instant.ofEpochMilli(edit.nowMillis))
                        .build();
                edit.taskDefinitionRows().put(key, row.with(going));
                new DeletedDefinitions(edit).scheduleCheck(key);
            }
        }
        return Transaction.done();
    }

    private int latestActiveBelow(TaskDefinitionKey key) {
        for (int revision = key.revision() - 1; revision > 0; revision--) {
            var row = edit.taskDefinitionRows().get(new TaskDefinitionKey(key.family(), revision));
            if (row != null && row.active()) {
                return revision;
            }
        }
        return 0;
    }
}
