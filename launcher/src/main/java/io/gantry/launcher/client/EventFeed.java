package io.gantry.launcher.client;

import io.gantry.launcher.text.Patience;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/** Reads a stream of events, and goes on at another node when one is gone. */
public final class EventFeed {
    private static final int PAUSE_MILLIS = 200;

    private final ApiClient api;
    private final ObjectNode request;

    /** With the filters of the stream. */
    public EventFeed(ApiClient api, ObjectNode request) {
        this.api = api;
        this.request = request;
    }

    /**
     * A message of the stream.
     *
     * @param type empty for an event of the cluster
     */
    public record Item(String type, String data) {
        /** Whether it says that a node does not know all events. */
        public boolean isMissing() {
            return type.equals("missing");
        }
    }

    /** Returns at the end of the stream, if it has one. */
    public void read(Consumer<Item> reader) {
        boolean endless = request.path("follow").asString().equals("true");
        boolean complete = false;
        while (!complete) {
            complete = readOnce(reader) && !endless;
            if (!complete) {
                Patience.rest(PAUSE_MILLIS);
            }
        }
    }

    /** Returns whether the node has ended the stream properly. */
    private boolean readOnce(Consumer<Item> reader) {
        try (var lines =
                new BufferedReader(new InputStreamReader(api.stream("events", request), StandardCharsets.UTF_8))) {
            parse(lines, reader);
            return true;
        } catch (IOException gone) {
            return false;
        }
    }

    public void parse(BufferedReader lines, Consumer<Item> reader) throws IOException {
        String id = "";
        String type = "";
        String data = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith("id: ")) {
                id = line.substring("id: ".length());
            } else if (line.startsWith("event: ")) {
                type = line.substring("event: ".length());
            } else if (line.startsWith("data: ")) {
                data = line.substring("data: ".length());
            } else if (line.isEmpty()) {
                if (!data.isEmpty()) {
                    reader.accept(new Item(type, data));
                }
                if (!id.isEmpty()) {
                    // What was read is not sent again, whichever node goes on.
                    request.put("after", id);
                }
                type = "";
                data = "";
            }
        }
    }
}
