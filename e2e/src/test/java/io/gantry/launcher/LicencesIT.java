package io.gantry.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("default")
class LicencesIT {
    private static final String OWN =
            "(gantry|common|control-plane(-[a-z]+)?|worker|simulator|bench|console)(-worker|-[0-9.]+)?\\.jar";

    @Test
    void theLibrariesOfTheConsoleAreListed() {
        assertThat(Path.of(System.getProperty("gantry.distribution"), "lib/THIRD-PARTY-console.txt"))
                .content()
                .contains("react-dom-", "@xterm/xterm-", "Permission is hereby granted");
    }

    @Test
    void everyLibraryIsListedWithALicence() throws IOException {
        Path lib = Path.of(System.getProperty("gantry.distribution"), "lib");
        List<String> entries =
                List.of(Files.readString(lib.resolve("THIRD-PARTY.txt")).split("\n\n", -1));
        try (var files = Files.list(lib)) {
            assertThat(files.map(file -> file.getFileName().toString())
                            .filter(name -> name.endsWith(".jar") && !name.matches(OWN)))
                    .isNotEmpty()
                    .allSatisfy(jar -> assertThat(entries)
                            .as(jar)
                            .anyMatch(entry -> jar.startsWith(entry.split(" ", 2)[0]) && entry.contains("Licence: ")));
        }
    }
}
