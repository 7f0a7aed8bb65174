package io.gantry.launcher.task;

import io.gantry.common.stream.Channel;
import io.gantry.launcher.client.OpenStream;
import io.gantry.launcher.text.JsonText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Turns whole lines of a container's output into JSON lines on standard output.
 *
 * @param timestamps whether lines start with their time
 */
record JsonLogLines(String taskArn, String container, boolean timestamps, OpenStream.Sink next)
        implements OpenStream.Sink {
    private static final Pattern TIME = Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z) ");
    private static final Pattern LINE_END = Pattern.compile("\r?\n");

    @Override
    public void put(Channel channel, byte[] bytes) throws IOException {
        String[] lines = LINE_END.split(new String(bytes, StandardCharsets.UTF_8), -1);
        var out = new StringBuilder();
        for (String line : Arrays.asList(lines).subList(0, lines.length - 1)) {
            ObjectNode entry = JsonNodeFactory.instance
                    .objectNode()
                    .put("taskArn", taskArn)
                    .put("container", container)
                    .put("stream", channel == Channel.STDERR ? "stderr" : "stdout");
            Matcher time = TIME.matcher(line);
            if (timestamps && time.lookingAt()) {
                entry.put("time", time.group(1)).put("message", line.substring(time.end()));
            } else {
                entry.put("message", line);
            }
            out.append(JsonText.line(entry)).append('\n');
        }
        next.put(Channel.STDOUT, out.toString().getBytes(StandardCharsets.UTF_8));
    }
}
