package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;

/** Finds the programs that {@code scripts/test.sh} installs from conda-forge. */
final class TestTools {
    private TestTools() {}

    /** The directory of an environment, such as {@code seaweedfs}; fails if it is missing. */
    static Path environment(String name) {
        String root = System.getenv()
                .getOrDefault("GANTRY_TEST_TOOLS", System.getProperty("user.home") + "/.cache/gantry/test-tools");
        Path directory = Path.of(root, name);
        assertThat(directory)
                .as("installed by ./gantry test; see scripts/suites.txt")
                .isDirectory();
        return directory;
    }
}
