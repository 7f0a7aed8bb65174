package io.gantry.common.patch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class MergePatchTest {
    enum Colour {
        RED,
        GREEN
    }

    record Row(String text, int number, boolean flag, Colour colour, List<String> words, Map<String, String> labels) {}

    record Shelf(String name, List<Row> rows, Map<String, String> index, Row first) {}

    record Document(long sequence, List<Shelf> shelves) {}

    private static final List<String> TEXTS = List.of("", "a", "b", "line\nbreak", "\"quoted\\", "grüße \uD83D\uDE00");

    @TempDir
    Path directory;

    private static Row row(Random random) {
        return new Row(
                random.nextInt(5) == 0 ? null : text(random),
                random.nextInt(3),
                random.nextBoolean(),
                random.nextBoolean() ? Colour.RED : Colour.GREEN,
                Stream.generate(() -> text(random)).limit(random.nextInt(3)).toList(),
                random.nextBoolean() ? Map.of() : Map.of("x", text(random), "y", text(random)));
    }

    private static String text(Random random) {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    private static KeyedList<Row> keyed(List<Row> rows) {
        return rows instanceof KeyedList<Row> keyed ? keyed : KeyedList.empty();
    }

    private static Document change(Document document, Random random) {
        var shelves = (KeyedList<Shelf>) document.shelves();
        String name = text(random);
        Shelf old = Objects.requireNonNullElse(shelves.find(name), new Shelf(name, List.of(), Map.of(), null));
        String key = text(random);
        Shelf next = switch (random.nextInt(20)) {
            case 0 -> null;
            case 1 -> new Shelf(name, List.copyOf(old.rows()), Map.copyOf(old.index()), null);
            case 2, 3, 4 ->
                new Shelf(
                        name,
                        keyed(old.rows()).without(key),
                        KeyedList.of(old.index()).without(key).asMap(),
                        old.first());
            default ->
                new Shelf(
                        name,
                        keyed(old.rows()).with(key, row(random)),
                        KeyedList.of(old.index()).with(key, text(random)).asMap(),
                        row(random));
        };
        return new Document(document.sequence() + random.nextInt(2), shelves.with(name, next));
    }

    private static Document apply(Document before, MergePatch patch) {
        Document result = before;
        for (String piece : patch.pieces()) {
            result = MergePatch.apply(result, piece, Document.class);
        }
        return result;
    }

    private static JsonNode json(Object value) {
        return AcsJson.mapper().valueToTree(value);
    }

    private static Document large(int rows) {
        var random = new Random(1);
        KeyedList<Row> all = KeyedList.empty();
        for (int i = 0; i < rows; i++) {
            all = all.with("row-" + i, row(random));
        }
        return withRows(all);
    }

    private static Document withRows(List<Row> rows) {
        return new Document(1, KeyedList.of(Map.of("s", new Shelf("s", rows, Map.of(), null))));
    }

    private static KeyedList<Row> rows(Document document) {
        return keyed(document.shelves().getFirst().rows());
    }

    @Test
    void patchesLeadToTheSameValueAndDigest() {
        for (int seed = 0; seed < 30; seed++) {
            var random = new Random(seed);
            var sent = new Document(0, KeyedList.empty());
            Document received = apply(null, MergePatch.between(null, sent));
            long digest = 0;
            for (int step = 0; step < 100; step++) {
                Document next = change(change(sent, random), random);
                MergePatch patch = MergePatch.between(sent, next);
                received = apply(received, patch);
                digest += patch.digestChange();
                assertThat(json(received)).as("seed %d", seed).isEqualTo(json(next));
                assertThat(Digest.of(received)).as("seed %d", seed).isEqualTo(digest);
                assertThat(next.equals(sent)).isEqualTo(json(next).equals(json(sent)));
                sent = next;
            }
        }
    }

    @Test
    void aLargeValueComesInPiecesAndAChangeOfItIsSmall() {
        Document before = large(20_000);
        MergePatch whole = MergePatch.between(null, before);
        assertThat(whole.pieces()).hasSizeGreaterThan(10).allMatch(piece -> piece.length() < 70_000);
        Document received = apply(null, whole);
        assertThat(json(received)).isEqualTo(json(before));

        MergePatch change = MergePatch.between(before, withRows(rows(before).without("row-7")));
        assertThat(change.pieces()).containsExactly("{\"shelves\":{\"s\":{\"rows\":{\"row-7\":null}}}}");
        assertThat(change.digestChange()).isNotZero();
        assertThat(KeyedList.difference(rows(received), rows(apply(received, change))))
                .isEqualTo(new KeyedList.Difference<>(List.of(rows(before).find("row-7")), List.of()));
        assertThat(MergePatch.between(before, large(20_000)).pieces()).isEmpty();
    }

    @Test
    void plainListsDifferByTheirElements() {
        assertThat(KeyedList.difference(List.of("a", "b", "b"), KeyedList.of(List.of("b", "c"), each -> each)))
                .isEqualTo(new KeyedList.Difference<>(List.of("a", "b"), List.of("c")));
    }

    @Test
    void rejectsWhatIsNoPatchAndIgnoresUnknownMembers() {
        for (String piece : List.of("", "[]", "{", "{\"sequence\":{}}", "{\"sequence\":null}", "{\"shelves\":7}")) {
            assertThatThrownBy(() -> MergePatch.apply(null, piece, Document.class))
                    .as(piece)
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(MergePatch.apply(null, "{\"later\":1}", Document.class)).isEqualTo(new Document(0, List.of()));
    }

    @Test
    void aReaderFollowsALogThatStaysBounded() throws IOException {
        Path file = directory.resolve("log");
        var writer = new PatchLog.Writer<Document>(file);
        var reader = new PatchLog.Reader<>(file, Document.class);
        assertThat(reader.read("header")).isNull();
        var random = new Random(1);
        var value = new Document(0, KeyedList.empty());
        int rewrites = 0;
        for (int step = 0; step < 2_000; step++) {
            value = change(value, random);
            if (!writer.append(value)) {
                writer.rewrite("header", value);
                rewrites++;
            }
            if (random.nextInt(4) == 0) {
                assertThat(json(reader.read("header"))).isEqualTo(json(value));
            }
        }
        assertThat(rewrites).isBetween(2, 20);
        assertThat(Files.size(file)).isLessThan(100_000);
        assertThat(reader.read("header")).isSameAs(reader.read("header"));
        assertThat(reader.read("other")).isNull();
    }

    @Test
    void aReaderIgnoresAPatchUntilItIsComplete() throws IOException {
        Path file = directory.resolve("log");
        var writer = new PatchLog.Writer<Document>(file);
        Document before = large(1);
        writer.rewrite("header", before);
        int first = (int) Files.size(file);
        assertThat(writer.append(large(3))).isTrue();
        byte[] all = Files.readAllBytes(file);
        var reader = new PatchLog.Reader<>(file, Document.class);
        for (int length = first; length < all.length; length++) {
            Files.write(file, Arrays.copyOf(all, length));
            assertThat(json(reader.read("header"))).isEqualTo(json(before));
        }
        Files.write(file, all);
        assertThat(json(reader.read("header"))).isEqualTo(json(large(3)));
    }

    @Test
    void aRecordIsCreatedFromTheBucketsOfAnyEarlierVersion() {
        Document earlier = large(5_000);
        Document now = withRows(rows(earlier)
                .without("row-1")
                .with("new", row(new Random(2)))
                .with("row-2", new Row("changed", 0, false, Colour.RED, List.of(), Map.of())));
        var writer = new PatchWriter();
        int whole = String.join("", MergePatch.between(null, now).pieces()).length();
        for (Document held : List.of(earlier, large(600), now)) {
            Buckets buckets = Buckets.of(held);
            MergePatch patch = writer.resuming(Set.copyOf(buckets.digests()), now);
            Document result = null;
            for (String piece : patch.pieces()) {
                result = MergePatch.apply(result, piece, Document.class, buckets);
            }
            assertThat(json(result)).isEqualTo(json(now));
            assertThat(patch.digestChange()).isEqualTo(Digest.of(now));
            assertThat(String.join("", patch.pieces()).length() < whole / 10)
                    .isEqualTo(rows(held).size() == 5_000);
        }
        assertThat(json(apply(null, writer.between(null, now)))).isEqualTo(json(now));
    }
}
