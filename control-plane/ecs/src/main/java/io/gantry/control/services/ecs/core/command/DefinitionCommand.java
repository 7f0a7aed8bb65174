package io.gantry.control.services.ecs.core.command;

import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/** The commands about task definitions. */
public sealed interface DefinitionCommand extends EcsCommand {
    /**
     * Adds the next revision of the definition's family. Answered by {@link EcsReply.Registered}.
     *
     * @param definition complete but for ARN, revision, status and date
     */
    record RegisterTaskDefinition(TaskDefinition definition, List<Tag> tags, Footprint footprint)
            implements DefinitionCommand {}

    /** Answered by {@link Reply.Done} or {@link Reply.Refused}. */
    record DeregisterTaskDefinition(TaskDefinitionKey key) implements DefinitionCommand {}

    /**
     * Deletes revisions that are inactive, once nothing refers to them; others are left as they are. Answered by
     * {@link Reply.Done}.
     */
    record DeleteTaskDefinitions(List<TaskDefinitionKey> keys) implements DefinitionCommand {}
}
