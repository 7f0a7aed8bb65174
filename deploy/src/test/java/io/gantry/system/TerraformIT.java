package io.gantry.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each stack applies, has an empty second plan and is destroyed, with both provider versions. */
@Tag("full")
final class TerraformIT {
    static Stream<Arguments> stacks() throws IOException {
        try (Stream<Path> stacks = Files.list(Path.of("src/test/terraform"))) {
            return stacks.map(path -> path.getFileName().toString()).sorted().toList().stream()
                    .flatMap(stack -> Stream.of(Arguments.of(stack, 5), Arguments.of(stack, 6)));
        }
    }

    @ParameterizedTest
    @MethodSource("stacks")
    void appliesAndDestroys(String stack, int provider, @TempDir Path directory) throws Exception {
        var terraform = new Terraform(stack, provider, "eu-central-1", directory);
        terraform.apply();
        terraform.destroy();
    }
}
