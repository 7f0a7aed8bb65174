package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Breaches;
import io.gantry.common.wire.Breaches.Breach;
import io.gantry.common.wire.HttpReply;
import io.gantry.control.services.ecs.api.Story.Call;
import io.gantry.control.services.ecs.api.Story.Chapter;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends requests that are valid except for one value, which violates a constraint of the ECS API model. */
class BreachesTest {

    /** Agents try again for ever what is refused, and hold back everything that happened later. */
    private static boolean isReport(Chapter chapter) {
        return chapter.operation().startsWith("Submit");
    }

    @Test
    void theyAreRefusedAndChangeNothing() {
        var wrong = new ArrayList<String>();
        int sent = 0;
        for (Chapter chapter : Story.chapters()) {
            Office office = chapter.office();
            for (MemberPath path : MemberPath.of(chapter.operation())) {
                int places = path.owners(chapter.call().request()).size();
                for (int place = 0; place < places; place++) {
                    JsonNode value =
                            path.owners(chapter.call().request()).get(place).path(path.name());
                    for (Breach breach : Breaches.of(path.member(), value)) {
                        sent++;
                        String problem = complaint(office, chapter, path, place, breach);
                        if (!problem.isEmpty()) {
                            wrong.add(
                                    chapter.operation() + ": " + path + " = " + brief(breach.value()) + ": " + problem);
                        }
                    }
                }
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(sent).isGreaterThan(1_000);
    }

    private static String brief(JsonNode value) {
        String text = value.toString();
        return text.length() < 60 ? text : text.substring(0, 60) + "...";
    }

    /** What is wrong with the answer; empty for nothing. */
    private static String complaint(Office office, Chapter chapter, MemberPath path, int place, Breach breach) {
        ObjectNode request = chapter.call().request().deepCopy();
        ObjectNode owner = path.owners(request).get(place);
        if (breach.value().isNull()) {
            owner.remove(path.name());
        } else {
            owner.set(path.name(), breach.value());
        }
        ClusterState before = office.log.ecs();
        HttpReply reply = Story.send(office, new Call(chapter.operation(), request));
        String text = Story.text(reply);
        if (isReport(chapter) && breach.readable()) {
            return reply.status() < 500 ? "" : text;
        }
        List<String> errors = breach.readable()
                ? List.of("InvalidParameterException", "ClientException")
                : List.of("SerializationException");
        if (reply.status() != 400 || errors.stream().noneMatch(text::contains)) {
            return text;
        }
        List<String> changed = Rows.changed(before, office.log.ecs());
        return changed.isEmpty() ? "" : "changed " + changed;
    }
}
