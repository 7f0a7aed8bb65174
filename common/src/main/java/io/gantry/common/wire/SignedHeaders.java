package io.gantry.common.wire;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The headers that a signature covers.
 *
 * @param names in lower case, each once, in the order in which they are signed
 * @param text the same as requests say it
 */
record SignedHeaders(List<String> names, String text) {

    static SignedHeaders of(Collection<String> names) {
        return new SignedHeaders(List.copyOf(names), String.join(";", names));
    }

    static SignedHeaders parse(String text) {
        return of(Stream.of(text.split(";", -1)).distinct().toList());
    }
}
