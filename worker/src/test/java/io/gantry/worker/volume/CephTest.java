package io.gantry.worker.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The configuration file, as editors and Ceph's tools write it. */
final class CephTest {

    private static final String FSID = "0a874cbb-5d9e-48a5-9376-ec7069fe7094";

    @TempDir
    Path directory;

    private Ceph read(String text, Charset charset) throws IOException {
        return Ceph.of(new CephSettings(Files.writeString(directory.resolve("ceph.conf"), text, charset), "pool"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[global]\n\tfsid = ID\n[client.gantry]\n",
                "\uFEFF[client.gantry]\r\n[global]\r\n# fsid = old\r\nfsid=\"ID\" ; ours\r\n",
                "[ client.gantry ]\n[global]\nfsid  =  UPPER"
            })
    void theClusterAndTheKeyAreFound(String text) throws IOException {
        Ceph ceph =
                read(text.replace("ID", FSID).replace("UPPER", FSID.toUpperCase(Locale.ROOT)), StandardCharsets.UTF_8);

        assertThat(ceph.id()).isEqualTo(FSID + "/pool");
        assertThat(ceph.user()).isEqualTo("gantry");
    }

    @Test
    void otherClientsSectionsLeaveTheAdministratorsKey() throws IOException {
        assertThat(read("[global]\nfsid = " + FSID + "\n[client.crash]\n#[client.gantry]\n", StandardCharsets.UTF_8)
                        .user())
                .isEqualTo("admin");
    }

    @Test
    void anUnusableFileNamesItsFault() {
        assertThatThrownBy(() -> Ceph.of(new CephSettings(directory.resolve("none"), "pool")))
                .hasMessageContaining("none cannot be read");
        assertThatThrownBy(() -> read("[global]\nmon_host = a\n", StandardCharsets.UTF_8))
                .hasMessageContaining("names no fsid");
        assertThatThrownBy(() -> read("fsid = " + FSID, StandardCharsets.UTF_16))
                .hasMessageContaining("UTF-8");
    }
}
