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
import org.junit.jupiter.params.provider.CsvSource;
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
                "[global]\nfsid = 11111111-1111-1111-1111-111111111111\nfsid\t=\t'ID'\n[client.gantry] # ours\n",
                "[client.gantry]\n[global]\nfsid  =  UPPER"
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

    @ParameterizedTest
    @ValueSource(strings = {"[ client.gantry ]", "[client.\tgantry]", "[Client.Gantry]"})
    void aHeaderThatCephIgnoresIsRejected(String header) {
        assertThatThrownBy(() -> read("[global]\nfsid = " + FSID + '\n' + header + '\n', StandardCharsets.UTF_8))
                .hasMessageContaining("write [client.gantry]");
    }

    /** What Ceph 16 prints for a last line without an end, and for a byte order mark. */
    @ParameterizedTest
    @CsvSource({
        "global_init: error reading config file. parse error: expected '<empty_line>' in line 6, line 6 of ceph-config",
        "InvalidArgumentError('RADOS invalid argument (error calling conf_read_file)'), ceph-config",
        "rbd: standard.hpp:129: Assertion `strict_ischar(ch)' failed., ceph-config"
    })
    void aFileThatCephRejectsIsNamedAsTheCause(String errors, String place) {
        assertThatThrownBy(() -> Ceph.check(new Programs.Result(1, "", errors)))
                .hasMessageStartingWith("Ceph cannot parse " + place);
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
