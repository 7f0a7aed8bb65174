package io.gantry.control.services.engines.plan;

import io.gantry.common.check.Check;
import io.gantry.control.services.engines.core.Engine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the scripts and tables of engines. */
final class EngineFiles {
    private EngineFiles() {}

    /** The program of an engine's container. */
    static String script(Engine engine) {
        return resource(engine.scriptName() + ".sh") + resource("supervisor.sh");
    }

    /** Matches the names of the parameters that users may set. */
    static Pattern parameterNames(Engine engine) {
        return Pattern.compile(
                resource("parameters.txt")
                        .lines()
                        .filter(line -> line.startsWith(engine.scriptName() + ' '))
                        .map(line ->
                                line.substring(engine.scriptName().length() + 1).replace(' ', '|'))
                        .collect(Collectors.joining("|")),
                Pattern.CASE_INSENSITIVE);
    }

    private static String resource(String name) {
        try (InputStream in = Check.present(EngineFiles.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
