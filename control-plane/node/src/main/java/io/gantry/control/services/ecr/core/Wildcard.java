package io.gantry.control.services.ecr.core;

import com.google.re2j.Pattern;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Matches tags against a pattern in which {@code *} stands for any text. */
public final class Wildcard {
    private Wildcard() {}

    public static Predicate<String> of(String pattern) {
        return Pattern.compile(
                        Arrays.stream(pattern.split("\\*", -1))
                                .map(Pattern::quote)
                                .collect(Collectors.joining(".*")))
                ::matches;
    }
}
