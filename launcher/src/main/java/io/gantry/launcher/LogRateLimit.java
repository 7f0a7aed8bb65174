package io.gantry.launcher;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Passes only the first event of one logger per thread name and interval. */
final class LogRateLimit extends Filter<ILoggingEvent> {
    private final String logger;
    private final Duration interval;
    private final Map<String, Long> lastIntervals = new ConcurrentHashMap<>();

    LogRateLimit(String logger, Duration interval) {
        this.logger = logger;
        this.interval = interval;
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (!logger.equals(event.getLoggerName())) {
            return FilterReply.NEUTRAL;
        }
        long current = event.getTimeStamp() / interval.toMillis();
        Long last = lastIntervals.put(event.getThreadName(), current);
        return last != null && last == current ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
