package io.gantry.control.services.s3.api;

import io.gantry.control.aws.content.ContentStore;
import io.gantry.control.aws.core.Content;
import io.gantry.control.services.s3.core.ObjectData;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Consecutive bytes of an object. */
record ObjectRange(ObjectData data, long offset, long length) {
    private static final Pattern RANGE = Pattern.compile("bytes=(?:([0-9]{1,18})-([0-9]{1,18})?|-([0-9]{1,18}))");

    static ObjectRange whole(ObjectData data) {
        return new ObjectRange(data, 0, data.size());
    }

    /** The bytes that a Range header selects; null if it is not one range, which HTTP ignores. */
    static @Nullable ObjectRange parse(ObjectData data, @Nullable String header) {
        Matcher range = RANGE.matcher(Objects.toString(header, ""));
        if (!range.matches()) {
            return null;
        }
        long size = data.size();
        long first = range.group(1) == null
                ? Math.max(0, size - Long.parseLong(range.group(3)))
                : Long.parseLong(range.group(1));
        long last = range.group(2) == null ? Long.MAX_VALUE : Long.parseLong(range.group(2));
        if (last < first) {
            return null;
        }
        if (first >= size) {
            Transfer.current().header("Content-Range", "bytes */" + size);
            throw unsatisfiable(data, range.group());
        }
        return new ObjectRange(data, first, Math.min(last, size - 1) - first + 1);
    }

    /** The same for a copy, whose range must end within the object. */
    static @Nullable ObjectRange parseExact(ObjectData data, String header) {
        Matcher range = RANGE.matcher(header);
        if (range.matches() && range.group(2) != null && Long.parseLong(range.group(2)) >= data.size()) {
            throw unsatisfiable(data, header);
        }
        return parse(data, header);
    }

    private static AwsServiceException unsatisfiable(ObjectData data, String header) {
        return Errors.of(
                416,
                "InvalidRange",
                "The requested range is not satisfiable",
                Map.of("RangeRequested", header, "ActualObjectSize", data.size()));
    }

    static ObjectRange part(ObjectData data, int number) {
        if (number < 1 || number > data.parts().size()) {
            throw Errors.of(
                    416,
                    "InvalidPartNumber",
                    "The requested partnumber is not satisfiable",
                    Map.of(
                            "PartNumberRequested",
                            number,
                            "ActualPartCount",
                            data.parts().size()));
        }
        return new ObjectRange(
                data,
                data.parts().stream().limit(number - 1).mapToLong(Content::size).sum(),
                data.parts().get(number - 1).size());
    }

    String contentRange() {
        return "bytes " + offset + '-' + (offset + length - 1) + '/' + data.size();
    }

    void writeTo(ContentStore contents, OutputStream out) throws IOException {
        contents.read(data.parts(), offset, length, out);
    }

    /** Reads one blob's worth at a time. */
    InputStream open(ContentStore contents) {
        return new InputStream() {
            private ByteArrayInputStream window = new ByteArrayInputStream(new byte[0]);
            private long fetched;

            @Override
            public int read() throws IOException {
                return window().read();
            }

            @Override
            public int read(byte[] bytes, int start, int count) throws IOException {
                return window().read(bytes, start, count);
            }

            private InputStream window() throws IOException {
                if (window.available() == 0 && fetched < length) {
                    int count = (int) Math.min(Content.BLOB_BYTES, length - fetched);
                    var bytes = new ByteArrayOutputStream(count);
                    new ObjectRange(data, offset + fetched, count).writeTo(contents, bytes);
                    window = new ByteArrayInputStream(bytes.toByteArray());
                    fetched += count;
                }
                return window;
            }
        };
    }
}
