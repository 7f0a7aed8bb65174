package io.gantry.common.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedTableTest {

    private record Version(SortedTable<Integer, String> table, TreeMap<Integer, String> model) {}

    @ParameterizedTest
    @ValueSource(ints = {10, 200, 5_000})
    void behavesLikeTreeMapAndOldVersionsNeverChange(int range) {
        var random = new Random(range);
        SortedTable<Integer, String> table = SortedTable.empty();
        var model = new TreeMap<Integer, String>();
        List<Version> versions = new ArrayList<>();
        for (int batch = 0; batch < 400; batch++) {
            var editor = table.edit();
            for (int i = random.nextInt(40); i >= 0; i--) {
                int key = random.nextInt(range);
                if (random.nextInt(100) < 40 + (batch / 100 % 2) * 25) {
                    editor.remove(key);
                    model.remove(key);
                } else {
                    editor.put(key, "v" + batch + "." + i);
                    model.put(key, "v" + batch + "." + i);
                }
                assertThat(editor.get(key)).isEqualTo(model.get(key));
            }
            table = editor.done();
            versions.add(new Version(table, new TreeMap<>(model)));
        }
        versions.forEach(version -> assertSame(version, random.nextInt(range)));
        for (Version version : versions) {
            assertChanges(version, versions.get(random.nextInt(versions.size())));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 40, 2_000})
    void runsOfAscendingKeysMayFallAnywhere(int widest) {
        var random = new Random(widest);
        SortedTable<Integer, String> table = SortedTable.empty();
        var model = new TreeMap<Integer, String>();
        for (int batch = 0; batch < 50; batch++) {
            SortedTable<Integer, String> before = table;
            Map<Integer, String> modelBefore = Map.copyOf(model);
            var editor = table.edit();
            for (int run = random.nextInt(4); run >= 0; run--) {
                int key = random.nextInt(5_000);
                for (int i = random.nextInt(1_500); i >= 0; i--) {
                    key += random.nextInt(widest + 1);
                    String value = batch + "." + run + "." + i;
                    editor.put(key, value);
                    model.put(key, value);
                }
                assertThat(editor.get(key + 1)).isEqualTo(model.get(key + 1));
                assertThat(editor.get(key)).isEqualTo(model.get(key));
                assertThat(editor.get(key - 1)).isEqualTo(model.get(key - 1));
            }
            table = editor.done();
            assertThat(table.size()).isEqualTo(model.size());
            assertThat(entries(table).equals(model)).isTrue();
            assertThat(entries(before).equals(modelBefore)).isTrue();
            for (int i = 0; i < 100; i++) {
                int key = random.nextInt(8_000);
                assertThat(table.get(key)).isEqualTo(model.get(key));
            }
        }
    }

    private static Map<Integer, String> entries(SortedTable<Integer, String> table) {
        var entries = new TreeMap<Integer, String>();
        table.forEach(entries::put);
        return entries;
    }

    private static void assertChanges(Version after, Version before) {
        var changes = new TreeMap<Integer, Optional<String>>();
        after.table.forEachChange(
                before.table,
                (key, value) ->
                        assertThat(changes.put(key, Optional.ofNullable(value))).isNull());
        var expected = new TreeMap<Integer, Optional<String>>();
        before.model.keySet().forEach(key -> expected.put(key, Optional.empty()));
        after.model.forEach((key, value) -> expected.put(key, Optional.of(value)));
        expected.entrySet()
                .removeIf(each -> each.getValue().equals(Optional.ofNullable(before.model.get(each.getKey()))));
        assertThat(changes).isEqualTo(expected);
    }

    private record Counted(int value, AtomicInteger comparisons) implements Comparable<Counted> {
        @Override
        public int compareTo(Counted other) {
            comparisons.incrementAndGet();
            return Integer.compare(value, other.value);
        }
    }

    @Test
    void findingOneChangeAmongManyTakesLittle() {
        var comparisons = new AtomicInteger();
        SortedTable.Editor<Counted, Integer> editor =
                SortedTable.<Counted, Integer>empty().edit();
        for (int i = 0; i < 100_000; i++) {
            editor.put(new Counted(i, comparisons), i);
        }
        SortedTable<Counted, Integer> before = editor.done();
        SortedTable<Counted, Integer> after =
                before.put(new Counted(50_000, comparisons), -1).remove(new Counted(70_000, comparisons));
        comparisons.set(0);
        var changed = new ArrayList<Integer>();
        after.forEachChange(before, (key, value) -> changed.add(key.value()));
        assertThat(changed).containsExactly(50_000, 70_000);
        assertThat(comparisons).hasValueLessThan(500);
    }

    private static void assertSame(Version version, int from) {
        var entries = new TreeMap<Integer, String>();
        version.table.forEach(entries::put);
        assertThat(entries).isEqualTo(version.model);
        assertThat(version.table.size()).isEqualTo(version.model.size());
        assertThat(version.table.streamFrom(from).map(Map.Entry::getKey))
                .containsExactlyElementsOf(version.model.tailMap(from).keySet());
        var some = new TreeMap<Integer, String>();
        version.table.visit(from, (key, value) -> {
            some.put(key, value);
            return some.size() < 40;
        });
        assertThat(some.entrySet())
                .containsExactlyElementsOf(version.model.tailMap(from).entrySet().stream()
                        .limit(40)
                        .toList());
        var lookup = version.table.lookup();
        for (int key = from - 5; key < from + 200; key++) {
            assertThat(lookup.get(key)).isEqualTo(version.model.get(key));
            assertThat(lookup.get(key / 2)).isEqualTo(version.model.get(key / 2));
        }
        assertThat(version.table.first()).isEqualTo(version.model.isEmpty() ? null : version.model.firstEntry());
    }

    @Test
    void ascendingKeysFillTheNodes() {
        SortedTable<Integer, Integer> table = SortedTable.empty();
        for (int i = 0; i < 100_000; i++) {
            table = table.put(i, i);
        }
        assertThat(table.get(77_777)).isEqualTo(77_777);
        assertThat(table.keys(99_990, key -> key < 99_995)).containsExactly(99_990, 99_991, 99_992, 99_993, 99_994);
    }
}
