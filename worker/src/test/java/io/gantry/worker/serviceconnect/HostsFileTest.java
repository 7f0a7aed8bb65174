package io.gantry.worker.serviceconnect;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class HostsFileTest {
    private static final List<String> OTHER_LINES =
            List.of("127.0.0.1\tlocalhost\n", "# comment\r\n", "\n", "10.0.0.1 unterminated", "\0\377\n");

    @Test
    void namesAreAppendedOnLinesOfTheirOwn() {
        assertThat(HostsFile.of("127.0.0.1 localhost", List.of("back", "db.shop", "back"))
                        .addition())
                .isEqualTo("\n# Service Connect\n127.255.0.1\tback\n127.255.0.2\tdb.shop\n");
    }

    @Test
    @Fuzzing
    void aNameKeepsAnAddressThatNoOtherHas() {
        for (int seed = 0; seed < Fuzzer.rounds(20); seed++) {
            var random = new Random(seed);
            var text = new StringBuilder();
            var first = new HashMap<String, String>();
            for (int step = 0; step < 20; step++) {
                text.append(OTHER_LINES.get(random.nextInt(OTHER_LINES.size())));
                List<String> names =
                        random.ints(30, 0, 400).mapToObj(number -> "n" + number).toList();
                HostsFile hosts = HostsFile.of(text.toString(), names);
                text.append(hosts.addition());
                List<String> lines = text.toString().lines().toList();
                for (String name : names) {
                    first.putIfAbsent(name, hosts.addresses().get(name));
                    assertThat(hosts.addresses().get(name)).as("seed %d", seed).isEqualTo(first.get(name));
                    assertThat(Collections.frequency(lines, first.get(name) + '\t' + name))
                            .as("seed %d", seed)
                            .isOne();
                }
            }
            assertThat(new HashSet<>(first.values())).as("seed %d", seed).hasSize(first.size());
        }
    }
}
