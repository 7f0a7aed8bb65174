package io.gantry.launcher.admin;

import io.gantry.launcher.text.TerminalText;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Formats what the control plane says is left on a draining worker. */
public final class DrainProgress {

    private DrainProgress() {}

    /** One sentence for each entry of a reply's {@code left}, and one for those that it only counts. */
    public static List<String> sentences(JsonNode reply) {
        var lines = new ArrayList<String>();
        int unlisted = reply.path("leftCount").asInt(0);
        for (JsonNode entry : reply.path("left")) {
            int count = entry.path("count").asInt();
            unlisted -= count;
            lines.add(TerminalText.line("%s%s %s"
                    .formatted(
                            entry.path("name").asString(),
                            count == 1 ? "" : " (" + count + " tasks)",
                            entry.path("status").asString())));
        }
        if (unlisted > 0) {
            lines.add("%d more are left.".formatted(unlisted));
        }
        return lines;
    }
}
