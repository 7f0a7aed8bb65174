package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Breaches;
import io.gantry.common.wire.Breaches.Breach;
import io.gantry.common.wire.HttpReply;
import io.gantry.control.services.ecs.api.RequestCorpus.Call;
import io.gantry.control.services.ecs.api.RequestCorpus.RecordedCall;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sends requests that are valid except for one value, which violates a constraint of the ECS API model. */
class BreachesTest {

    /** Agents try again for ever what is refused, and hold back everything that happened later. */
    private static boolean isReport(RecordedCall recording) {
        return recording.operation().startsWith("Submit");
    }

    @Test
    void theyAreRefusedAndChangeNothing() {
        var wrong = new ArrayList<String>();
        int sent = 0;
        for (RecordedCall recording : RequestCorpus.recordings()) {
            ApiFixture fixture = recording.fixture();
            for (MemberPath path : MemberPath.of(recording.operation())) {
                int places = path.owners(recording.call().request()).size();
                for (int place = 0; place < places; place++) {
                    JsonNode value =
                            path.owners(recording.call().request()).get(place).path(path.name());
                    for (Breach breach : Breaches.of(path.member(), value)) {
                        sent++;
                        String problem = problem(fixture, recording, path, place, breach);
                        if (!problem.isEmpty()) {
                            wrong.add(recording.operation() + ": " + path + " = " + brief(breach.value()) + ": "
                                    + problem);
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
    private static String problem(
            ApiFixture fixture, RecordedCall recording, MemberPath path, int place, Breach breach) {
        ObjectNode request = recording.call().request().deepCopy();
        ObjectNode owner = path.owners(request).get(place);
        if (breach.value().isNull()) {
            owner.remove(path.name());
        } else {
            owner.set(path.name(), breach.value());
        }
        ClusterState before = fixture.log.ecs();
        HttpReply reply = RequestCorpus.send(fixture, new Call(recording.operation(), request));
        String text = RequestCorpus.text(reply);
        if (isReport(recording) && breach.readable()) {
            return reply.status() < 500 ? "" : text;
        }
        List<String> errors = breach.readable()
                ? List.of("InvalidParameterException", "ClientException")
                : List.of("SerializationException");
        if (reply.status() != 400 || errors.stream().noneMatch(text::contains)) {
            return text;
        }
        List<String> changed = ChangedTables.changed(before, fixture.log.ecs());
        return changed.isEmpty() ? "" : "changed " + changed;
    }
}
