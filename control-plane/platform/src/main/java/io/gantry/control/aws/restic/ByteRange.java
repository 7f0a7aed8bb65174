package io.gantry.control.aws.restic;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The part of a file that a Range header asks for; empty if it begins past the end. */
record ByteRange(long offset, long length) {
    private static final Pattern HEADER = Pattern.compile("bytes=([0-9]{1,18})-([0-9]{1,18})?");

    /** Null for a form that restic does not send, which HTTP allows a server to ignore. */
    static @Nullable ByteRange parse(@Nullable String header, long size) {
        Matcher range = HEADER.matcher(String.valueOf(header));
        if (!range.matches()) {
            return null;
        }
        long first = Long.parseLong(range.group(1));
        long end = range.group(2) == null ? size : Math.min(size, Long.parseLong(range.group(2)) + 1);
        return new ByteRange(first, Math.max(0, end - first));
    }
}
