package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What was just built as users get it: with a Java runtime of its own, and class caches. */
public final class PackedProgram {
    private static @Nullable Path assembled;

    private PackedProgram() {}

    /** The content of the tar.gz, assembled once for all tests of a run, and never archived. */
    public static synchronized Path directory() {
        if (assembled == null) {
            try {
                assembled = assemble(Path.of("target/packed/gantry").toAbsolutePath());
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(interrupted);
            }
        }
        return assembled;
    }

    private static Path assemble(Path program) throws IOException, InterruptedException {
        Path parent = program.getParent();
        run("rm", "-rf", parent.toString());
        Files.createDirectory(parent);
        Path java = Path.of(System.getProperty("java.home"));
        Path built = Path.of(System.getProperty("gantry.distribution"));
        Path script = Path.of("package/assemble.sh").toAbsolutePath();
        GantryScript.Result result =
                new GantryScript(
                                parent,
                                parent.resolve("home"),
                                built,
                                java,
                                Map.of("JAVA_HOME", java.toString()))
                        .runScript(script, built.toString(), program.toString());
        assertThat(result.code()).as(result.output()).isZero();
        return program;
    }

    /** Makes the tar.gz with {@code gantry package}, and unpacks it below {@code parent}. */
    public static Path packAndUnpack(Path parent) throws IOException, InterruptedException {
        Path packages = parent.resolve("packages");
        GantryScript.Result packed =
                new GantryScript(
                                parent,
                                parent.resolve("home"),
                                Path.of(System.getProperty("gantry.distribution")),
                                Path.of(System.getProperty("java.home")))
                        .run("package", packages.toString());
        assertThat(packed.code()).as(packed.output()).isZero();
        Path archive = only(packages, "*.tar.gz");
        assertThat(archive.resolveSibling(archive.getFileName() + ".sha256")).exists();
        run("tar", "xzf", archive.toString(), "-C", parent.toString());
        return only(parent, "gantry-*-linux-*");
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    private static Path only(Path directory, String pattern) throws IOException {
        try (DirectoryStream<Path> content = Files.newDirectoryStream(directory, pattern)) {
            return content.iterator().next();
        }
    }
}
