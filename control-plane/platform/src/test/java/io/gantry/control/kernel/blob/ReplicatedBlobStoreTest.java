package io.gantry.control.kernel.blob;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicatedBlobStoreTest {
    private static final byte[] CONTENT = "content".getBytes(UTF_8);

    @TempDir
    Path directory;

    private record FakePeer(boolean up) implements ReplicatedBlobStore.Peer {
        @Override
        public CompletableFuture<?> replicate(String id) {
            return up ? CompletableFuture.completedFuture(id) : CompletableFuture.failedFuture(new IOException("down"));
        }

        @Override
        public byte[] fetch(String id) throws IOException {
            if (!up) {
                throw new IOException("down");
            }
            return CONTENT;
        }
    }

    private ReplicatedBlobStore store(int up, int down, long minFreeBytes) throws IOException {
        List<ReplicatedBlobStore.Peer> peers = new ArrayList<>(Collections.nCopies(down, new FakePeer(false)));
        peers.addAll(Collections.nCopies(up, new FakePeer(true)));
        return new ReplicatedBlobStore(new DirectoryBlobStore(directory, minFreeBytes), () -> peers);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "1,0", "1,1", "2,1", "2,2"})
    void aMajorityAcceptsAWrite(int up, int down) throws IOException {
        store(up, down, 0).put("a", CONTENT);
        assertThat(directory.resolve("a")).hasBinaryContent(CONTENT);
    }

    @ParameterizedTest
    @CsvSource({"0,1", "0,2", "1,2", "1,3"})
    void aMinorityRejectsAWrite(int up, int down) {
        assertThatIOException().isThrownBy(() -> store(up, down, 0).put("a", CONTENT));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aMissingBlobIsReadAndCopiedFromAPeer() throws IOException {
        var store = store(1, 1, 0);
        assertThat(store.read("a", 1, 2)).asString(UTF_8).isEqualTo("on");
        store.repair("a");
        assertThat(directory.resolve("a")).hasBinaryContent(CONTENT);
    }

    @Test
    void aBlobIsLostOnlyIfEveryPeerAnswersThatItLacksIt() throws IOException {
        var lacking = new ReplicatedBlobStore.Peer() {
            @Override
            public CompletableFuture<?> replicate(String id) {
                return CompletableFuture.completedFuture(id);
            }

            @Override
            public byte[] fetch(String id) throws IOException {
                throw new NoSuchFileException(id);
            }
        };
        var peers = new ArrayList<ReplicatedBlobStore.Peer>();
        var store = new ReplicatedBlobStore(new DirectoryBlobStore(directory, 0), () -> peers);
        assertThat(store.isLost("a")).isTrue();
        peers.add(lacking);
        assertThatIOException().isThrownBy(() -> store.read("a", 0, 1)).isInstanceOf(LostBlobException.class);

        peers.add(new FakePeer(false));
        assertThat(store.isLost("a")).isFalse();
        assertThatIOException().isThrownBy(() -> store.read("a", 0, 1)).withMessageContaining("no reachable node");

        peers.removeLast();
        Files.write(directory.resolve("a"), CONTENT);
        assertThat(store.read("a", 0, CONTENT.length)).isEqualTo(CONTENT);
    }

    @Test
    void theLostEndOfALargeObjectIsFoundWithFewProbes() throws IOException {
        var probed = new ArrayList<String>();
        var peer = new ReplicatedBlobStore.Peer() {
            @Override
            public CompletableFuture<?> replicate(String id) {
                return CompletableFuture.completedFuture(id);
            }

            @Override
            public byte[] fetch(String id) throws IOException {
                probed.add(id);
                if (id.equals("b999")) {
                    throw new NoSuchFileException(id);
                }
                return CONTENT;
            }
        };
        var store = new ReplicatedBlobStore(new DirectoryBlobStore(directory, 0), () -> List.of(peer));
        List<String> ids = IntStream.range(0, 1_000).mapToObj(i -> "b" + i).toList();

        store.requireAllPresent(ids.subList(0, 999));
        assertThat(probed).hasSize(32);
        assertThatIOException().isThrownBy(() -> store.requireAllPresent(ids)).isInstanceOf(LostBlobException.class);
    }

    @Test
    void aFullDiskRejectsWritesButNotReads() throws IOException {
        var store = store(2, 0, Long.MAX_VALUE);
        assertThatIOException().isThrownBy(() -> store.put("a", CONTENT)).withMessageContaining("disk space");
        assertThat(store.read("a", 0, CONTENT.length)).isEqualTo(CONTENT);
    }

    @Test
    void anIdCannotLeaveTheDirectory() throws IOException {
        Files.write(directory.resolve("secret"), CONTENT);
        var local = new DirectoryBlobStore(directory.resolve("blobs"), 0);
        assertThatIOException().isThrownBy(() -> local.read("../secret"));
    }
}
