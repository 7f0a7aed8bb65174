package io.gantry.control.aws.audit;

import java.time.DateTimeException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The members by which a written record is selected. */
record AuditLine(Instant time, String name) {
    /** Null for a line that is half written. */
    static @Nullable AuditLine parse(String line) {
        try {
            JsonNode call = JsonMapper.shared().readTree(line);
            return new AuditLine(
                    Instant.parse(call.path("eventTime").asString("")),
                    call.path("eventName").asString(""));
        } catch (JacksonException | DateTimeException torn) {
            return null;
        }
    }
}
