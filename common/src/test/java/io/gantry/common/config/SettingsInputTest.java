package io.gantry.common.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings files as people type and save them. */
final class SettingsInputTest {
    private static final String CLEAN = "data-dir: /data\nname: ä\npeers:\n  - x\n  - y\nwait: 90m\nspace: 1g\n";
    private static final Config EXPECTED =
            new Config(Path.of("/data"), "ä", List.of("x", "y"), Duration.ofMinutes(90), 1L << 30);

    private record Config(Path data, String name, List<String> peers, Duration pause, long space) {}

    @TempDir
    private Path directory;

    private Config read(byte[] content) throws IOException {
        Settings settings = Settings.of(Files.write(directory.resolve("a.yaml"), content), Map.of("HOME", "/home/me"));
        return settings.build(() -> new Config(
                settings.path("DATA_DIR"),
                settings.text("NAME", "unset"),
                settings.list("PEERS", text -> text),
                settings.duration("WAIT", Duration.ofDays(9)),
                settings.size("SPACE", -1)));
    }

    private Config read(String text) throws IOException {
        return read(text.getBytes(UTF_8));
    }

    private Config with(String lines) throws IOException {
        return read("data-dir: /data\n" + lines);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void anyLineEndAndAnyEncodingWithAByteOrderMarkIsRead(String encoding) throws IOException {
        for (String end : List.of("\n", "\r\n", "\r")) {
            assertThat(read(("\uFEFF" + CLEAN.replace("\n", end)).getBytes(Charset.forName(encoding))))
                    .isEqualTo(EXPECTED);
        }
    }

    @Test
    void otherEncodingsAreNamedAndNothingElseIsBlamed() {
        assertThatThrownBy(() -> read(CLEAN.getBytes(ISO_8859_1)))
                .hasMessageContaining("line 2")
                .hasMessageContaining("UTF-8")
                .hasMessageNotContaining("missing");
        assertThatThrownBy(() -> read("name: a\n".getBytes(UTF_16LE))).hasMessageContaining("UTF-16");
    }

    @ParameterizedTest
    @ValueSource(strings = {"peers:\n#  - x\n", "peers:\n  -\n", "peers: ~\n", "peers: null\n", "peers: []\n---\n"})
    void aKeyWithoutAValueIsUnset(String lines) throws IOException {
        assertThat(with(lines).peers()).isEmpty();
    }

    @Test
    void anEmptyListIsAValue() throws IOException {
        Path file = Files.writeString(directory.resolve("a.yaml"), "gpus: []\npeers:\n");
        assertThat(Settings.of(file, Map.of()).isSet("GPUS")).isTrue();
        assertThat(Settings.of(file, Map.of()).isSet("PEERS")).isFalse();
    }

    @Test
    void aSyntaxErrorNamesItsLineAndQuotesNoSecret() {
        assertThatThrownBy(() -> with("name: hunter2: x\n"))
                .hasMessageContaining("line 2")
                .hasMessageNotContaining("hunter2")
                .hasMessageNotContaining("missing");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "name: “a”|quotation marks",
                "name: a\u200Bb|U+200B",
                "name: [a, b]|one value",
                "wait: 999999999999999d|duration",
                "wait: 5|duration",
                "wait: 1h30|duration",
                "space: 1,5g|size",
                "space: 1.5|size"
            })
    void whatIsAmbiguousIsRejectedWithItsCause(String line, String cause) {
        assertThatThrownBy(() -> with(line))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void aNoBreakSpaceAroundAValueIsASpace() throws IOException {
        assertThat(with("name: a\u00A0\n").name()).isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource({
        "1h30m,5400000",
        "1H,3600000",
        "1h 30min,5400000",
        "1.5h,5400000",
        "2 days,172800000",
        "1m500ms,60500",
        "0,0"
    })
    void durations(String text, long millis) throws IOException {
        assertThat(with("wait: " + text).pause()).isEqualTo(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @CsvSource({"512Mi,536870912", "1Gi,1073741824", "1.5 GB,1610612736", "2Ki,2048"})
    void sizes(String text, long bytes) throws IOException {
        assertThat(with("space: " + text).space()).isEqualTo(bytes);
    }

    @Test
    void aTildeIsTheHomeDirectoryAndOtherShellSyntaxIsRejected() throws IOException {
        assertThat(read("data-dir: ~/gantry").data()).isEqualTo(Path.of("/home/me/gantry"));
        for (String path : List.of("~me/gantry", "$HOME/gantry", "/srv/${USER}/gantry")) {
            assertThatThrownBy(() -> read("data-dir: " + path)).hasMessageContaining("full path");
        }
    }

    @Test
    void sizeNestingAndAliasesAreLimited() throws IOException {
        assertThat(with("name: &n a\npeers: [*n]").peers()).containsExactly("a");
        assertThatThrownBy(() -> with("name: " + "[".repeat(50_000))).hasMessageContaining("nested");
        assertThatThrownBy(() -> with("name: &n {a: *n}")).hasMessageContaining("nested");
        assertThatThrownBy(() -> with("#".repeat(1 << 20))).hasMessageContaining("larger than");
        var doubling = new StringBuilder("a0: &a0 {x: y}\n");
        for (int i = 1; i < 20; i++) {
            doubling.append("a%d: &a%d {l: *a%d, r: *a%d}\n".formatted(i, i, i - 1, i - 1));
        }
        assertThatThrownBy(() -> with(doubling.toString())).hasMessageContaining("more than");
    }

    @Test
    @Fuzzing
    void anyMutationIsReadOrRejectedWithAReason() throws IOException {
        String[] tokens =
                "[|]|{|}|: |- |? |&a |*a |!!int |!x |!<|%|%YAML |\"|'|\\|\\U|\\x|#|\n|\r|\t|  |---\n|...\n|>|~|$|,|.|9999999999|P|FFFFFFFF|\0|\u0085|\uFEFF|😀"
                        .split("\\|", -1);
        var random = new Random(31);
        int accepted = 0;
        int rounds = Fuzzer.rounds(2_000);
        for (int round = 0; round < rounds; round++) {
            var text = new StringBuilder(CLEAN);
            for (int edits = 1 + random.nextInt(4); edits > 0; edits--) {
                int at = random.nextInt(text.length());
                text.replace(
                        at,
                        at + random.nextInt(3),
                        tokens[random.nextInt(tokens.length)]
                                + (random.nextBoolean() ? "" : tokens[random.nextInt(tokens.length)]));
            }
            try {
                assertThat(read(text.toString()).pause().toMillis())
                        .as("%s", text)
                        .isNotNegative();
                accepted++;
            } catch (SettingsException rejected) {
                assertThat(rejected.problems()).as("%s", text).isNotEmpty().noneMatch(String::isBlank);
            }
        }
        assertThat(accepted).isBetween(1, rounds - 1);
    }

    @Test
    void tabsSeparateLikeSpacesButDoNotIndent() throws IOException {
        for (String text : List.of(
                CLEAN.replace(": ", ":\t"),
                CLEAN.replace("- ", "-\t"),
                CLEAN.replace("\n", "\t\n"),
                CLEAN.replace("\n", "\n\t\n \t \n"),
                CLEAN.replace("\n", "\t# a\n\t# b\n") + '\t')) {
            assertThat(read(text)).as(text).isEqualTo(EXPECTED);
        }
        assertThatThrownBy(() -> read(CLEAN.replace("  ", "\t")))
                .hasMessageContaining("TAB")
                .hasMessageContaining("line 4");
    }

    @Test
    void aTabInAValueStays() throws IOException {
        for (String value : List.of("a\tb", "'a\tb'", "\"a\tb\"", "&x\t'a\tb'", "|\t\n  a\tb\n\t")) {
            assertThat(with("# 😀😀😀😀\nname:\t" + value + "\t\nwait: 1s\n").name())
                    .as(value)
                    .isEqualTo("a\tb");
        }
    }
}
