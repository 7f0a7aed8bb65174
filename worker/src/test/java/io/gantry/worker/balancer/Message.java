package io.gantry.worker.balancer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * An HTTP message of either version. Its parser shares no code with the balancer.
 *
 * @param start the method and path, or the status and phrase
 * @param fields as {@code name: value}, with names in lower case
 */
record Message(String start, List<String> fields, String body, List<String> trailers) {
    String field(String name) {
        return fields.stream()
                .filter(each -> each.startsWith(name + ": "))
                .map(each -> each.substring(name.length() + 2))
                .findFirst()
                .orElse(null);
    }

    boolean isResponse() {
        return Character.isDigit(start.charAt(0));
    }

    boolean isInterim() {
        return start.startsWith("1") && !start.startsWith("101");
    }

    static Message readHead(InputStream input) throws IOException {
        return new Message(line(input).replaceFirst("^HTTP/1.. | HTTP/1..$", ""), readFields(input), "", List.of());
    }

    /** Reads a message of HTTP/1; the body of a 101 is what follows in the tunnel. */
    static Message read(InputStream input, boolean answersHead) throws IOException {
        Message head = readHead(input);
        if (answersHead || head.isInterim() || head.start.matches("[23]04.*")) {
            return head;
        }
        var body = new StringBuilder();
        List<String> trailers = List.of();
        if (head.field("transfer-encoding") != null) {
            for (int size = chunkSize(input); size > 0; size = chunkSize(input)) {
                body.append(text(input, size));
                line(input);
            }
            trailers = readFields(input);
        } else if (head.field("content-length") != null) {
            body.append(text(input, Integer.parseInt(head.field("content-length"))));
        } else if (head.isResponse()) {
            body.append(new String(input.readAllBytes(), ISO_8859_1));
        }
        return new Message(head.start, head.fields, body.toString(), trailers);
    }

    private static int chunkSize(InputStream input) throws IOException {
        return Integer.parseInt(line(input).replaceFirst(";.*", ""), 16);
    }

    private static List<String> readFields(InputStream input) throws IOException {
        var fields = new ArrayList<String>();
        for (String line = line(input); !line.isEmpty(); line = line(input)) {
            String[] parts = line.split(":", 2);
            fields.add(parts[0].toLowerCase(Locale.ROOT) + ": " + parts[1].trim());
        }
        return fields;
    }

    private static String line(InputStream input) throws IOException {
        var line = new StringBuilder();
        for (String c = text(input, 1); !c.equals("\n"); c = text(input, 1)) {
            line.append(c);
        }
        return line.substring(0, line.length() - 1);
    }

    static String text(InputStream input, int length) throws IOException {
        byte[] bytes = new byte[length];
        new DataInputStream(input).readFully(bytes);
        return new String(bytes, ISO_8859_1);
    }
}
