package io.gantry.control.aws.content;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.blob.ContentSweeper;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.state.State;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContentStoreTest {
    private static final int MIB = 1 << 20;
    private final MemoryBlobStore blobs = new MemoryBlobStore();
    private final TestNode node =
            new TestNode(State.EMPTY, new NodeContext.Storage(blobs, 0, new ContentLimits(12L * MIB), Runnable::run));
    private final ContentStore store = node.context.contents();
    private final Random random = new Random(1);
    private final List<Content> used = new ArrayList<>();
    private final ContentSweeper sweeper = new ContentSweeper(node.context, List.of(new ServiceModule() {

        @Override
        public Stream<Content> contents(State region) {
            return used.stream();
        }
    }));

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] read(Content content, int offset, int length) throws IOException {
        var out = new ByteArrayOutputStream();
        store.read(content, offset, length, out);
        return out.toByteArray();
    }

    private void sweepAfter(Duration pause) throws IOException {
        node.time.advance(pause);
        for (int i = 0; i < 3; i++) {
            sweeper.sweep();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 16_384, 16_385, 2 * MIB, 4 * MIB + 20_001})
    void readsAnyRange(int size) throws IOException {
        byte[] bytes = bytes(size);
        Content content = store.write(new ByteArrayInputStream(bytes));
        assertThat(Arrays.equals(read(content, 0, size), bytes)).isTrue();
        for (int i = 0; i < 3; i++) {
            int from = random.nextInt(size + 1);
            int length = random.nextInt(size - from + 1);
            assertThat(Arrays.equals(read(content, from, length), Arrays.copyOfRange(bytes, from, from + length)))
                    .isTrue();
        }
    }

    @Test
    void encryptsAndDetectsDamage() throws IOException {
        Content content = store.write(new ByteArrayInputStream("a plain text".getBytes(StandardCharsets.UTF_8)));
        String blob = blobs.list("").getFirst();
        byte[] stored = blobs.read(blob, 0, 28);
        assertThat(new String(stored, StandardCharsets.ISO_8859_1)).doesNotContain("plain");
        stored[3] ^= 1;
        for (byte[] damaged : List.of(stored, new byte[5])) {
            blobs.put(blob, damaged);
            assertThatThrownBy(() -> read(content, 0, 12))
                    .hasMessageContaining(blob + " in the object store is corrupted");
        }
    }

    @Test
    void rejectsWritesOverTheQuotaUntilUnusedContentIsSwept() throws IOException {
        used.add(store.write(new ByteArrayInputStream(bytes(100))));
        node.context.storage().limits().measured(Map.of(TestNode.ACCOUNT, 12L * MIB - 10));
        assertThatThrownBy(() -> store.write(new ByteArrayInputStream(bytes(11))))
                .hasMessageContaining("12 MiB (object-quota)");
        store.write(new ByteArrayInputStream(bytes(10)));
        sweepAfter(Duration.ofMinutes(3));
        assertThat(blobs.list("")).containsExactly(used.getFirst().id() + "-0");
        assertThat(store.write(new ByteArrayInputStream(bytes(11))).size()).isEqualTo(11);
    }

    /** A stream that lets time pass, and sweeps, before each of its last ten segments. */
    private InputStream slow(byte[] bytes, Duration pause) {
        return new FilterInputStream(new ByteArrayInputStream(bytes)) {
            @Override
            public int read(byte[] to, int from, int length) throws IOException {
                if (available() <= 10 * 16_384) {
                    sweepAfter(pause);
                }
                return super.read(to, from, length);
            }
        };
    }

    @Test
    void keepsTheBlobsOfALongUpload() throws IOException {
        byte[] bytes = bytes(3 * MIB);
        Content content = store.write(slow(bytes, Duration.ofSeconds(50)));
        assertThat(content.canCommit(node.log.state())).isTrue();
        assertThat(Arrays.equals(read(content, 0, bytes.length), bytes)).isTrue();
        sweepAfter(Duration.ofMinutes(4));
        assertThat(blobs.list("")).isEmpty();
        assertThat(content.canCommit(node.log.state())).isFalse();
    }

    @Test
    void failsAnUploadWhoseBlobsMayHaveBeenSwept() {
        assertThatThrownBy(() -> store.write(slow(bytes(3 * MIB), Duration.ofMinutes(4))))
                .hasMessage("The upload paused for too long.");
    }
}
