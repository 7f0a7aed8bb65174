package io.gantry.bench;

import io.gantry.control.services.engines.core.Engine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Stream;

/** Runs the plain containers that benchmarks compare with. */
final class Containers {
    private Containers() {}

    static String docker(Scratch scratch, String... arguments) throws IOException {
        return scratch.output(
                        Stream.concat(Stream.of("docker"), Stream.of(arguments)).toList())
                .strip();
    }

    /** Starts one that is removed with the benchmark, and returns its id. */
    static String run(Scratch scratch, String... arguments) throws IOException {
        String id = docker(
                scratch,
                Stream.concat(Stream.of("run", "-d"), Stream.of(arguments)).toArray(String[]::new));
        scratch.atTheEnd(() -> {
            try {
                docker(scratch, "rm", "-fv", id);
            } catch (IOException left) {
                throw new UncheckedIOException(left);
            }
        });
        return id;
    }

    static String builtImage(Scratch scratch, String engine) throws IOException {
        String image = Engine.Version.parse(engine).localImage();
        if (docker(scratch, "images", "-q", image).isEmpty()) {
            throw new Unprepared("Build the image first: gantry images engines " + engine);
        }
        return image;
    }
}
