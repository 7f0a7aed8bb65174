package io.gantry.simulator.mutants;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code mutants.txt}, whose first lines say how it is written. */
final class Mutants {
    private static final Pattern RUNS = Pattern.compile("(\\d+) seeds? of (.*): (.*)");

    private Mutants() {}

    private static List<Mutant> all() {
        try (InputStream file = Mutants.class.getResourceAsStream("mutants.txt")) {
            byte[] bytes = Objects.requireNonNull(file, "mutants.txt").readAllBytes();
            var mutants = new ArrayList<Mutant>();
            for (String part : new String(bytes, StandardCharsets.UTF_8).split("\n\n+", -1)) {
                if (!part.startsWith("#")) {
                    mutants.add(parse(part.lines().toList()));
                }
            }
            return mutants;
        } catch (IOException broken) {
            throw new AssertionError(broken);
        }
    }

    private static Mutant parse(List<String> lines) {
        Matcher runs = RUNS.matcher(lines.getLast());
        if (!runs.matches()) {
            throw new AssertionError("no runs: " + lines);
        }
        return new Mutant(
                lines.getFirst(),
                lines.get(1),
                marked(lines, '-'),
                marked(lines, '+'),
                runs.group(2),
                Integer.parseInt(runs.group(1)),
                List.of(runs.group(3).split(", ")));
    }

    private static String marked(List<String> lines, char mark) {
        return String.join(
                "\n",
                lines.stream()
                        .filter(line -> line.charAt(0) == mark)
                        .map(line -> line.substring(1))
                        .toList());
    }

    /** The mutants whose names contain the pattern. */
    static List<Mutant> named(String pattern) {
        Pattern words = Pattern.compile(pattern);
        return all().stream()
                .filter(mutant -> words.matcher(mutant.name()).find())
                .toList();
    }
}
