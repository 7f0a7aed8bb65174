package io.gantry.common.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FileSystemMountTest {
    @Test
    @Fuzzing
    void aPathIsRejectedOrNamesWhatTheJdkResolvesBelowTheRoot() {
        var random = new Random(7);
        String[] pieces = {"/", "/", ".", "..", "a", " ", "\\"};
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            var text = new StringBuilder();
            random.ints(random.nextInt(9), 0, pieces.length).forEach(i -> text.append(pieces[i]));
            if (("/" + text + "/").contains("/../")) {
                assertThatIllegalArgumentException().isThrownBy(() -> FileSystemMount.parsePath(text.toString()));
            } else {
                assertThat(Path.of(
                                        "/root",
                                        FileSystemMount.parsePath(text.toString())
                                                .toArray(String[]::new))
                                .toString())
                        .isEqualTo(Path.of("/root/" + text).normalize().toString());
            }
        }
    }

    @Test
    void eachNameOfAMountOrKeyIsOneFileName() {
        var key = new FileSystemKey("1", "r", "fs-1");
        for (String name : List.of("..", ".", "", "a/b", "a\0")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new FileSystemMount(key, List.of(name), null, false, null, false));
            assertThatIllegalArgumentException().isThrownBy(() -> new FileSystemKey("1", "r", name));
        }
    }
}
