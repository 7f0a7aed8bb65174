package io.gantry.control.services.engines.plan;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** Builds the commands and requests of sessions, in which each line calls a function of an engine's script. */
public final class ScriptCalls {
    public static final String PROBE = "probe_in_session\n";

    /** It ends by itself if its node is gone. */
    private static final String LOOP =
            "while read -r -t 120 -a request; do \"${request[@]}\"; printf ' %d\\0' $?; done";

    /** A session with the container's own script. */
    public static final List<String> SESSION = DesiredState.command("eval", LOOP);

    private ScriptCalls() {}

    /** A session with another script, of ASCII, which must precede the first request. */
    public static List<String> sessionOf(String script) {
        return List.of(
                "bash",
                "-c",
                "read -r -t 120 -N %d GANTRY_SCRIPT && eval \"$GANTRY_SCRIPT\"".formatted(script.length()),
                "engine",
                "eval",
                LOOP);
    }

    /** A probe that brings a desired state. */
    public static String probe(String stamp, String desiredState) {
        return "probe_in_session " + stamp + ' ' + desiredState.getBytes(StandardCharsets.UTF_8).length + '\n'
                + desiredState;
    }
}
