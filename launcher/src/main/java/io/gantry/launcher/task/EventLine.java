package io.gantry.launcher.task;

import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.TerminalText;
import io.gantry.launcher.text.Times;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/** An event in a line. */
public final class EventLine {
    private static final int ID_DIGITS = 8;

    private EventLine() {}

    public static String of(JsonNode event, ZoneId zone) {
        JsonNode detail = event.path("detail");
        String at = text(detail, detail.has("updatedAt") ? "updatedAt" : "createdAt");
        String subject = ShortText.shortName(event.path("resources").path(0).asString(""));
        String time = at.isEmpty() ? "" : Times.at(Instant.parse(at), zone);
        return switch (text(event, "detail-type")) {
            case "ECS Task State Change" -> line(time, "task", task(detail, subject), life(detail));
            case "ECS Container Instance State Change" -> line(time, "instance", subject, machine(detail));
            case "ECS Service Action" -> line(time, "service", subject, action(detail));
            case "ECS Deployment State Change" -> line(time, "deployment", subject, action(detail));
            default -> line(time, "other", subject, text(event, "detail-type"));
        };
    }

    private static String line(String time, String kind, String subject, String what) {
        return TerminalText.line(String.format(Locale.ROOT, "%s  %-10s  %-32s  %s", time, kind, subject, what));
    }

    private static String text(JsonNode object, String member) {
        return object.path(member).asString("");
    }

    /** The service or family and the beginning of the id. */
    private static String task(JsonNode detail, String id) {
        String group = text(detail, "group");
        return group.substring(group.indexOf(':') + 1) + ' ' + id.substring(0, Math.min(ID_DIGITS, id.length()));
    }

    private static String life(JsonNode detail) {
        String last = text(detail, "lastStatus");
        String desired = text(detail, "desiredStatus");
        String going = desired.equals("STOPPED") && !last.equals(desired) ? ", stopping" : "";
        String reason = text(detail, "stoppedReason");
        return last + going + (reason.isEmpty() ? "" : ": " + reason);
    }

    private static String machine(JsonNode detail) {
        boolean connected = detail.path("agentConnected").asBoolean();
        var line = new StringBuilder(text(detail, "status"));
        line.append(connected ? ", connected" : ", disconnected");
        for (JsonNode resource : detail.path("remainingResources")) {
            String name = text(resource, "name");
            if (name.equals("CPU") || name.equals("MEMORY")) {
                line.append(", ")
                        .append(name.toLowerCase(Locale.ROOT))
                        .append(" left: ")
                        .append(resource.path("integerValue").asInt());
            }
        }
        return line.toString();
    }

    private static String action(JsonNode detail) {
        String count =
                detail.has("desiredCount") ? " " + detail.path("desiredCount").asInt() : "";
        int tasks = detail.path("taskArns").size();
        String reason = text(detail, "reason");
        return text(detail, "eventName")
                + count
                + (tasks == 0 ? "" : " (" + tasks + (tasks == 1 ? " task)" : " tasks)"))
                + (reason.isEmpty() ? "" : ": " + reason);
    }
}
