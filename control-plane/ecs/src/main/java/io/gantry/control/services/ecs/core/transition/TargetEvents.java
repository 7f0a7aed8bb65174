package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.LinkedHashMap;
import java.util.Map;

/** Counts what one command does to targets, and writes one service event for each kind. */
final class TargetEvents {
    /** A sentence in which {@code #} stands for the count, unless it reports a failure. */
    private record Sentence(ServiceKey service, String text, boolean failure) {}

    private final Map<Sentence, Integer> counts = new LinkedHashMap<>();

    void registered(Task task, String group) {
        add(task, "registered # targets in (target-group " + group + ")", false);
    }

    void deregistered(Task task, String group) {
        add(task, "deregistered # targets in (target-group " + group + ")", false);
    }

    void draining(Task task) {
        add(task, "has begun draining connections on # tasks.", false);
    }

    void failed(Task task, String group, String error) {
        add(task, "failed to register targets in (target-group %s) with (error %s)".formatted(group, error), true);
    }

    private void add(Task task, String text, boolean failure) {
        counts.merge(new Sentence(Check.present(task.service(), task.id()), text, failure), 1, Integer::sum);
    }

    void flush(ServiceEventWriter writer) {
        counts.forEach((sentence, count) -> {
            if (sentence.failure()) {
                writer.writeUnlessRecent(sentence.service(), sentence.text());
            } else {
                writer.write(sentence.service(), sentence.text().replaceFirst("#", count.toString()));
            }
        });
        counts.clear();
    }
}
