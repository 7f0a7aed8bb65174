package io.gantry.control.services.ecs.core.command;

import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import org.jspecify.annotations.Nullable;

/**
 * Applies a command and, if it succeeds, records its caller as the service's launching principal
 * ({@link ServiceLauncher}). "Launcher" in this stored name means that principal, not the {@code gantry} command.
 *
 * @param launchedBy null for an account's own key
 */
public record RecordLauncher(ServiceKey service, @Nullable String launchedBy, Command command) implements Command {
    /** The service or daemon whose task definition a command can choose; null for other commands. */
    public static @Nullable ServiceKey subjectOf(Command command) {
        return switch (command) {
            case ServiceCommand.CreateService create -> create.service();
            case ServiceCommand.UpdateService update -> update.service();
            case ServiceCommand.CreateTaskSet create -> create.service();
            case DaemonCommand.CreateDaemon create -> create.daemon();
            case DaemonCommand.UpdateDaemon update -> update.daemon();
            default -> null;
        };
    }

    /** Answers with the reply of the command. */
    public static Reply apply(Tx tx, RecordLauncher wrapper) {
        Reply reply = tx.apply(wrapper.command());
        if (hasDeployed(tx, reply)) {
            if (wrapper.launchedBy() == null) {
                tx.remove(ServiceLauncher.TABLE, wrapper.service());
            } else {
                tx.put(ServiceLauncher.TABLE, new ServiceLauncher(wrapper.service(), wrapper.launchedBy()));
            }
        }
        return reply;
    }

    static boolean hasDeployed(Tx tx, Reply reply) {
        return (reply instanceof ResourceCommands.Stored && tx.has(Feature.CODE_DEPLOY_LAUNCHER))
                || reply instanceof Reply.Done
                || reply instanceof EcsReply.TaskSetMade;
    }
}
