package io.gantry.control.services.autoscaling.controller;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Decodes user data. Invalid input throws {@link IllegalArgumentException}. */
public final class UserDataText {
    private static final int MAX_UNCOMPRESSED_BYTES = 1 << 20;
    private static final int MAX_PARTS = 20;

    /** A part of a MIME message, or a file of cloud-init, that may be in Base64. */
    private static final Pattern ENCODED = Pattern.compile(
            "(?:\\n\\r?\\n|content: ++(?:!!binary ++)?[|\"']?)((?:\\s{0,40}+[A-Za-z0-9+/]++={0,2}+(?![^\\r\\n\"']))++)");

    private UserDataText() {}

    /** The text, followed by those of its encoded parts that have settings of the agent. */
    public static String decode(@Nullable String base64) {
        String text = text(Objects.requireNonNullElse(base64, ""));
        return text
                + ENCODED.matcher(text)
                        .results()
                        .limit(MAX_PARTS)
                        .map(part -> agentSettings(part.group(1)))
                        .collect(Collectors.joining());
    }

    private static String agentSettings(String part) {
        try {
            String text = text(part);
            return text.contains("ECS_") ? '\n' + text : "";
        } catch (IllegalArgumentException notEncoded) {
            return "";
        }
    }

    private static String text(String base64) {
        byte[] bytes = Base64.getMimeDecoder().decode(base64);
        if (bytes.length > 1 && bytes[0] == 0x1f && bytes[1] == (byte) 0x8b) {
            try (var gzip = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
                bytes = gzip.readNBytes(MAX_UNCOMPRESSED_BYTES + 1);
            } catch (IOException damaged) {
                throw new IllegalArgumentException("The user data is not valid gzip.", damaged);
            }
            if (bytes.length > MAX_UNCOMPRESSED_BYTES) {
                throw new IllegalArgumentException("The user data exceeds 1 MiB when it is decompressed.");
            }
        }
        boolean utf16 = bytes.length > 1 && (bytes[0] ^ bytes[1]) == 1 && (bytes[0] | 1) == -1;
        return new String(bytes, utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
    }
}
