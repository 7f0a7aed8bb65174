package io.gantry.common.config;

import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Replaces the tabs that YAML allows between tokens, which the library rejects, with spaces. */
public final class YamlTabs {
    private static final int MAX_DEPTH = 128;

    /** A tab, or else the indentation of a line that is neither empty nor a comment. */
    private static final Pattern TAB = Pattern.compile("(?m)^[ \\t]++(?=[^#\\r\\n])|(\\t)");

    private YamlTabs() {}

    /** Tabs in scalars and in indentation stay, and every character keeps its position. */
    public static String normalize(String text) {
        if (text.indexOf('\t') < 0 || parses(text, _ -> {})) {
            return text;
        }
        String spaced = TAB.matcher(text).replaceAll(found -> found.group(1) == null ? "$0" : " ");
        int[] original = text.codePoints().toArray();
        int[] result = spaced.codePoints().toArray();
        var _ = parses(spaced, scalar -> restore(scalar, original, result));
        return new String(result, 0, result.length);
    }

    private static void restore(ScalarEvent scalar, int[] original, int[] result) {
        boolean block = scalar.getScalarStyle() == ScalarStyle.LITERAL || scalar.getScalarStyle() == ScalarStyle.FOLDED;
        int at = scalar.getStartMark().orElseThrow().getIndex();
        int end = scalar.getEndMark().orElseThrow().getIndex();
        // The event includes the scalar's tag and anchor.
        while (at < end && (result[at] == '!' || result[at] == '&')) {
            while (at < end && result[at] > ' ') {
                at++;
            }
            while (at < end && result[at] <= ' ') {
                at++;
            }
        }
        // A block's content is in its indented lines, after the header.
        boolean content = !block;
        for (; at < end; at++) {
            if (block && at > 0 && original[at - 1] == '\n') {
                content = original[at] == ' ';
            }
            if (content) {
                result[at] = original[at];
            }
        }
    }

    private static boolean parses(String text, Consumer<ScalarEvent> scalars) {
        var settings = LoadSettings.builder().setBufferSize(text.length() + 1).build();
        int depth = 0;
        try {
            for (Event event : new Parse(settings).parseString(text)) {
                if (event instanceof ScalarEvent scalar) {
                    scalars.accept(scalar);
                } else if (event instanceof CollectionEndEvent) {
                    depth--;
                } else if (event instanceof CollectionStartEvent && ++depth > MAX_DEPTH) {
                    return false;
                }
            }
            return true;
        } catch (YamlEngineException | IllegalArgumentException malformed) {
            return false;
        }
    }
}
