package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the first quickstart of a checkout makes class caches, with a script in place of Java. */
class ClassCachesTest {
    private Path checkout;
    private Path distribution;

    @BeforeEach
    void createCheckout(@TempDir Path directory) throws IOException {
        checkout = directory.resolve("with space");
        distribution = checkout.resolve(".gantry/dist/built");
        for (String file : List.of("gantry", "deploy/package/make-caches.sh")) {
            write(file, Files.readString(Path.of("..", file)));
        }
        for (String module :
                List.of("common", "control-plane", "worker", "simulator", "bench", "console", ".gantry/logs")) {
            Files.createDirectories(checkout.resolve(module));
        }
        write("pom.xml", "");
        write(".gantry/dist/built/lib/gantry.jar", "");
        write("jdk/release", "JAVA_VERSION=\"25\"\n");
        write("jdk/bin/sha256sum", "#!/bin/sh\ncat >/dev/null; echo built\n");
        write("jdk/bin/java", """
                #!/bin/sh
                for option; do
                    case $option in
                        -XX:DumpLoadedClassList=*) printf 'a\\nb\\n' >"${option#*=}" ;;
                        -XX:SharedArchiveFile=*) eval "$DUMP"; exec touch "${option#*=}" ;;
                    esac
                done
                eval "$ENDING"
                """);
    }

    private void write(String name, String text) throws IOException {
        Path file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private int quickstart(String ending) throws Exception {
        return gantry("quickstart", ending, "");
    }

    private int gantry(String command, String ending, String dump) throws Exception {
        var builder = new ProcessBuilder(checkout.resolve("gantry").toString(), command)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("GANTRY_"));
        environment.put("GANTRY_JAVA_HOME", checkout.resolve("jdk").toString());
        environment.put("PATH", checkout.resolve("jdk/bin") + ":" + System.getenv("PATH"));
        environment.put("ENDING", ending);
        environment.put("DUMP", dump);
        Process process = builder.start();
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return process.exitValue();
    }

    @ParameterizedTest
    @CsvSource({"exit 3, 3", "kill -s TERM $PPID, 143"})
    void aRunThatDoesNotSucceedLeavesNoLists(String ending, int status) throws Exception {
        assertThat(quickstart(ending)).isEqualTo(status);
        assertThat(distribution.resolve("classes")).doesNotExist();
        assertThat(distribution.resolve("launcher.aot")).doesNotExist();
    }

    @Test
    void aSuccessfulRunMakesCachesInTheBackground() throws Exception {
        assertThat(quickstart("exit 0")).isZero();
        Await.seconds(60).until("the classes are removed", () -> !Files.exists(distribution.resolve("classes")));
        assertThat(distribution.resolve("launcher.aot")).exists();
    }

    @Test
    void downStopsMakingCachesAndTheNextStartResumes() throws Exception {
        Path pid = checkout.resolve("pid");
        assertThat(gantry("quickstart", "exit 0", "echo $$ >'%s'; exec sleep 300".formatted(pid)))
                .isZero();
        Await.seconds(60).until("a cache is being made", () -> pid.toFile().length() > 0);
        Path executable = Path.of("/proc", Files.readString(pid).strip(), "exe");
        assertThat(executable).exists();

        assertThat(gantry("down", "exit 0", "")).isZero();
        Await.seconds(60).until("its process has ended", () -> !Files.exists(executable));

        assertThat(quickstart("exit 0")).isZero();
        Await.seconds(60).until("the classes are removed", () -> !Files.exists(distribution.resolve("classes")));
        assertThat(distribution.resolve("launcher.aot")).exists();
    }
}
