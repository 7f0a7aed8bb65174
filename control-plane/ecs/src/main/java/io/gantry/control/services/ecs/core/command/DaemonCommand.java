package io.gantry.control.services.ecs.core.command;

import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.DaemonDeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DaemonTaskDefinition;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/** The commands about managed daemons. */
public sealed interface DaemonCommand extends EcsCommand {
    /**
     * Registers the next revision of a daemon task definition. Answered by {@link EcsReply.Registered} or
     * {@link Reply.Refused}.
     *
     * @param definition complete but for ARN, revision, status and date
     * @param tasks what its tasks run, complete in the same way
     */
    record RegisterDaemonTaskDefinition(
            DaemonTaskDefinition definition, TaskDefinition tasks, List<Tag> tags, Footprint footprint)
            implements DaemonCommand {}

    /** Answered by {@link Reply.Done} or {@link Reply.Refused}. */
    record DeleteDaemonTaskDefinition(TaskDefinitionKey key) implements DaemonCommand {}

    /**
     * The configuration of a managed daemon.
     *
     * @param providers names of the capacity providers whose container instances run it
     */
    record DaemonSpec(
            TaskDefinitionKey definition,
            List<String> providers,
            boolean propagatesTags,
            boolean managedTags,
            boolean executeCommand,
            DaemonDeploymentConfiguration configuration) {
        public DaemonSpec {
            providers = List.copyOf(providers);
        }
    }

    /**
     * Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param number of its first revision
     * @param token null if the caller gave none
     */
    record CreateDaemon(
            ServiceKey daemon,
            DaemonSpec spec,
            List<Tag> tags,
            long number,
            @Nullable Token token,
            String fingerprint) implements DaemonCommand {}

    /**
     * Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param number of the revision that this makes
     */
    record UpdateDaemon(ServiceKey daemon, DaemonSpec spec, long number) implements DaemonCommand {}

    /**
     * Answered by {@link Reply.Done} or {@link Reply.Refused}.
     *
     * @param number of the deployment that this is
     */
    record DeleteDaemon(ServiceKey daemon, long number) implements DaemonCommand {}

    /**
     * Advances a managed daemon by one step. Apply computes the step again, so the command carries only the generated
     * ids. Answered by {@link EcsReply.Started} or {@link Reply.Refused}.
     *
     * @param basedOn version of the daemon that the proposal was made from
     */
    record AdvanceDaemon(ServiceKey daemon, long basedOn, List<Start> starts) implements DaemonCommand {}
}
