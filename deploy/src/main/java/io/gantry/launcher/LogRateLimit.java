package io.gantry.launcher;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Passes only the first event of one logger in each interval. */
final class LogRateLimit extends Filter<ILoggingEvent> {
    private final String logger;
    private final Duration interval;
    private final AtomicLong lastInterval = new AtomicLong(-1);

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
        return lastInterval.getAndSet(current) == current ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
