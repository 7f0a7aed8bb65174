package io.gantry.worker.faults;

import io.gantry.worker.linux.DiskSpace;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * The shell script of a {@link Stressor}. It calls {@code join} to enter the container's cgroups, and prints
 * {@code ready}. Only numbers are formatted into it.
 */
record StressLoad(String script) {
    private static final long CPU_PERIOD_MILLIS = 200;
    private static final long BLOCK_BYTES = 64 << 10;
    private static final long MAX_CHUNK_BLOCKS = 128;

    /** Twice the reserve below which the worker stops tasks for a full disk. */
    private static final long MAX_RESERVE_BYTES = 4L << 30;

    private static final int RESERVE_DIVISOR = 5;

    /** A shell outside the cgroups pauses the busy processes for the rest of each period. */
    static StressLoad cpu(int workers, double percent) {
        long busy = Math.round(CPU_PERIOD_MILLIS * percent / 100);
        String pace = busy == CPU_PERIOD_MILLIS || percent == 0
                ? "wait"
                : "while :; do sleep %s; kill -s STOP $pids; sleep %s; kill -s CONT $pids; done"
                        .formatted(seconds(busy), seconds(CPU_PERIOD_MILLIS - busy));
        return new StressLoad("""
                left=%s pids=
                while [ "$left" -gt 0 ]; do
                    while :; do :; done &
                    pids="$pids $!"
                    join $!
                    left=$((left - 1))
                done
                echo ready
                %s
                """.formatted(percent == 0 ? 0 : workers, pace));
    }

    /**
     * dd holds the memory while nothing reads its output. If memory runs out, the kernel kills the application first,
     * as it would for a leak; that needs CAP_SYS_RESOURCE.
     */
    static StressLoad memory(long limitBytes, double percent) {
        return new StressLoad("""
                echo -999 2>/dev/null >/proc/self/oom_score_adj
                join 0
                echo ready
                dd if=/dev/zero bs=%s count=1 iflag=fullblock 2>/dev/null | sleep infinity
                """.formatted(Math.max(1, Math.round(limitBytes * percent / 100))));
    }

    /**
     * Each worker writes and reads its part of one file in the container's root, over and over. The file has a random
     * name, so the container cannot plant a link there, and is unlinked at once. It stops growing when the disk, which
     * other tasks share, reaches its reserve.
     *
     * @param allowedBytes what the task's own limit leaves
     */
    static StressLoad io(DiskSpace disk, long allowedBytes, int workers, double percent) throws IOException {
        long reserve = Math.min(MAX_RESERVE_BYTES, disk.bytes() / RESERVE_DIVISOR);
        // The worker stops a task that exceeds its limit, so a twentieth is left to the application.
        long free = Math.min(disk.freeBytes() - reserve, allowedBytes - allowedBytes / 20);
        if (free < workers * BLOCK_BYTES) {
            throw new IOException("The task has no disk space left for this fault.");
        }
        long blocks = Math.max(1, (long) (free * percent / 100) / workers / BLOCK_BYTES);
        long chunk = Math.min(blocks, MAX_CHUNK_BLOCKS);
        return new StressLoad("""
                left=%s block=%s chunk=%s part=%s reserve=%s
                join 0
                read -r name </proc/sys/kernel/random/uuid
                name=/proc/$container/root/.gantry-$name file=/proc/self/fd/3
                set -C
                if ! { command exec 3>"$name"; } 2>/dev/null; then
                    echo "the container's root file system is not writable"
                    exit
                fi
                rm "$name"
                echo ready
                exec 2>/dev/null
                while [ "$left" -gt 0 ]; do
                    left=$((left - 1))
                    at=0
                    while :; do
                        range="bs=$block count=$chunk" offset=$((left * part + at))
                        dd if=/dev/zero of=$file $range seek=$offset conv=notrunc,fdatasync oflag=nocache || sleep 1
                        dd if=$file of=/dev/null $range skip=$offset iflag=nocache
                        at=$(((at + chunk) %% part))
                        [ $(($(stat -f -c '%%a * %%S' $file))) -gt "$reserve" ] || at=0
                    done &
                done
                wait
                """.formatted(workers, BLOCK_BYTES, chunk, blocks / chunk * chunk, reserve));
    }

    static String seconds(long millis) {
        return BigDecimal.valueOf(millis, 3).toPlainString();
    }
}
