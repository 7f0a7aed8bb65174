package io.gantry.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Keeps the table of {@code gantry check} from promising what a node does not serve. */
class TerraformTypesTest {
    private static final Path TABLE =
            Path.of("../../launcher/src/main/resources/io/gantry/launcher/check/terraform-types.txt");

    @Test
    void aNodeServesTheOperationOfEveryType() throws IOException {
        List<String> served = new TestNode()
                .catalog.apis().stream()
                        .flatMap(api -> api.operations().stream()
                                .map(name -> (api.signingName() + ':' + name).toLowerCase(Locale.ROOT)))
                        .toList();
        List<String> needed = Files.readAllLines(TABLE).stream()
                .filter(line -> line.matches("[\\w-]+:.*"))
                .map(line -> line.substring(0, line.indexOf(' ')).toLowerCase(Locale.ROOT))
                .toList();

        assertThat(needed).contains("ecs:createservice");
        assertThat(needed.stream().filter(operation -> !served.contains(operation)))
                .isEmpty();
    }
}
