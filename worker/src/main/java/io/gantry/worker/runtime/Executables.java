package io.gantry.worker.runtime;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds programs, also in the directories that the PATH of a service often lacks. */
public final class Executables {
    public static final String PATH =
            Objects.requireNonNullElse(System.getenv("PATH"), "/usr/local/bin") + ":/usr/sbin:/sbin:/usr/bin:/bin";

    private Executables() {}

    public static @Nullable Path find(String program) {
        return Stream.of(PATH.split(":", -1))
                .map(directory -> Path.of(directory, program))
                .filter(file -> file.isAbsolute() && Files.isExecutable(file))
                .findFirst()
                .orElse(null);
    }
}
