package io.gantry.worker.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CodeCacheTest {
    @TempDir
    Path directory;

    @TempDir
    Path outside;

    /** An entry {@code a>b} is a link. */
    private Path unpack(String... entries) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipArchiveOutputStream(bytes)) {
            for (String each : entries) {
                String[] parts = each.split(">", 2);
                var entry = new ZipArchiveEntry(parts[0]);
                entry.setUnixMode(parts.length == 2 ? 0120777 : 0104600);
                zip.putArchiveEntry(entry);
                zip.write(parts[parts.length - 1].getBytes(StandardCharsets.UTF_8));
                zip.closeArchiveEntry();
            }
        }
        return new CodeCache(directory).add("id", new ByteArrayInputStream(bytes.toByteArray()));
    }

    @Test
    void linksStayAndEveryUserCanRunTheFiles() throws IOException {
        Path link = unpack("bin/tool>../lib/tool", "./lib/tool").resolve("bin/tool");
        assertThat(link).isSymbolicLink().hasContent("./lib/tool");
        assertThat(Files.getAttribute(link, "unix:mode")).isEqualTo(0100755);
    }

    @Test
    void nothingIsWrittenOutside() throws IOException {
        assertThatThrownBy(() -> unpack("../file")).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> unpack("link>" + outside, "link/file")).isInstanceOf(IOException.class);
        assertThat(directory).isEmptyDirectory();
        unpack("file>" + outside.resolve("file"), "file");
        assertThat(outside).isEmptyDirectory();
    }
}
