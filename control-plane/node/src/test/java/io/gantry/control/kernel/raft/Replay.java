package io.gantry.control.kernel.raft;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.cbor.CBORMapper;

/**
 * Applies stories with the classes of one release. It uses reflection, so that a release's own jars can record them.
 */
final class Replay {
    static final Replay OWN = new Replay(Replay.class.getClassLoader());

    private static final CBORMapper CBOR = new CBORMapper();
    private static final byte LOG_FORMAT = 1;

    private final ClassLoader classes;

    private Replay(ClassLoader classes) {
        this.classes = classes;
    }

    /** @param distribution the directory that holds the release's {@code lib/gantry.jar} */
    static Replay of(Path distribution) throws IOException {
        URL[] jar = {distribution.resolve("lib/gantry.jar").toRealPath().toUri().toURL()};
        return new Replay(new URLClassLoader(jar, ClassLoader.getPlatformClassLoader()));
    }

    /** The story's commands as this release writes them, with its replies and rows. */
    Story apply(Story story) throws ReflectiveOperationException {
        Object state = type("kernel.state.State").getField("EMPTY").get(null);
        var lines = new ArrayList<String>();
        for (String line : story.commands().toList()) {
            String[] parts = line.split(" ", 4);
            long millis = Long.parseLong(parts[1]);
            Object command = decode(parts[2], parts[3]);
            Object outcome = call(type("kernel.state.Transitions"), "apply", state, command, millis);
            state = call(outcome, "state");
            var replies = (byte[]) call(codec(), "encodeReplies", List.of(call(outcome, "reply")));
            lines.add("> " + millis + ' ' + text((byte[]) call(codec(), "encode", command)));
            lines.add("< " + text(Arrays.copyOfRange(replies, 1, replies.length)));
        }
        lines.addAll(rows(state));
        return new Story(story.title(), lines);
    }

    private Object decode(String name, String json) throws ReflectiveOperationException {
        var batch = new ByteArrayOutputStream();
        batch.write(LOG_FORMAT);
        batch.writeBytes(CBOR.writeValueAsBytes(name));
        batch.writeBytes(CBOR.writeValueAsBytes(JsonMapper.shared().readTree(json)));
        return ((List<?>) call(codec(), "decodeBatch", ByteBuffer.wrap(batch.toByteArray()))).getFirst();
    }

    private List<String> rows(Object state) throws ReflectiveOperationException {
        record Row(String table, Object value) {}
        var rows = new ArrayList<Row>();
        BiConsumer<String, Object> visitor = (table, value) -> rows.add(new Row(table, value));
        call(type("kernel.raft.snapshot.SnapshotTables"), "forEach", state, visitor);
        rows.sort(Comparator.comparing(Row::table));

        Object mapper = type("kernel.raft.codec.Records").getField("CBOR").get(null);
        var lines = new ArrayList<String>();
        for (Row row : rows) {
            Method write = mapper.getClass().getMethod("writeValueAsBytes", Object.class);
            lines.add("= " + row.table() + ' ' + text((byte[]) write.invoke(mapper, row.value())));
        }
        return lines;
    }

    /** A sequence of CBOR items as JSON; a kind's name has no quotes. */
    private static String text(byte[] items) {
        List<JsonNode> nodes =
                CBOR.readerFor(JsonNode.class).<JsonNode>readValues(items).readAll();
        return nodes.stream()
                .map(node -> node.isString() ? node.asString() : node.toString())
                .collect(Collectors.joining(" "));
    }

    private Class<?> codec() throws ClassNotFoundException {
        return type("kernel.raft.codec.LogCodec");
    }

    private Class<?> type(String name) throws ClassNotFoundException {
        return classes.loadClass("io.gantry.control." + name);
    }

    /** Calls a method of an object, or a static one of a class. */
    private static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Class<?> type = target instanceof Class<?> named ? named : target.getClass();
        Method method = Arrays.stream(type.getDeclaredMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(type.getName() + '.' + name));
        method.setAccessible(true);
        return method.invoke(target, arguments);
    }
}
