package io.gantry.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.config.Settings;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.raft.disk.LevelMark;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.security.RootCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's settings and credentials as people write them. */
final class NodeFilesTest {
    private static final String TWO_PROFILES =
            "[default]\naws_access_key_id=A\naws_secret_access_key=a\n[work]\naws_access_key_id=B\naws_secret_access_key=b\n";

    @TempDir
    private Path directory;

    private ControlPlaneConfig config(String line) throws IOException {
        return ControlPlaneConfig.from(
                Settings.of(Files.writeString(directory.resolve("a.yaml"), "data-dir: /data\n" + line), Map.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "region: US-EAST-1, region: us-east-1",
        "worker-lost-after: 1h30m, worker-lost-after: 90m",
        "worker-lost-after: 1H, worker-lost-after: 60m",
        "worker-lost-after: Never, worker-lost-after: never",
        "traffic-encryption: On, traffic-encryption: true",
        "required-guarantees: Volume_Encryption, required-guarantees: [volume-encryption]",
        "throttling: ECS, throttling: ecs",
        "fencing: All, fencing: all",
        "peers: n1 = host:9000, peers: n1=host:9000",
        "functions: f = HTTP://host/F, functions: f=http://host/F",
        "public-url: HTTP://host:1/, public-url: http://host:1"
    })
    void spellingsMeanTheSame(String typed, String clean) throws IOException {
        assertThat(config(typed)).usingRecursiveComparison().isEqualTo(config(clean));
    }

    @ParameterizedTest
    @CsvSource({
        "region: US East, region",
        "region: us_east_1, region",
        "public-url: host:8700, public-url",
        "node-url: host, node-url",
        "peers: n1=http://host:8700, peers",
        "peers: n1=a n2=b, peers",
        "peers: n1=a;n2=b, peers",
        "'peers: n1=a,n1=b', peers",
        "traffic-encryption: wireguard, traffic-encryption",
        "required-guarantees: encryption, required-guarantees",
        "fencing: some, fencing",
        "worker-lost-after: 25h, worker-lost-after"
    })
    void whatCannotWorkIsRejectedByName(String line, String name) {
        assertThatThrownBy(() -> config(line)).hasMessageStartingWith(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"worker-on-return: stop-returned", "Worker_On_Return: keep-returned", "worker-on-return:"})
    void aRemovedSettingInTheFileNamesItsReplacement(String line) {
        assertThatThrownBy(() -> config(line))
                .hasMessageStartingWith(line.substring(0, line.indexOf(':')) + " has been removed.")
                .hasMessageContainingAll("fencing: all", "gantry:fencing=off")
                .hasMessageNotContaining("closest");
    }

    @Test
    void aRemovedSettingInTheEnvironmentIsNotIgnored() {
        var variables = Map.of("GANTRY_DATA_DIR", "/data", "GANTRY_WORKER_ON_RETURN", "keep-returned");
        assertThatThrownBy(() -> ControlPlaneConfig.from(Settings.of(null, variables)))
                .hasMessageStartingWith("GANTRY_WORKER_ON_RETURN has been removed.");
    }

    @ParameterizedTest
    @CsvSource({"'', true", "fencing: auto, true", "fencing: all, false"})
    void fencingIsSelectiveUnlessAllIsAskedFor(String line, boolean selective) throws IOException {
        assertThat(config(line).policy().selectiveFencing()).isEqualTo(selective);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 110})
    void filesThatAPowerCutLeftUnwrittenDoNotStopANode(int zeros) throws IOException {
        Path file = Files.write(directory.resolve("credentials"), new byte[zeros]);
        new RootCredentials(file).write(new AccessKey("A", "a"));
        assertThat(file).content().contains("aws_access_key_id = A");

        Files.write(directory.resolve("feature-level"), new byte[zeros]);
        assertThatNoException().isThrownBy(() -> LevelMark.check(directory, Release.OWN));
    }

    @Test
    void theRootKeyIsThatOfTheDefaultProfile() throws IOException {
        Path file = Files.writeString(directory.resolve("credentials"), TWO_PROFILES);
        assertThat(new RootCredentials(file).readOrGenerate()).isEqualTo(new AccessKey("A", "a"));
    }

    @Test
    void aFileWithSeveralProfilesIsNeverOverwritten() throws IOException {
        Path file = Files.writeString(directory.resolve("credentials"), TWO_PROFILES);
        new RootCredentials(file).write(new AccessKey("C", "c"));
        assertThat(file).hasContent(TWO_PROFILES);
    }
}
