package io.gantry.control.services.ecs.stream;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request for a stream to a container: its logs, a command or calls.
 *
 * @param cluster a name or an ARN
 * @param task an ARN, an id, or the beginning of one
 * @param container null for the only or the first essential one
 * @param command empty for logs
 * @param columns of the terminal; 0 if that is not known
 * @param rows of the terminal; 0 if that is not known
 * @param tail how many of the latest lines; null for all
 * @param sinceSeconds of the epoch; null for all
 */
record StreamRequest(
        Kind kind,
        String cluster,
        String task,
        @Nullable String container,
        List<String> command,
        boolean tty,
        int columns,
        int rows,
        boolean follow,
        @Nullable Integer tail,
        @Nullable Long sinceSeconds,
        boolean timestamps) {

    StreamRequest {
        command = List.copyOf(command);
    }

    enum Kind {
        LOGS,
        EXEC,
        CALLS,
        PORT,
        LISTENERS;

        private Set<String> parameters() {
            return switch (this) {
                case CALLS, PORT, LISTENERS -> Set.of();
                case LOGS -> Set.of("cluster", "task", "container", "follow", "tail", "since", "timestamps");
                case EXEC -> Set.of("cluster", "task", "container", "command", "tty", "columns", "rows");
            };
        }
    }

    /** Reads the parameters of an upgrade; rejects unknown or malformed ones by name. */
    static StreamRequest of(Kind kind, Map<String, List<String>> parameters) {
        var reader = new Reader(parameters);
        for (String name : parameters.keySet()) {
            if (!kind.parameters().contains(name)) {
                throw StreamRefused.badRequest("Unknown parameter: " + name);
            }
        }
        String cluster = reader.text("cluster");
        String task = reader.text("task");
        if (task == null) {
            throw StreamRefused.badRequest("The parameter task is missing.");
        }
        List<String> command = parameters.getOrDefault("command", List.of());
        if (kind == Kind.EXEC && (command.isEmpty() || command.getFirst().isEmpty())) {
            throw StreamRefused.badRequest("The parameter command is missing.");
        }
        Long tail = reader.number("tail", Integer.MAX_VALUE);
        Long columns = reader.number("columns", Short.MAX_VALUE);
        Long rows = reader.number("rows", Short.MAX_VALUE);
        return new StreamRequest(
                kind,
                cluster == null ? "default" : cluster,
                task,
                reader.text("container"),
                command,
                reader.flag("tty"),
                columns == null ? 0 : columns.intValue(),
                rows == null ? 0 : rows.intValue(),
                reader.flag("follow"),
                tail == null ? null : tail.intValue(),
                reader.number("since", Long.MAX_VALUE),
                reader.flag("timestamps"));
    }

    private record Reader(Map<String, List<String>> parameters) {

        /** Null if it is absent or empty. */
        private @Nullable String text(String name) {
            List<String> values = parameters.getOrDefault(name, List.of());
            if (values.size() > 1) {
                throw StreamRefused.badRequest("The parameter " + name + " is there twice.");
            }
            return values.isEmpty() || values.getFirst().isEmpty() ? null : values.getFirst();
        }

        private boolean flag(String name) {
            String value = text(name);
            return switch (value) {
                case null -> false;
                case "true" -> true;
                case "false" -> false;
                default -> throw StreamRefused.badRequest("%s must be true or false, not '%s'.".formatted(name, value));
            };
        }

        private @Nullable Long number(String name, long max) {
            String value = text(name);
            if (value == null) {
                return null;
            }
            try {
                long number = Long.parseLong(value);
                if (number >= 0 && number <= max) {
                    return number;
                }
            } catch (NumberFormatException notANumber) {
                throw notWithin(name, value, max);
            }
            throw notWithin(name, value, max);
        }

        private static StreamRefused notWithin(String name, String value, long max) {
            return StreamRefused.badRequest("%s must be a number from 0 to %d, not '%s'.".formatted(name, max, value));
        }
    }
}
