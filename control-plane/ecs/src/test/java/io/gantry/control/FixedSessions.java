package io.gantry.control;

import io.gantry.control.services.ecs.api.task.CommandSessions;
import java.util.List;

/** Records the commands of ECS Exec instead of running them. */
public record FixedSessions(List<CommandSessions.Order> commands) implements CommandSessions {
    @Override
    public CommandSessions.Ticket begin(CommandSessions.Order order) {
        commands.add(order);
        return resume("s-" + commands.size());
    }

    @Override
    public CommandSessions.Ticket resume(String session) {
        return new CommandSessions.Ticket(session, "/channel?session=" + session, "t0ken");
    }

    @Override
    public void terminate(String session) {
        commands.clear();
    }
}
