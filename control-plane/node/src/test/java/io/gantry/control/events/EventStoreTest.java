package io.gantry.control.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import io.gantry.control.services.ecs.api.EventForm.RenderedEvent;
import io.gantry.control.services.ecs.core.event.EventId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EventStoreTest {
    private static final long SPACE = 1 << 20;
    private static final int EVENT_BYTES = 10_000;

    @TempDir
    private Path directory;

    private final VirtualTime time = new VirtualTime();
    private final Random random = new Random(1);

    private EventStore open() throws IOException {
        return EventStore.open(directory, new EventStore.Limits(Duration.ofDays(7), SPACE), time);
    }

    /** One event, which packing does not make shorter. */
    private void append(EventStore store, long sequence) throws IOException {
        var json = new byte[EVENT_BYTES];
        random.nextBytes(json);
        var frame = new FrameMaker(sequence - 1);
        var told = new RenderedEvent("type", "cluster", "group", "task", "RUNNING", json);
        frame.add(new Recorded(new EventId(sequence, 0), time.nowMillis(), told));
        frame.cover(sequence, time.nowMillis());
        store.append(frame.finish());
    }

    private static List<Long> read(EventReader reader) throws IOException {
        var found = new ArrayList<Long>();
        Frame frame = reader.next(_ -> true);
        while (frame != null) {
            frame.events().forEach(event -> found.add(event.id().sequence()));
            frame = reader.next(_ -> true);
        }
        return found;
    }

    private static List<Long> all(EventStore store) throws IOException {
        try (EventReader reader = EventReader.after(store, 0)) {
            return read(reader);
        }
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private Path latest() throws IOException {
        try (var files = Files.list(directory)) {
            return files.sorted().toList().getLast();
        }
    }

    @Test
    void aRestartGoesOnWhereItWas() throws IOException {
        try (EventStore store = open()) {
            append(store, 1);
            append(store, 2);
        }
        try (EventStore store = open()) {
            assertThat(store.through()).isEqualTo(2);
            append(store, 3);
            assertThat(all(store)).isEqualTo(range(1, 3));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, EVENT_BYTES / 2, EVENT_BYTES + 60})
    void whatACrashLeftHalfWrittenIsCutOff(int lost) throws IOException {
        try (EventStore store = open()) {
            append(store, 1);
            append(store, 2);
        }
        try (var file = FileChannel.open(latest(), StandardOpenOption.WRITE)) {
            file.truncate(file.size() - lost);
        }
        try (EventStore store = open()) {
            assertThat(store.through()).isEqualTo(1);
            append(store, 2);
            assertThat(all(store)).isEqualTo(range(1, 2));
        }
    }

    @Test
    void whatTheDiskHasForgottenIsNotTakenForEvents() throws IOException {
        try (EventStore store = open()) {
            append(store, 1);
            append(store, 2);
        }
        byte[] file = Files.readAllBytes(latest());
        java.util.Arrays.fill(file, file.length - 4_096, file.length, (byte) 0);
        Files.write(latest(), file);
        try (EventStore store = open()) {
            assertThat(all(store)).isEqualTo(range(1, 1));
        }
    }

    @Test
    void oldEventsGo() throws IOException {
        try (EventStore store = open()) {
            for (int day = 1; day <= 20; day++) {
                append(store, day);
                time.advance(Duration.ofDays(1));
            }
            List<Long> kept = all(store);
            assertThat(kept.getLast()).isEqualTo(20);
            assertThat(kept).hasSizeBetween(7, 9);
        }
    }

    @Test
    void theyTakeNoMoreRoomThanTheyMay() throws IOException {
        try (EventStore store = open()) {
            int events = (int) (3 * SPACE / EVENT_BYTES);
            for (int i = 1; i <= events; i++) {
                append(store, i);
                assertThat(store.segments().stream().mapToLong(Segment::length).sum())
                        .isLessThanOrEqualTo(SPACE);
            }
            List<Long> kept = all(store);
            assertThat(kept).isEqualTo(range(kept.getFirst(), events));
            assertThat(kept.size() * (long) EVENT_BYTES).isGreaterThan(SPACE / 2);
        }
    }

    @Test
    void aReaderFollowsFromFileToFile() throws Exception {
        try (EventStore store = open();
                EventReader reader = EventReader.after(store, 0)) {
            var found = new ArrayList<Long>();
            for (int i = 1; i <= 60; i++) {
                append(store, i);
                if (i % 7 == 0) {
                    found.addAll(read(reader));
                }
            }
            found.addAll(read(reader));
            assertThat(store.segments()).hasSizeGreaterThan(2);
            assertThat(found).isEqualTo(range(1, 60));
            assertThat(store.await(60, Duration.ofMillis(1))).isFalse();
            assertThat(store.await(59, Duration.ofDays(1))).isTrue();
        }
    }
}
