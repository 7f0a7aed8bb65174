package io.gantry.control.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Streams of events at several nodes. */
@Tag("not-quick")
class EventsTest {
    @TempDir
    private Path directory;

    /** An event with its id. */
    private record Event(String id, String data) {
        boolean isSteady(String service) {
            return data.contains("SERVICE_STEADY_STATE") && data.contains("service/demo/" + service);
        }
    }

    /** Reads until an event is the one, which is the last to be returned; or to the end. */
    private static List<Event> read(BufferedReader stream, Predicate<Event> last) throws IOException {
        var events = new ArrayList<Event>();
        String id = "";
        for (String line = stream.readLine(); line != null; line = stream.readLine()) {
            assertThat(line).doesNotContain("event: missing");
            if (line.startsWith("id: ")) {
                id = line.substring("id: ".length());
            } else if (line.startsWith("data: ")) {
                events.add(new Event(id, line));
                if (last.test(events.getLast())) {
                    return events;
                }
            }
        }
        return events;
    }

    private static BufferedReader open(HttpClient http, Trio trio, int node, String after) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(trio.url(node).resolve("/events"))
                .header("last-event-id", after)
                .build();
        HttpResponse<InputStream> response = http.send(request, BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type")).contains("text/event-stream");
        return new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    }

    private static void create(Trio trio, int node, String service) throws Exception {
        HttpResponse<String> answer = trio.ecs(
                node,
                "CreateService",
                "{\"cluster\":\"demo\",\"serviceName\":\"%s\",\"taskDefinition\":\"web\",\"desiredCount\":0}"
                        .formatted(service));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    }

    @Test
    void aStreamGoesOnAtAnotherNodeWhenTheLeaderIsGone() throws Exception {
        try (var trio = new Trio(directory);
                var http = HttpClient.newHttpClient()) {
            String definition =
                    "{\"family\":\"web\",\"containerDefinitions\":[{\"name\":\"a\",\"image\":\"b\",\"memory\":64}]}";
            assertThat(trio.ecs(1, "RegisterTaskDefinition", definition).statusCode())
                    .isEqualTo(200);
            int leader = trio.leader(1);
            int other = leader % Trio.COUNT + 1;
            int third = other % Trio.COUNT + 1;
            List<Event> seen;
            try (BufferedReader stream = open(http, trio, leader, "0-0")) {
                create(trio, leader, "one");
                seen = new ArrayList<>(read(stream, event -> event.data().contains("demo/one")));
                create(trio, leader, "two");
                trio.stop(leader);
                seen.addAll(read(stream, event -> false));
            }
            create(trio, other, "three");
            try (BufferedReader stream = open(http, trio, other, seen.getLast().id())) {
                seen.addAll(read(stream, event -> event.isSteady("three")));
            }
            try (BufferedReader stream = open(http, trio, third, "0-0")) {
                assertThat(seen).isEqualTo(read(stream, event -> event.isSteady("three")));
            }
            assertThat(seen).anyMatch(event -> event.isSteady("one"));
            assertThat(seen).anyMatch(event -> event.isSteady("two"));
            assertThat(seen.stream().map(Event::id)).doesNotHaveDuplicates();
        }
    }
}
