package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.client.Remote;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.text.ShortText;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Runs a user's FIS template, with its own role, targets and stop conditions. */
public record FisTemplate(String id) implements Fault {
    static FisTemplate parse(Fields fields) {
        String id = fields.required("template", fields.text("template"));
        if (!id.matches("[A-Za-z0-9]{1,64}")) {
            throw fields.invalid("template", "must be the id of a FIS experiment template, not '%s'".formatted(id));
        }
        return new FisTemplate(id);
    }

    public Duration duration(Remote remote) {
        return duration(remote.api()
                .callFis("GET", "/experimentTemplates/" + id, null)
                .path("experimentTemplate")
                .path("actions"));
    }

    /** The longest chain of actions, which FIS has checked for cycles. An action without a duration counts as 0. */
    static Duration duration(JsonNode actions) {
        Map<String, Duration> ends = new HashMap<>();
        for (int round = 0; round < actions.size(); round++) {
            actions.forEachEntry((name, action) -> {
                Duration start = max(action.path("startAfter")
                        .valueStream()
                        .map(earlier -> ends.getOrDefault(earlier.asString(), Duration.ZERO)));
                ends.put(
                        name,
                        start.plus(Duration.parse(
                                action.path("parameters").path("duration").asString("PT0S"))));
            });
        }
        return max(ends.values().stream());
    }

    private static Duration max(Stream<Duration> durations) {
        return durations.max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }

    @Override
    public void validate(Environment environment, Duration duration) {
        environment.fis().preview(id);
    }

    @Override
    public Injection start(Environment environment, Duration duration) {
        return environment
                .fis()
                .start(id)
                .awaitStart(arns -> Stream.concat(Stream.of(id), arns.stream().map(ShortText::shortName))
                        .toList());
    }
}
