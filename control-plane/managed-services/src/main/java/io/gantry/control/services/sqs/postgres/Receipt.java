package io.gantry.control.services.sqs.postgres;

import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What a receipt handle names: one receive of one message. */
public record Receipt(long seq, UUID id, int receives) {
    private static final Pattern HANDLE = Pattern.compile("([0-9a-f]{16})([0-9a-f]{16})([0-9a-f]{16})([0-9a-f]{8})");

    /** Null if it is malformed. */
    public static @Nullable Receipt parse(String handle) {
        Matcher parts = HANDLE.matcher(handle);
        return parts.matches()
                ? new Receipt(
                        HexFormat.fromHexDigitsToLong(parts.group(1)),
                        new UUID(
                                HexFormat.fromHexDigitsToLong(parts.group(2)),
                                HexFormat.fromHexDigitsToLong(parts.group(3))),
                        HexFormat.fromHexDigits(parts.group(4)))
                : null;
    }

    String handle() {
        var hex = HexFormat.of();
        return hex.toHexDigits(seq)
                + hex.toHexDigits(id.getMostSignificantBits())
                + hex.toHexDigits(id.getLeastSignificantBits())
                + hex.toHexDigits(receives);
    }
}
