package io.gantry.launcher.lab.report;

import io.gantry.launcher.text.TerminalText;
import java.util.Arrays;
import java.util.Locale;

/** Builds markup from constant templates, and escapes every string that is put into them. */
final class Html {
    private final StringBuilder markup = new StringBuilder();

    /** Replaces each {@code {}} with the next value, which is markup only if it is an {@code Html}. */
    Html add(String template, Object... values) {
        String[] parts = template.split("\\{}", -1);
        if (parts.length != values.length + 1) {
            throw new IllegalArgumentException(template + " does not take " + Arrays.toString(values));
        }
        for (int i = 0; i < values.length; i++) {
            markup.append(parts[i])
                    .append(
                            switch (values[i]) {
                                case Html nested -> nested.markup;
                                case Double number -> String.format(Locale.ROOT, "%.2f", number);
                                case Object text -> escape(text);
                            });
        }
        markup.append(parts[values.length]);
        return this;
    }

    private static String escape(Object text) {
        return TerminalText.line(text)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }

    @Override
    public String toString() {
        return markup.toString();
    }
}
