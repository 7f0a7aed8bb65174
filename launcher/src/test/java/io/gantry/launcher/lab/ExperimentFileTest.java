package io.gantry.launcher.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.launcher.lab.load.Load;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExperimentFileTest {
    private static final String FILE = """
            name: zone-loss
            service: hello
            load:
              rate: 50
              timeout: 1s
            faults:
              - kind: lose-zone
                at: 10s
                duration: 15s
              - kind: kill-task
                at: 2s
            expect:
              error-rate: 0.5%
              p99: 1.5s
              time-to-recover: 500ms
            """;

    private static Experiment parse(String source, String text) {
        return ExperimentFile.parse(source, text, _ -> Duration.ofMinutes(1));
    }

    @Test
    void theLoadOutlastsATemplate() {
        String file = FILE.replace("kind: kill-task", "kind: fis-template\n    template: EXT1");
        assertThat(parse("e", file).load().seconds()).isEqualTo(2 + 60 + 20);
        assertThatThrownBy(() -> parse("e", file.replace("EXT1", "../x")))
                .hasMessageContaining("line 11: template must be the id");
    }

    @Test
    void readsAllValuesAndSortsTheFaults() {
        Experiment experiment = parse("e.yaml", FILE);

        assertThat(experiment.load()).isEqualTo(new Load(50, Duration.ofSeconds(1), 45, false));
        assertThat(experiment.faults().stream()
                        .map(each -> each.kind().name() + " " + each.at() + " " + each.duration()))
                .containsExactly("kill-task PT2S PT0S", "lose-zone PT10S PT15S");
        assertThat(experiment.limits())
                .isEqualTo(Map.of(Measure.ERROR_RATE, 0.5, Measure.P99, 1_500.0, Measure.TIME_TO_RECOVER, 0.5));
    }

    @Test
    void readsJsonAndRunsLongEnoughForTheRecovery() {
        Experiment experiment = parse("e.json", """
                        {"name": "a", "url": "HTTP://localhost:8080", "faults": [{"kind": "kill-task"}],
                         "expect": {"timeToDesiredCount": "1m", "error_rate": 0}}
                        """);

        assertThat(experiment.url()).hasToString("http://localhost:8080/");
        assertThat(experiment.load().seconds()).isEqualTo(66);
        assertThat(experiment.limits()).containsEntry(Measure.ERROR_RATE, 0.0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            service: hello  | servce: hello    | line 2: servce is not a known key
            service: hello  | cluster: c       | line 1: service or url is missing
            service: hello  | url: ftp://host  | line 2: url must look like
            service: hello  | url: http://a:b@host | line 2: url must not contain a user
            name: zone-loss | name: ../up      | line 1: name must be 1 to 64
            rate: 50        | rate: 1001       | line 4: rate must be a whole number from 1 to 1000
            rate: 50        | rate:            | line 4: rate has no value
            rate: 50        | path: health     | line 4: path must start with /
            timeout: 1s     | timeout: 41s     | line 5: timeout times rate must not exceed 2000
            kind: lose-zone | kind: lose-zones | line 7: kind must be one of kill-task, lose-worker
            kind: lose-zone | kind: spot-interruption | line 9: duration must be longer than the notice of 2 min
            at: 10s         | at: 10           | line 8: at must be a duration
            at: 10s         | at: 1h           | line 6: faults and their time to recover must end before
            duration: 15s   | durations: 15s   | line 9: durations is not a known key
            duration: 15s   | zone: a          | line 7: duration is missing
            at: 2s          | duration: 2s     | line 11: duration is not a known key
            0.5%            | 0.5              | line 13: error-rate must be a percentage
            0.5%            | 0,5%             | line 13: error-rate must be a percentage
            p99: 1.5s       | errorRate: 1%    | line 14: errorRate repeats error-rate
            p99: 1.5s       | p95: 1s          | line 14: p95 is not a known key
            """)
    void namesTheLineAndTheCause(String good, String bad, String message) {
        assertThatThrownBy(() -> parse("e.yaml", FILE.replace(good, bad)))
                .isInstanceOf(Failure.class)
                .hasMessageStartingWith("e.yaml, " + message);
    }

    @Test
    void rejectsALoadThatIsTooShortOrTooLarge() {
        assertThatThrownBy(() -> parse("e", FILE + "duration: 25s"))
                .hasMessageContaining("line 16: duration must be at least 26 s");
        assertThatThrownBy(() -> parse("e", FILE.replace("rate: 50", "rate: 300") + "duration: 1h"))
                .hasMessageContaining("must not exceed 1000000 requests");
    }

    @Test
    void theExamplesAreValid() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../examples/experiments"))) {
            assertThat(files.map(file ->
                            ExperimentFile.read(file, _ -> Duration.ZERO).name()))
                    .contains("zone-loss", "kill-task", "spot");
        }
    }

    @Test
    @Fuzzing
    void aDamagedFileIsValidOrRejectedByName() {
        String alphabet = ":-%{}[]\"'\n \t#&*!0159sm.,é";
        int rounds = Fuzzer.rounds(300);
        for (int seed = 0; seed < rounds; seed++) {
            var random = new Random(seed);
            var text = new StringBuilder(FILE);
            for (int edits = random.nextInt(3); edits >= 0; edits--) {
                int at = random.nextInt(text.length());
                text.replace(
                        at, at + random.nextInt(4), String.valueOf(alphabet.charAt(random.nextInt(alphabet.length()))));
            }
            try {
                Experiment experiment = parse("e.yaml", text.toString());
                assertThat(experiment.load().requests()).as("seed %d", seed).isBetween(1, 1_000_000);
                assertThat(experiment.faults())
                        .allMatch(fault ->
                                fault.end().toSeconds() < experiment.load().seconds());
            } catch (Failure rejected) {
                assertThat(rejected).as("seed %d", seed).hasMessageStartingWith("e.yaml");
            }
        }
    }
}
