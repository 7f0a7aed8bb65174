package io.gantry.worker.volume;

import static io.gantry.worker.volume.BlockDevice.SECTOR_BYTES;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.gantry.worker.linux.Syscalls;
import io.gantry.worker.linux.Syscalls.Extent;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reports each write that a block device completes, from the kernel's trace event {@code block_rq_complete}. */
final class WriteTrace implements AutoCloseable {
    private static final Path TRACEFS = Path.of("/sys/kernel/tracing");
    private static final String EVENT = "events/block/block_rq_complete/";

    /** As in {@code block_rq_complete: 7,0 WS () 2048 + 8 [0]}, with the first sector and the number of sectors. */
    private static final Pattern LINE = Pattern.compile("block_rq_complete: \\S+ \\S+ \\(\\) (\\d+) \\+ (\\d+) .*");

    /** For each CPU; about 70,000 writes. */
    private static final int BUFFER_KIB = 4096;

    private static final long POLL_MILLIS = 20;

    /** The kernel returns whole lines to a read that is larger than its own buffer of one or two pages. */
    private static final int READ_BYTES = 128 << 10;

    private final BlockDevice device;
    private final Consumer<Extent> writes;
    private final long sectorsBefore;
    private final int pipe;
    private final MemorySegment buffer = Arena.ofAuto().allocate(READ_BYTES);
    private final ScheduledExecutorService poller = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("volume-trace").factory());
    private long sectorsReported;
    private @Nullable IOException failure;

    private WriteTrace(BlockDevice device, Consumer<Extent> writes) throws IOException {
        this.device = device;
        this.writes = writes;
        sectorsBefore = device.sectorsWritten();
        pipe = Syscalls.openNonBlocking(instance(device).resolve("trace_pipe"));
    }

    /** Throws if the kernel does not offer the event. */
    static WriteTrace start(BlockDevice device, Consumer<Extent> writes) throws IOException, InterruptedException {
        mountTracefs();
        remove(device);
        Path instance = Files.createDirectory(instance(device));
        try {
            set(instance, "buffer_size_kb", BUFFER_KIB);
            set(instance, "options/context-info", 0);
            set(instance, EVENT + "filter", filter(device));
            set(instance, EVENT + "enable", 1);
            var trace = new WriteTrace(device, writes);
            var _ = trace.poller.scheduleWithFixedDelay(trace::poll, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
            return trace;
        } catch (IOException unsupported) {
            remove(device);
            throw unsupported;
        }
    }

    /** Leaves out reads, and discards: a file system does not depend on the content of its free blocks. */
    private static String filter(BlockDevice device) {
        return "dev == " + device.kernelNumber() + " && nr_sector > 0 && !(rwbs ~ \"R*\") && !(rwbs ~ \"D*\")";
    }

    private static synchronized void mountTracefs() throws IOException, InterruptedException {
        if (!Files.exists(TRACEFS.resolve("instances"))) {
            Programs.run("mount", "-t", "tracefs", "tracefs", TRACEFS);
        }
    }

    private static Path instance(BlockDevice device) {
        return TRACEFS.resolve("instances/gantry-" + device.major() + '-' + device.minor());
    }

    private static void set(Path instance, String file, Object value) throws IOException {
        Files.writeString(instance.resolve(file), value.toString(), StandardOpenOption.WRITE);
    }

    /** Frees the buffers of a trace, also of one that a killed worker has left. */
    static void remove(BlockDevice device) throws IOException {
        if (Files.exists(instance(device))) {
            Files.delete(instance(device));
        }
    }

    /** Reports all writes that were complete before this call. Throws if any has been missed. */
    synchronized void catchUp() throws IOException {
        long sectors = device.sectorsWritten() - sectorsBefore;
        poll();
        if (failure != null) {
            throw failure;
        }
        // The kernel traces a write before it counts it.
        if (sectorsReported < sectors) {
            throw incomplete((sectors - sectorsReported) + " sectors are missing");
        }
    }

    private synchronized void poll() {
        try {
            for (int length; failure == null && (length = Syscalls.readAvailable(pipe, buffer)) > 0; ) {
                byte[] lines = buffer.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
                for (String line : new String(lines, US_ASCII).split("\n", 0)) {
                    report(line);
                }
            }
        } catch (IOException missed) {
            failure = missed;
        }
    }

    /** The kernel also writes a line when its buffer has overflowed. */
    private void report(String line) throws VolumeException {
        Matcher write = LINE.matcher(line);
        if (!write.matches()) {
            throw incomplete(line);
        }
        long first = Long.parseLong(write.group(1));
        long count = Long.parseLong(write.group(2));
        writes.accept(new Extent(first * SECTOR_BYTES, (first + count) * SECTOR_BYTES));
        sectorsReported += count;
    }

    private static VolumeException incomplete(String detail) {
        return new VolumeException(
                VolumeException.Retry.LIMITED, "the kernel's trace of the volume's writes is incomplete: " + detail);
    }

    @Override
    public void close() throws IOException {
        poller.close();
        Syscalls.close(pipe);
        remove(device);
    }
}
