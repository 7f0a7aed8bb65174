package io.gantry.launcher;

import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;

/** Commands that the help lists under one heading. */
record CommandGroup(String heading, List<Class<?>> commands) {
    CommandGroup(String heading, Class<?>... commands) {
        this(heading, List.of(commands));
    }

    /** The heading, then each command's name and the first line of its description. */
    String help() {
        var text = new StringBuilder(heading + ":\n");
        for (Class<?> type : commands) {
            Command command = annotation(type);
            text.append("  %-20s %s\n".formatted(command.name(), command.description()[0]));
        }
        return text.toString();
    }

    static Command annotation(Class<?> type) {
        return Objects.requireNonNull(type.getAnnotation(Command.class));
    }
}
