package io.gantry.simulator.mutants;

import java.util.List;

/**
 * A deliberate mistake in one source file.
 *
 * @param name what the code does with it, in words
 * @param file of the repository, relative to its root
 * @param before the code that is right; how it is wrapped does not matter
 * @param after what stands there instead
 * @param runs in which it shows, as {@link Trial} reads it
 * @param seeds in which somebody must have noticed, from 1 on
 * @param noticedBy the invariants of which one must
 */
record Mutant(String name, String file, String before, String after, String runs, int seeds, List<String> noticedBy) {
    Mutant {
        noticedBy = List.copyOf(noticedBy);
    }
}
