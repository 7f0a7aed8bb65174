package io.gantry.simulator.engine;

import io.gantry.common.check.Check;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.plan.EngineFiles;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The messages of the real scripts, which hold the advice that users see. */
enum ScriptMessage {
    NO_DATA("The volume has no data"),
    INCOMPLETE_COPY("The volume has an incomplete copy"),
    ENGINE_EXITED("The engine has exited"),
    AWAITS_PRIMARY("It waits for the primary"),
    REWINDS("It discards what"),
    COPIES("It copies the data"),
    COPY_FAILED("The copy of the primary has failed");

    private final String text;

    ScriptMessage(String beginning) {
        Matcher quoted = Pattern.compile("'(" + beginning + "[^']*)'").matcher(EngineFiles.script(Engine.POSTGRES));
        Check.that(quoted.find(), beginning);
        text = quoted.group(1);
    }

    String text() {
        return text;
    }
}
