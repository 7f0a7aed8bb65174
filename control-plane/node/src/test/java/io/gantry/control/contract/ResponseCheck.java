package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Compares a response with AWS's API model. */
final class ResponseCheck {
    private ResponseCheck() {}

    static void run(Trial trial, Answer answer) throws IOException {
        List<String> model = model(trial);
        trial.verify("response.status", () -> assertThat(answer.status()).isEqualTo(Integer.parseInt(model.get(1))));
        Object tree = answer.tree();
        trial.verify(
                "response.required",
                () -> assertThat(model.stream().skip(2).filter(path -> isMissing(tree, List.of(path.split("\\.")))))
                        .as("missing members")
                        .isEmpty());
        if (!trial.example.write) {
            trial.verify("read.unchanged", answer::assertUnchanged);
        }
    }

    private static boolean isMissing(Object tree, List<String> path) {
        return Models.at(tree, path.subList(0, path.size() - 1))
                .anyMatch(parent -> !((Map<?, ?>) parent).containsKey(path.getLast()));
    }

    private static List<String> model(Trial trial) throws IOException {
        String file = trial.contract.clientType.getPackageName().replaceFirst(".*\\.", "responses/") + ".txt";
        String operation = trial.example.operation;
        try (InputStream in = Objects.requireNonNull(ResponseCheck.class.getResourceAsStream(file), file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> List.of(line.split(" ")))
                    .filter(words -> words.getFirst().equalsIgnoreCase(operation))
                    .findFirst()
                    .orElse(List.of(operation, "200"));
        }
    }
}
