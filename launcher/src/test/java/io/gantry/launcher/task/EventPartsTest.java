package io.gantry.launcher.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.io.MergedRecords;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.EventFeed;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.net.http.HttpClient;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What the commands for events and for the audit log make of what nodes send. */
final class EventPartsTest {
    private static BufferedReader text(String text) {
        return new BufferedReader(new StringReader(text));
    }

    @Test
    void aStreamIsReadEventByEventAndRemembersHowFarItWas() throws IOException {
        ObjectNode request = JsonMapper.shared().createObjectNode();
        try (var http = HttpClient.newHttpClient()) {
            var api = new ApiClient(http, List.of(), new Credentials("a", "b"), "us-east-1");
            var items = new ArrayList<EventFeed.Item>();
            new EventFeed(api, request)
                    .parse(
                            text(":\nid: 4-2147483647\n\nid: 5-0\ndata: {}\n\n"
                                    + "event: missing\ndata: {\"a\":1}\n\nid: 6-0\ndata: half"),
                            items::add);
            assertThat(items).containsExactly(new EventFeed.Item("", "{}"), new EventFeed.Item("missing", "{\"a\":1}"));
            assertThat(request.path("after").asString()).isEqualTo("5-0");
        }
    }

    @Test
    void anEventIsALine() {
        String event = """
                {"detail-type":"ECS Task State Change",
                 "resources":["arn:aws:ecs:us-east-1:1:task/demo/0123456789abcdef"],
                 "detail":{"group":"service:web","lastStatus":"RUNNING","desiredStatus":"STOPPED",
                           "stoppedReason":"enough","updatedAt":"2026-01-31T12:00:00.250Z"}}""";
        assertThat(EventLine.of(JsonMapper.shared().readTree(event), ZoneOffset.UTC))
                .matches("2026-01-31 12:00:00\\.250 +task +web 01234567 +RUNNING, stopping: enough");
    }

    @Test
    void recordsOfSeveralNodesAreInOrderOfTimeAndAppearOnce() throws IOException {
        String first = "{\"eventTime\":\"2026-01-31T12:00:00Z\"}";
        String second = "{\"eventTime\":\"2026-01-31T12:00:05Z\"}";
        String third = "{\"eventTime\":\"2026-01-31T12:00:09Z\"}";
        var lines = new ArrayList<String>();
        new MergedRecords(List.of(
                        text(first + '\n' + third)::readLine,
                        text("")::readLine,
                        text(second + '\n' + third)::readLine))
                .forEach(lines::add);
        assertThat(lines).containsExactly(first, second, third);
    }
}
