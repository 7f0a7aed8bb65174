package io.gantry.launcher.text;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;

/**
 * One escaped line for each event. Every line of a stack trace is indented, so that no message can imitate an event.
 */
public final class EscapingLayout extends PatternLayout {
    public EscapingLayout(String pattern) {
        setPattern(pattern + "%nopex");
    }

    @Override
    public String doLayout(ILoggingEvent event) {
        var text = new StringBuilder(TerminalText.line(super.doLayout(event))).append('\n');
        TerminalText.lines(ThrowableProxyUtil.asString(event.getThrowableProxy()))
                .lines()
                .forEach(line -> text.append('\t').append(line).append('\n'));
        return text.toString();
    }
}
