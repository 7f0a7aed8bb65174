package io.gantry.bench;

import io.gantry.control.startup.HeapGrowth;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A process that does what it is told, a line at a time, and answers each line with one. */
final class Child {
    /** Begins an answer; other lines are of the process's log. */
    private static final String ANSWER = "> ";

    private final String name;
    private final Process process;
    private final BufferedReader out;
    private final Writer in;

    Child(String name, Process process) {
        this.name = name;
        this.process = process;
        this.out = process.inputReader(StandardCharsets.UTF_8);
        this.in = process.outputWriter(StandardCharsets.UTF_8);
    }

    Process process() {
        return process;
    }

    /** The answer to a line. */
    String ask(String line) throws IOException {
        var said = new StringBuilder();
        try {
            in.write(line + '\n');
            in.flush();
        } catch (IOException ended) {
            // What it printed before it ended tells the cause.
            said.append(ended.getMessage()).append('\n');
        }
        for (String answer = out.readLine(); answer != null; answer = out.readLine()) {
            if (answer.startsWith(ANSWER)) {
                return answer.substring(ANSWER.length());
            }
            said.append(answer).append('\n');
        }
        throw new IOException(name + " has ended; it said\n" + said);
    }

    /** What the process does. */
    interface Servant {
        /** Answers a line, word by word. */
        String answer(List<String> words) throws Exception;
    }

    /** The process's side: answers until nobody asks any more. */
    static void serve(Servant servant) throws Exception {
        HeapGrowth.whenBusy();
        var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            System.out.println(ANSWER + servant.answer(List.of(line.split(" ", -1))));
        }
    }
}
