package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.aws.audit.AuditLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Checks that only writes are audited, and that no secret is audited or hashed. */
final class AuditCheck {
    private AuditCheck() {}

    /** What the audit log writes for the last call. */
    static List<String> records(Sandbox sandbox, Path directory) throws IOException {
        TestNode node = sandbox.node;
        try (var log = new AuditLog(
                directory, Duration.ofDays(1), _ -> node.log.state().realm(), node.time, node.catalog)) {
            log.answered(sandbox.lastAnswered);
        }
        var lines = new ArrayList<String>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                lines.addAll(Files.readAllLines(file));
                Files.delete(file);
            }
        }
        return lines;
    }

    static void run(Trial trial, Answer answer, List<String> records) {
        trial.verify(
                "audit.record",
                () -> assertThat(records.stream()
                                .map(line -> JsonMapper.shared()
                                        .readTree(line)
                                        .path("eventName")
                                        .asString())
                                .toList())
                        .isEqualTo(
                                (trial.example.write && !trial.example.report) || trial.example.readsSecret
                                        ? List.of(trial.example.operation)
                                        : List.of()));
        trial.verify("audit.secret", () -> {
            var secrets = new ArrayList<>(trial.contract.secrets);
            for (String path : trial.example.sensitiveMembers) {
                List<String> values = Models.at(answer.tree(), List.of(path.split("\\.")))
                        .flatMap(Models::texts)
                        .toList();
                assertThat(values).as(path).isNotEmpty();
                secrets.addAll(values);
            }
            for (String secret : secrets) {
                String quoted = JsonMapper.shared().writeValueAsString(secret);
                assertThat(String.join("\n", records))
                        .doesNotContain(
                                quoted.substring(1, quoted.length() - 1),
                                Base64.getEncoder().encodeToString(secret.getBytes(StandardCharsets.UTF_8)));
            }
        });
        if (Models.texts(Models.tree(trial.call.request()))
                .anyMatch(text -> trial.contract.secrets.stream().anyMatch(text::contains))) {
            if (answer.diff().addedTokens().stream().anyMatch(StateDiff::isHashed)) {
                trial.check("token.secret", () -> assertTokenIgnoresSecrets(trial));
            }
        }
    }

    private static void assertTokenIgnoresSecrets(Trial trial) {
        Sandbox.Sender sender = Sandbox.OWNER.withHeader("amz-sdk-invocation-id", "repeated");
        trial.send(sender, trial.call).assertSucceeded();
        Call other = trial.call.mapTexts(text -> trial.contract.secrets.stream()
                .reduce(text, (changed, secret) -> changed.replace(secret, secret + "x")));
        assertThat(trial.send(sender, other).assertSucceeded().diff().addedTokens())
                .as("tokens with a hash of a secret")
                .isEmpty();
    }
}
