package io.gantry.control.aws.audit.migration;

import io.gantry.control.aws.api.Redaction;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Hides the secrets of created access keys, which the audit files of release 0.1.0 hold. */
public final class KeySecrets {
    private KeySecrets() {}

    /** One line of an audit file, without a secret. */
    public static String hide(String line) {
        if (!line.contains("\"create-key\"")) {
            return line;
        }
        JsonNode call = JsonMapper.shared().readTree(line);
        return Redaction.hide(call.path("responseElements"), "secret") ? call.toString() : line;
    }
}
