package io.gantry.worker.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.common.patch.KeyedList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

final class ZoneChangesTest {
    private static final List<String> NAMES = List.of(
            "app.test.",
            "a.app.test.",
            "ab.app.test.",
            "b.a.app.test.",
            "c.b.a.app.test.",
            "*.w.app.test.",
            "x.w.app.test.");

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void changesGiveTheSameAnswersAsAFreshStart(long seed) {
        var random = new Random(seed);
        KeyedList<RecordSet> sets = KeyedList.empty();
        Zones zones = Zones.authoritative(List.of());
        for (int step = 0; step < 300; step++) {
            sets = sets.with("set" + random.nextInt(12), random.nextInt(5) < 2 ? null : recordSet(random));
            var wanted = List.of(new Zone("app.test.", random.nextInt(5) == 0 ? List.copyOf(sets) : sets));
            Zones before = zones;
            List<String> earlier = answers(before);
            zones = zones.with(wanted, List.of());

            assertThat(answers(zones)).as("step %d", step).isEqualTo(answers(Zones.authoritative(wanted)));
            assertThat(answers(before)).as("queries under way").isEqualTo(earlier);
            boolean exists = sets.stream()
                    .anyMatch(set -> set.name().endsWith("b.a.app.test.")
                            && !set.values().contains("malformed"));
            assertThat(answer(zones, "b.a.app.test.", Type.TXT).rcode())
                    .isEqualTo(exists ? Rcode.NOERROR : Rcode.NXDOMAIN);
        }
    }

    private static RecordSet recordSet(Random random) {
        String name = NAMES.get(random.nextInt(NAMES.size()));
        List<String> address = List.of("10.0.0." + random.nextInt(2));
        return switch (random.nextInt(8)) {
            case 0 -> RecordSet.simple("app.test.", "SOA", 900, List.of("ns. admin. 1 2 3 4 " + random.nextInt(60)));
            case 1 -> RecordSet.simple(name, "A", 60, List.of("malformed"));
            case 2 -> RecordSet.multivalue(name, "A", 60, List.of());
            case 3 -> RecordSet.weighted(name, "A", 60, address, random.nextInt(3));
            case 4 -> new RecordSet(name, "A", 0, List.of(), RecordSet.Routing.SIMPLE, 0, "a.app.test.");
            default -> RecordSet.multivalue(name, "A", 60, address);
        };
    }

    private static Answer answer(Zones zones, String name, int type) {
        return zones.answer(Name.fromConstantString(name), type, new Random(1));
    }

    private static List<String> answers(Zones zones) {
        return NAMES.stream()
                .map(name -> answer(zones, name.replace('*', 'y'), Type.A).toString())
                .toList();
    }
}
