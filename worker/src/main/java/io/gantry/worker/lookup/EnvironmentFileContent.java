package io.gantry.worker.lookup;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lines of the form NAME=VALUE, read as Amazon's agent reads them: a line that begins with # is a comment, a value may
 * be empty, and spaces and quotation marks belong to the name or value.
 *
 * @param warnings about the first lines that are ignored or probably mistyped; they quote nothing, as a line may hold a
 *     secret
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/use-environment-file.html">environment
 *     files</a>
 */
record EnvironmentFileContent(Map<String, String> variables, List<String> warnings) {
    private static final int MAX_WARNINGS = 20;

    static EnvironmentFileContent parse(String text) {
        var variables = new TreeMap<String, String>();
        var warnings = new ArrayList<String>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            int equals = line.indexOf('=');
            String warning = "is ignored, as it is not NAME=VALUE";
            if (equals > 0) {
                String name = line.substring(0, equals);
                String value = line.substring(equals + 1);
                variables.put(name, value);
                warning = warning(name, value);
            }
            if (warning != null && warnings.size() < MAX_WARNINGS) {
                warnings.add("line %d %s".formatted(i + 1, warning));
            }
        }
        return new EnvironmentFileContent(variables, warnings);
    }

    private static @Nullable String warning(String name, String value) {
        if (!name.matches("\\p{Graph}+")) {
            return "has a space, \"export\" or a non-ASCII character as part of the name";
        }
        return value.matches("[\\h\"'“‘].*|.*\\h") || value.contains(" #")
                ? "has spaces, quotation marks or a comment as part of the value"
                : null;
    }
}
