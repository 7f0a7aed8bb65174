package io.gantry.control.kernel.raft;

import io.gantry.control.kernel.raft.codec.DeduplicationTable;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.codec.Records;
import io.gantry.control.kernel.raft.snapshot.SnapshotFile;
import io.gantry.control.kernel.raft.snapshot.SnapshotFile.Header;
import io.gantry.control.kernel.raft.snapshot.SnapshotTables;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Transitions;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * What one release wrote, kept for ever: a log with a specimen of each command, another one that tells a story, a
 * snapshot with a specimen of each row, and in words what they mean.
 *
 * @param directory named after the release
 */
record Format(Path directory) {
    private static final long STARTED = 1_700_000_000_000L;
    private static final int STORY = 250;

    /** The names that renamed classes have in the fixtures. Class names are not stored. */
    private static final Map<String, String> FIRST_NAMES =
            Map.of("Idempotent", "Once", "DaemonInstanceState", "ManagedPost");

    Path commands() {
        return directory.resolve("commands.log");
    }

    Path story() {
        return directory.resolve("story.log");
    }

    /** Absent until the release changes a rule of apply; see {@link StoriesTest}. */
    Path stories() {
        return directory.resolve("stories.txt");
    }

    String name() {
        return directory.getFileName().toString();
    }

    Path snapshot() {
        return directory.resolve("snapshot");
    }

    Path expected() {
        return directory.resolve("expected.txt");
    }

    /** Writes down the format of this very release. */
    void write() throws IOException {
        Files.createDirectories(directory);
        var specimens = new ArrayList<byte[]>();
        for (Command command : Specimens.ofAll(Schema.installed().commands())) {
            specimens.add(entry(specimens.size(), command));
        }
        writeLog(commands(), specimens);
        writeStory();
        var tables = new SnapshotTables();
        for (Table<?, ?> table : Schema.installed().tables()) {
            if (table.storedType() != null) {
                tables.add(table.name(), Specimens.row(table));
            }
        }
        var header = (Header) Specimens.of(Header.class, "header");
        try (OutputStream out = Files.newOutputStream(snapshot())) {
            SnapshotFile.write(out, header, tables.state(header));
        }
        Files.write(expected(), meaning());
    }

    private void writeStory() throws IOException {
        var random = new RandomCommands(20);
        var entries = new ArrayList<byte[]>();
        State state = State.EMPTY;
        for (int i = 0; i < STORY; i++) {
            Command command = random.next(state);
            state = Transitions.apply(state, command, STARTED + i * 1_000L).state();
            entries.add(entry(i, command));
        }
        writeLog(story(), entries);
    }

    private static byte[] entry(int number, Command command) {
        byte[] batch = LogCodec.batch(List.of(LogCodec.encode(command)));
        return LogCodec.entry(STARTED + number * 1_000L, ByteBuffer.wrap(batch));
    }

    private static void writeLog(Path file, List<byte[]> entries) throws IOException {
        try (var out = new DataOutputStream(Files.newOutputStream(file))) {
            for (byte[] entry : entries) {
                out.writeInt(entry.length);
                out.write(entry);
            }
        }
    }

    static List<byte[]> readLog(Path file) throws IOException {
        var entries = new ArrayList<byte[]>();
        try (var in = new DataInputStream(Files.newInputStream(file))) {
            while (in.available() > 0) {
                entries.add(in.readNBytes(in.readInt()));
            }
        }
        return entries;
    }

    /** What this release makes of the files, a line for each fact. */
    List<String> meaning() throws IOException {
        var lines = new ArrayList<String>();
        for (byte[] bytes : readLog(commands())) {
            LogCodec.Entry entry = LogCodec.decodeEntry(ByteBuffer.wrap(bytes));
            Command command = entry.commands().getFirst();
            String name = "command/" + Schema.installed().commands().nameOf(command.getClass());
            lines.add(name + "/at=" + entry.proposedAtMillis());
            describe(name, command, lines);
        }
        tellStory(lines);
        describe("snapshot/header", SnapshotFile.scan(snapshot(), (_, _) -> {}).header(), lines);
        SnapshotFile.Loaded loaded = SnapshotFile.read(snapshot());
        describe("snapshot", loaded.state(), lines);
        for (DeduplicationTable.Delivery delivery :
                loaded.deliveries().latest().values().toList()) {
            for (Reply reply : delivery.replies().replies()) {
                String name = Schema.installed().replies().nameOf(reply.getClass());
                describe("snapshot/reply/" + name, reply, lines);
            }
        }
        return lines;
    }

    private void tellStory(List<String> lines) throws IOException {
        State state = State.EMPTY;
        int number = 0;
        for (byte[] bytes : readLog(story())) {
            LogCodec.Entry entry = LogCodec.decodeEntry(ByteBuffer.wrap(bytes));
            Command command = entry.commands().getFirst();
            Outcome outcome = Transitions.apply(state, command, entry.proposedAtMillis());
            state = outcome.state();
            describe("story/reply/" + number, outcome.reply(), lines);
            number++;
        }
        describe(
                "story/header",
                Header.of(1, number, state, DeduplicationTable.NONE).savedAt(1),
                lines);
        describe("story", state, lines);
    }

    private static void describe(String path, State state, List<String> lines) {
        var numbers = new TreeMap<String, Integer>();
        SnapshotTables.forEach(state, (table, row) -> {
            int number = numbers.merge(table, 1, Integer::sum);
            describe(path + '/' + table + '/' + number, row, lines);
        });
        numbers.forEach((table, rows) -> lines.add(path + '/' + table + "/size=" + rows));
    }

    private static void describe(String path, Object value, List<String> lines) {
        var bytes = new ByteArrayOutputStream();
        Records.CBOR.writeValue(bytes, value);
        String type = value.getClass().getSimpleName();
        lines.add(path + " is a " + FIRST_NAMES.getOrDefault(type, type));
        flatten(path, Records.CBOR.readTree(bytes.toByteArray()), lines);
    }

    private static void flatten(String path, JsonNode node, List<String> lines) {
        if (node.isObject()) {
            var members = new TreeMap<String, JsonNode>();
            node.properties().forEach(member -> members.put(member.getKey(), member.getValue()));
            members.forEach((name, member) -> flatten(path + '/' + name, member, lines));
        } else if (node.isArray()) {
            lines.add(path + "/size=" + node.size());
            for (int i = 0; i < node.size(); i++) {
                flatten(path + '/' + i, node.get(i), lines);
            }
        } else if (!path.endsWith("/header/release")) {
            lines.add(path + '=' + node.asString().replace("\n", "\\n"));
        }
    }
}
