package io.gantry.control.services.engines.plan;

import io.gantry.common.check.Check;
import io.gantry.control.services.engines.core.Engine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the scripts and tables of engines. */
public final class EngineFiles {
    private EngineFiles() {}

    /** The program of an engine's container. It must fit into a task definition, which has at most 64 KiB. */
    public static String script(Engine engine) {
        Stream<String> parts = switch (engine) {
            case POSTGRES -> Stream.of("replication", "postgres-roles", "postgres-replication", "postgres-archive");
            case MYSQL, MARIADB -> Stream.of("replication", "mysql-replication");
            default -> Stream.empty();
        };
        return Stream.concat(parts, Stream.of(engine.scriptName(), "watchdog", "probe", "supervisor"))
                .map(name -> resource(name + ".sh"))
                .collect(Collectors.joining());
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
