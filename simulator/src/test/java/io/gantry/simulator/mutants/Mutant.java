package io.gantry.simulator.mutants;

import java.util.List;

/**
 * A deliberate bug in one source file.
 *
 * @param name describes the bug
 * @param file of the repository, relative to its root
 * @param before the correct code; whitespace is ignored
 * @param after its replacement
 * @param runs in which it shows, as {@link Trial} reads it
 * @param seeds how many seeds, from 1 on, may be needed to detect it
 * @param noticedBy the invariants, one of which must detect it
 */
record Mutant(String name, String file, String before, String after, String runs, int seeds, List<String> noticedBy) {
    Mutant {
        noticedBy = List.copyOf(noticedBy);
    }
}
