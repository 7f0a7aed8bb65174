package io.gantry.launcher.options;

import io.gantry.launcher.text.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Selects JSON instead of text output. */
public final class JsonOption {
    @Option(names = "--json", description = "print JSON")
    private boolean selected;

    public boolean isSelected() {
        return selected;
    }

    /** Prints the value if JSON is selected, and returns whether it did. */
    public boolean print(Supplier<?> value) {
        if (selected) {
            // JSON is UTF-8, whatever the locale.
            System.out.writeBytes((JsonText.line(value.get()) + '\n').getBytes(StandardCharsets.UTF_8));
            System.out.flush();
        }
        return selected;
    }
}
