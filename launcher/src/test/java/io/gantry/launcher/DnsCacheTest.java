package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.launcher.local.Distribution;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("not-quick")
class DnsCacheTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"control-plane", "worker"})
    void aFailedLookupIsCachedForAtMostOneSecond(String process) throws Exception {
        Path output = directory.resolve("output");
        Process jvm = new ProcessBuilder(
                        Distribution.java().toString(),
                        "@../deploy/src/main/dist/jvm/" + process + ".args",
                        "-Djdk.net.hosts.file=" + Files.createFile(directory.resolve("hosts")),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Lookups.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(jvm.waitFor(Duration.ofMinutes(2))).isTrue();
        } finally {
            jvm.destroyForcibly();
        }

        assertThat(output).content().contains("n2.test/127.0.0.2");
    }

    static final class Lookups {
        private Lookups() {}

        public static void main(String[] arguments) throws Exception {
            Main.applyNegativeDnsTtl();
            assertThatThrownBy(() -> InetAddress.getAllByName("n2.test")).isInstanceOf(UnknownHostException.class);
            Files.writeString(Path.of(System.getProperty("jdk.net.hosts.file")), "127.0.0.2 n2.test\n");
            Thread.sleep(1_100);
            System.out.println(InetAddress.getAllByName("n2.test")[0]);
        }
    }
}
