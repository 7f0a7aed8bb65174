package io.gantry.control.services.ecs.api.task;

import io.gantry.common.model.TaskId;
import io.gantry.common.wire.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandLogConfiguration;

/** The sessions that ExecuteCommand begins, wherever in the installation they are held. */
public interface CommandSessions {

    /**
     * A command that is to be executed in a container that runs.
     *
     * @param command as the client wrote it
     * @param words what to execute
     * @param logging null if the session is not recorded
     */
    record Order(
            String cluster,
            TaskId task,
            String container,
            String command,
            List<String> words,
            Identity client,
            @Nullable Logging logging) {
        public Order {
            words = List.copyOf(words);
        }
    }

    /**
     * Where a session's output is written, and with whose rights.
     *
     * @param required whether the session ends when it cannot be recorded any further
     */
    record Logging(ExecuteCommandLogConfiguration destination, Identity writer, boolean required) {}

    /**
     * The path and token with which a client connects to its session.
     *
     * @param path of the data channel, with its query, at any node
     * @param token for {@link #resume}, too: good once, and briefly
     */
    record Ticket(String session, String path, String token) {}

    /** Begins a session. The command is executed once the client is there. */
    Ticket begin(Order order);

    /** Issues a new ticket, with which a disconnected client reconnects. */
    Ticket resume(String session);

    /** Ends a session if there is one. Returns at once. */
    void terminate(String session);
}
