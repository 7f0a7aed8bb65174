package io.gantry.worker.balancer.core;

import io.gantry.common.traffic.ListenerRule;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Collects the fields of one request, and renders its line in the format of AWS's access logs. */
public final class AccessLogEntry {
    /** Longer texts of a client are cut off. */
    private static final int MAX_TEXT_CHARS = 16 * 1024;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    public String type = "http";
    public String client = "-";
    public String request = "- - -";
    public @Nullable String userAgent;
    public String cipher = "-";
    public String tlsProtocol = "-";
    public @Nullable String serverName;
    public @Nullable String location;
    public String targetGroupArn = "-";
    public @Nullable String traceId;
    public String target = "-";
    public @Nullable Instant sentToTarget;
    public @Nullable Instant targetResponded;
    public String targetStatus = "-";
    public int status;
    public long receivedBytes;
    public long sentBytes;

    private final Instant received;
    private String rulePriority = "-";
    private @Nullable String action;

    public AccessLogEntry(Instant received) {
        this.received = received;
    }

    public void matched(ListenerRule rule) {
        rulePriority = rule.priority().equals("default") ? "0" : rule.priority();
        action = rule.forward() != null ? "forward" : rule.redirect() != null ? "redirect" : "fixed-response";
    }

    /** The line of a request that has ended; it has only printable ASCII. */
    public String line(String balancerArn, Instant ended) {
        return String.join(
                " ",
                type,
                TIME.format(ended),
                balancerArn.substring(balancerArn.indexOf('/') + 1),
                client,
                target,
                seconds(received, sentToTarget),
                seconds(sentToTarget, targetResponded),
                // The head of a response is passed on at once.
                seconds(targetResponded, targetResponded),
                Integer.toString(status),
                targetStatus,
                Long.toString(receivedBytes),
                Long.toString(sentBytes),
                quote(request),
                quote(userAgent),
                cipher,
                tlsProtocol,
                targetGroupArn,
                quote(traceId),
                quote(serverName),
                quote(null),
                rulePriority,
                TIME.format(received),
                quote(action),
                quote("redirect".equals(action) ? location : null),
                quote(null),
                quote(target),
                quote(targetStatus),
                quote(null),
                quote(null),
                "-");
    }

    private static String seconds(@Nullable Instant from, @Nullable Instant to) {
        return from == null || to == null
                ? "-1"
                : BigDecimal.valueOf(Math.max(0, Duration.between(from, to).toMillis()), 3)
                        .toPlainString();
    }

    /** The characters of a request stand for bytes, so each has an escape of two digits. */
    private static String quote(@Nullable String text) {
        if (text == null) {
            return "\"-\"";
        }
        var quoted = new StringBuilder("\"");
        for (int i = 0; i < Math.min(text.length(), MAX_TEXT_CHARS); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~' || c == '"' || c == '\\') {
                quoted.append("\\x").append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
            } else {
                quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }
}
