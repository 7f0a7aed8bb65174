package io.gantry.worker.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.runtime.RegistryLogin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoredLoginsTest {
    private static final String JOE = "{\"auths\":{\"other\":{},\"r.example\":{\"auth\":\"am9lOmh1c2g=\"}}%s}";

    @TempDir
    Path home;

    private RegistryLogin login(String image) throws InterruptedException {
        return new StoredLogins(
                        home.resolve(".docker/config.json"), Map.of("HOME", home.toString(), "PATH", home.toString()))
                .of(ImageName.of(image));
    }

    private Path write(String name, String content) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }

    private void helper(String name, String script) throws IOException {
        Files.setPosixFilePermissions(
                write("docker-credential-" + name, "#!/bin/sh\nread -r server\n" + script),
                PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void theRegistrysHelperComesBeforeTheDefaultStore() throws Exception {
        write(".docker/config.json", "{\"credsStore\":\"all\",\"credHelpers\":{\"r.example\":\"one\"}}");
        for (String name : new String[] {"one", "all"}) {
            helper(name, "echo '{\"Username\":\"" + name + "\",\"Secret\":\"'$1 $server'\"}'");
        }

        assertThat(login("r.example/app")).isEqualTo(new RegistryLogin("one", "get r.example", "r.example"));
        assertThat(login("busybox").username()).isEqualTo("all");
        assertThat(login("busybox").password()).isEqualTo("get https://index.docker.io/v1/");
    }

    @Test
    void aHelperWithoutTheLoginLeavesItToTheFile() throws Exception {
        write(".docker/config.json", JOE.formatted(",\"credsStore\":\"none\""));
        helper("none", "echo credentials not found in native keychain; exit 1");

        assertThat(login("r.example/app")).isEqualTo(new RegistryLogin("joe", "hush", null));
        assertThat(login("s.example/app")).isNull();
    }

    @Test
    void noOtherFileCountsEvenIfTheConfiguredOneIsUnusable() throws Exception {
        write(".config/containers/auth.json", JOE.formatted(""));
        for (String config : new String[] {"{", "", "{\"credsStore\":\"missing\"}"}) {
            write(".docker/config.json", config);
            assertThat(login("r.example/app")).isNull();
        }
    }
}
