package io.gantry.launcher.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.config.Settings;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.Layout;
import io.gantry.launcher.local.LocalProcess;
import io.gantry.launcher.local.NodeSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecoverCommandTest {
    @TempDir
    Path home;

    @Test
    void theSettingsOfALocalNodeAreRead() throws IOException {
        var layout = new Layout(home);
        var installation = new Installation(layout, 8700, 3, 0, Installation.ContainerEngineKind.PROCESS);
        installation.save();
        LocalProcess node = installation.member("n2");
        Files.writeString(layout.config(node), "log-level: debug\n", StandardOpenOption.APPEND);

        assertThat(NodeSettings.read(Settings.of(layout.config(node), Map.of())).dataDirectory())
                .isEqualTo(home.resolve("data/n2"));
    }

    @Test
    void lostItemsAreListedByKind() {
        var objects = new StoredItem.Kind("S3 objects", "upload them again");
        var report = new LostDataReport(
                home.resolve("n1/blobs"),
                List.of(
                        new StoredItem(objects, "s3://b/one", List.of("a")),
                        new StoredItem(objects, "s3://b/\u001b[2J", List.of("a", "b"))),
                Set.of());
        var text = new ByteArrayOutputStream();
        var out = new PrintStream(text, true, UTF_8);

        report.print(out);

        assertThat(text.toString(UTF_8))
                .contains("  S3 objects (upload them again):\n    s3://b/one\n    s3://b/")
                .doesNotContain("\u001b");
    }
}
