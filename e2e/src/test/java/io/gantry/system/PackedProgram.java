package io.gantry.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What was just built as users get it: with a Java runtime of its own, and class caches. */
public final class PackedProgram {
    /** What assemble.sh reads from the repository. */
    private static final List<String> SOURCES = List.of(
            "../deploy/package",
            "../deploy/README.md",
            "../docs",
            "../examples/experiments",
            "../examples/terraform/https",
            "../LICENSE",
            "../NOTICE");

    private static @Nullable Path assembled;

    private PackedProgram() {}

    /** The content of the tar.gz, assembled again only if the program has changed. */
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
        Path java = Path.of(System.getProperty("java.home"));
        Path built = Path.of(System.getProperty("gantry.distribution"));
        Path script = Path.of("../deploy/package/assemble.sh").toAbsolutePath();
        Path complete = parent.resolve(digest(built, java.resolve("release")));
        if (Files.exists(complete)) {
            return program;
        }
        run("rm", "-rf", parent.toString());
        Files.createDirectory(parent);
        GantryScript.Result result = new GantryScript(
                        parent, parent.resolve("home"), built, java, Map.of("JAVA_HOME", java.toString()))
                .runScript(script, built.toString(), program.toString());
        assertThat(result.code()).as(result.output()).isZero();
        Files.createFile(complete);
        return program;
    }

    private static String digest(Path... roots) throws IOException {
        var listing = new StringBuilder().append(System.getenv("GANTRY_TRAINING"));
        for (Path root :
                Stream.concat(Stream.of(roots), SOURCES.stream().map(Path::of)).toList()) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    listing.append(file).append(UUID.nameUUIDFromBytes(Files.readAllBytes(file)));
                }
            }
        }
        return UUID.nameUUIDFromBytes(listing.toString().getBytes(UTF_8)).toString();
    }

    /** Makes the tar.gz with {@code gantry package}, and unpacks it below {@code parent}. */
    public static Path packAndUnpack(Path parent) throws IOException, InterruptedException {
        Path packages = parent.resolve("packages");
        GantryScript.Result packed = new GantryScript(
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
