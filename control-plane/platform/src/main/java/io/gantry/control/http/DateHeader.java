package io.gantry.control.http;

import io.vertx.core.http.HttpHeaders;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;

/** The time as answers bear it, written once a second. */
final class DateHeader {
    private static volatile Second latest = new Second(0, "");

    private DateHeader() {}

    private record Second(long number, CharSequence text) {}

    static CharSequence now() {
        Instant now = Instant.now();
        Second known = latest;
        if (known.number() != now.getEpochSecond()) {
            String text = DateTimeFormatter.RFC_1123_DATE_TIME.format(now.atOffset(ZoneOffset.UTC));
            known = new Second(now.getEpochSecond(), HttpHeaders.createOptimized(text));
            latest = known;
        }
        return known.text();
    }
}
