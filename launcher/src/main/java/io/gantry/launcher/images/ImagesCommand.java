package io.gantry.launcher.images;

import io.gantry.control.services.engines.core.Engine;
import io.gantry.launcher.local.ContainerEngine;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Builds images without a registry. */
@Command(
        name = "images",
        description = "Build images of engines and runtimes, without a registry.",
        subcommands = ImagesCommand.Engines.class)
public final class ImagesCommand {
    /** Builds engines' images from this machine's package sources. */
    @Command(
            name = "engines",
            description = "Build images for RDS, ElastiCache, SQS and Lambda, which this machine's workers then use.")
    static final class Engines implements Callable<Integer> {
        private static final String LABEL = "io.gantry.engine";

        @Parameters(
                paramLabel = "ENGINE[:VERSION]",
                description = "postgres, mariadb, valkey (the default three), mysql, java, nodejs or provided.")
        private List<String> names = new ArrayList<>();

        @Override
        public Integer call() throws IOException, InterruptedException {
            List<Engine.Version> versions;
            try {
                versions = (names.isEmpty() ? List.of("postgres", "mariadb", "valkey") : names)
                        .stream().map(Engine.Version::parse).toList();
            } catch (IllegalArgumentException unknown) {
                throw new Failure("Unknown engine: " + unknown.getMessage() + '.', unknown);
            }
            try (ContainerEngine engine = ContainerEngine.open()) {
                if (engine == null) {
                    throw new Failure("Neither Docker nor Podman answers.");
                }
                int status = 0;
                for (Engine.Version version : versions) {
                    status |= build(engine, version) ? 0 : 1;
                }
                return status;
            }
        }

        private static boolean build(ContainerEngine engine, Engine.Version version)
                throws IOException, InterruptedException {
            System.out.printf("Building %s %s%n", version.engine().id(), version.major());
            Path directory = Files.createTempDirectory("gantry-image");
            try (InputStream script = Objects.requireNonNull(Engines.class.getResourceAsStream("assemble.sh"))) {
                Path file = Files.write(directory.resolve("assemble.sh"), script.readAllBytes());
                if (!run(
                        "bash",
                        file.toString(),
                        directory.toString(),
                        version.engine().id(),
                        version.major())) {
                    System.err.printf(
                            "The image of %s was not built.%n", version.engine().id());
                    return false;
                }
                try (InputStream context = Files.newInputStream(directory.resolve("context.tar"))) {
                    engine.buildAndCheck(
                            version.localImage(),
                            LABEL,
                            version.major(),
                            context,
                            Files.readString(directory.resolve("check.sh")));
                } catch (Failure unusable) {
                    System.err.println(unusable.getMessage());
                    return false;
                }
                System.out.println("Built " + version.localImage());
                return true;
            } finally {
                var _ = run("rm", "-rf", "--", directory.toString());
            }
        }

        private static boolean run(String... command) throws IOException, InterruptedException {
            return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
        }
    }
}
