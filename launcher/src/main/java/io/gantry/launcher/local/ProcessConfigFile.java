package io.gantry.launcher.local;

import io.gantry.common.config.SettingsException;
import io.gantry.common.config.SettingsMerge;
import io.gantry.common.config.TextFile;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/**
 * Writes a member's file in {@code conf/} and keeps what users have edited. A hidden file beside it holds the generated
 * text, from which edits are told.
 */
final class ProcessConfigFile {
    /** A node with outdated peers could found a second control plane. */
    private static final Set<String> MEMBERSHIP = Set.of("PEERS", "JOIN", "ADDRESS", "ENDPOINTS");

    private ProcessConfigFile() {}

    static void update(Path file, String generated) {
        Path base = file.resolveSibling("." + file.getFileName() + ".generated");
        try {
            if (Files.exists(file)) {
                merge(file, base, generated);
            } else {
                Layout.write(file, generated);
            }
        } catch (IOException | SettingsException failure) {
            throw new Failure(
                    "%s%nCorrect %s, or delete it to have it generated again.".formatted(failure.getMessage(), file),
                    failure);
        }
        Layout.write(base, generated);
    }

    private static void merge(Path file, Path base, String generated) throws IOException {
        String current = TextFile.read(file);
        String before = Files.exists(base) ? TextFile.read(base) : null;
        var merge = SettingsMerge.of(file.toString(), before, generated, current, MEMBERSHIP);
        if (!merge.text().equals(current)) {
            Path target = file.toRealPath();
            var permissions = Files.getPosixFilePermissions(target);
            Layout.write(target, merge.text());
            Files.setPosixFilePermissions(target, permissions);
        }
        merge.conflicts().forEach(System.err::println);
    }
}
