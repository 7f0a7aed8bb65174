package io.gantry.control.services.ecs.api.task;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import java.util.ArrayList;
import java.util.List;

/** Splits a command line as ECS does: with a shell's quotes, backslashes and comments, but no expansions. */
public final class CommandWords {
    private final String line;
    private final List<String> words = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private boolean begun;
    private int at;

    private CommandWords(String line) {
        this.line = line;
    }

    /** The words; none if there is nothing but blanks and comments. */
    public static List<String> of(String line) {
        var parts = new CommandWords(line);
        while (parts.at < line.length()) {
            parts.next(line.charAt(parts.at++));
        }
        parts.end();
        return List.copyOf(parts.words);
    }

    private void next(char letter) {
        if (Character.isWhitespace(letter)) {
            end();
        } else if (letter == '#' && !begun) {
            while (at < line.length() && line.charAt(at) != '\n') {
                at++;
            }
        } else {
            begun = true;
            switch (letter) {
                case '\'', '"' -> quoted(letter);
                case '\\' -> word.append(escaped());
                default -> word.append(letter);
            }
        }
    }

    private void end() {
        if (begun) {
            words.add(word.toString());
        }
        word.setLength(0);
        begun = false;
    }

    private void quoted(char quote) {
        while (at < line.length()) {
            char letter = line.charAt(at++);
            if (letter == quote) {
                return;
            }
            word.append(letter == '\\' && quote == '"' ? escaped() : letter);
        }
        throw ApiErrors.invalid("The command has a quote that is not closed.");
    }

    private char escaped() {
        if (at == line.length()) {
            throw ApiErrors.invalid("The command ends with a backslash that nothing follows.");
        }
        return line.charAt(at++);
    }
}
