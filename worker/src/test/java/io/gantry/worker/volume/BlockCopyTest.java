package io.gantry.worker.volume;

import static io.gantry.worker.volume.TestWorker.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Needs root, loop devices and tracefs. */
@Tag("slow")
final class BlockCopyTest {
    @TempDir
    Path directory;

    private Path image;
    private Path copy;
    private Path point;

    private void mount(String type) throws Exception {
        image = directory.resolve("disk.img");
        copy = directory.resolve("copy.img");
        point = directory.resolve("mounted");
        VolumeStore.extend(image, 512 << 20);
        LoopMounts.format(image, type);
        LoopMounts.mount(image, point);
        shell(point, "head -c 200M /dev/urandom > file");
    }

    @AfterEach
    void unmount() throws Exception {
        LoopMounts.unmount(point);
    }

    private Freeze freeze() {
        return new Freeze(point, Duration.ofMinutes(1));
    }

    private Path trace() throws IOException, InterruptedException {
        return Path.of("/sys/kernel/tracing/instances", shell(point, "stat --format=gantry-%Hd-%Ld ."));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext3", "ext4", "xfs"})
    void theCopyEqualsTheFrozenImageAlthoughItWasWrittenThroughout(String type) throws Exception {
        mount(type);
        var stopped = new AtomicBoolean();
        var writer = new FutureTask<>(() -> overwriteUntil(stopped));
        Thread.ofPlatform().start(writer);
        var batches = new AtomicInteger();
        var comparisons = new AtomicInteger();
        try {
            BlockCopy.ofMounted(
                    image,
                    copy,
                    () -> {
                        // The first pass goes on only after a write, so it would hang on a frozen volume.
                        if (batches.incrementAndGet() <= 3) {
                            shell(point, "head -c 1M /dev/urandom >> grown; sync -f .");
                        }
                    },
                    freeze(),
                    () -> {
                        assertThat(Files.mismatch(image, copy)).isEqualTo(-1);
                        comparisons.incrementAndGet();
                    });
        } finally {
            stopped.set(true);
        }
        assertThat(writer.get()).isPositive();
        assertThat(batches).hasValueGreaterThan(3);
        assertThat(comparisons).hasValue(1);
        assertThat(trace()).doesNotExist();
    }

    private int overwriteUntil(AtomicBoolean stopped) throws IOException {
        var random = new Random(1);
        byte[] page = new byte[8192];
        int writes = 0;
        try (var file = FileChannel.open(point.resolve("file"), StandardOpenOption.WRITE)) {
            while (!stopped.get()) {
                random.nextBytes(page);
                file.write(ByteBuffer.wrap(page), random.nextLong(25_000) * page.length);
                if (++writes % 10 == 0) {
                    file.force(false);
                }
            }
        }
        return writes;
    }

    @Test
    void aTaskThatWritesFasterThanTheCopyGetsSeveralShortFreezes() throws Exception {
        mount("ext4");
        var freezes = new ArrayList<String>();
        var equal = new AtomicBoolean();
        // It rewrites more than each pass has copied. Under a freeze it is a slow disk, and prints the freeze's pid.
        Operations.Operation outpace = () -> {
            if (freezes.size() < 3) {
                shell(point, """
                        if fsfreeze --freeze . 2>/dev/null; then
                            fsfreeze --unfreeze .
                            yes $$ | dd of=file bs=1M count=100 iflag=fullblock conv=notrunc status=none
                        else
                            sleep 1.1; pgrep --full "^[^ ]*flock $PWD.lock"
                        fi""").lines().forEach(freezes::add);
            }
        };
        BlockCopy.ofMounted(image, copy, outpace, freeze(), () -> equal.set(Files.mismatch(image, copy) == -1));
        assertThat(freezes).hasSize(3).doesNotHaveDuplicates();
        assertThat(equal).isTrue();
    }

    @Test
    void aWriteThatTheTraceHasMissedFailsTheCopy() throws Exception {
        mount("ext4");
        Operations.Operation unseenWrite =
                () -> shell(point, "echo 0 > %s/tracing_on; date > late; sync -f .".formatted(trace()));
        assertThatThrownBy(() -> BlockCopy.ofMounted(image, copy, unseenWrite, freeze(), () -> {}))
                .hasMessageStartingWith("the kernel's trace of the volume's writes is incomplete");
        assertThat(trace()).doesNotExist();
    }

    @Test
    void withoutATraceTheVolumeIsFrozenForTheWholeCopy() throws Exception {
        mount("ext4");
        var equal = new AtomicBoolean();
        var states = new ArrayList<String>();
        // The kernel refuses to replace a trace that is open.
        try (var _ = WriteTrace.start(BlockDevice.of(point), _ -> {})) {
            BlockCopy.ofMounted(
                    image,
                    copy,
                    () -> states.add(state()),
                    freeze(),
                    () -> equal.set(Files.mismatch(image, copy) == -1));
        }
        assertThat(equal).isTrue();
        assertThat(String.join("", states)).matches("(thawed){6,}(frozen){6,}");
    }

    private String state() throws IOException, InterruptedException {
        return shell(
                point,
                "if fsfreeze --freeze . 2>/dev/null; then fsfreeze --unfreeze .; echo thawed; else echo frozen; fi");
    }

    @Test
    void withoutATraceAVolumeThatTakesTooLongIsNotFrozen() throws Exception {
        mount("ext4");
        var states = new ArrayList<String>();
        Operations.Operation slowDisk = () -> {
            states.add(state());
            shell(point, "sleep 2");
        };
        try (var _ = WriteTrace.start(BlockDevice.of(point), _ -> {})) {
            var freeze = new Freeze(point, Duration.ofSeconds(2));
            assertThatThrownBy(() -> BlockCopy.ofMounted(image, copy, slowDisk, freeze, () -> {}))
                    .hasMessageContaining("let the worker use tracefs");
        }
        assertThat(states).containsExactly("thawed");
    }

    @Test
    void aDiskThatFillsMeanwhileEndsTheCopy() throws Exception {
        mount("ext4");
        Operations.Operation full = () -> {
            throw new VolumeException("full");
        };
        assertThatThrownBy(() -> BlockCopy.ofMounted(image, copy, full, freeze(), () -> {}))
                .hasMessage("full");
        assertThat(Long.parseLong(shell(directory, "du -m copy.img | cut -f 1")))
                .isLessThan(50);
        shell(point, "touch writable");
    }

    @Test
    void aThawBySomethingElseFailsTheFreeze() throws Exception {
        mount("ext4");
        assertThatThrownBy(() -> freeze().during(() -> shell(point, "fsfreeze --unfreeze .")))
                .hasMessageStartingWith("the snapshot was not taken");
    }
}
