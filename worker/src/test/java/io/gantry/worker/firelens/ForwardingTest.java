package io.gantry.worker.firelens;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.worker.runtime.OutputReader.Chunk;
import io.gantry.worker.runtime.OutputReader.Position;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
final class ForwardingTest {
    private final ForwardBatch batch = new ForwardBatch(new ForwardBatch.Origin("t", "i", "/n"), Map.of());

    @TempDir
    private Path directory;

    private static ServerSocketChannel listen(Path path) throws IOException {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(path));
    }

    @Test
    void encodesAMessageAndJoinsACharacterThatIsSplit() {
        batch.accept(new Chunk(Output.STDERR, 1_000, "\u00c3", new Position(1, 1)));
        assertThat(batch.positions()).isEmpty();
        batch.accept(new Chunk(Output.STDERR, 2_001, "\u00a9\n", new Position(2, 1)));

        assertThat(new String(batch.take("c"), ISO_8859_1))
                .isEqualTo(
                        "\u0093\u00a1t\u00c6\0\0\0B\u0092\u00d7\0\0\0\0\2\0\17B@\u0084\u00accontainer_id\u00a1i\u00aecontainer_name\u00a2/n\u00a6source\u00a6stderr\u00a3log\u00a2\u00c3\u00a9\u0081\u00a5chunk\u00a1c");
        assertThat(batch.positions()).isEqualTo(Map.of(Output.STDERR, new Position(2, 1)));
    }

    @Test
    void splitsALineWithoutAnEndAndSendsItsRestAtTheExit() {
        for (int part = 1; part <= 17; part++) {
            batch.accept(new Chunk(Output.STDOUT, 0, "x".repeat(16 << 10), new Position(0, part)));
        }
        assertThat(new String(batch.take("c"), ISO_8859_1))
                .endsWith("log\u00db\0\4\0\0" + "x".repeat(256 << 10) + "\u0081\u00a5chunk\u00a1c");

        batch.finish();
        assertThat(new String(batch.take("c"), ISO_8859_1))
                .endsWith("log\u00db\0\0@\0" + "x".repeat(16 << 10) + "\u0081\u00a5chunk\u00a1c");
    }

    @Test
    void deliversOnlyWhatTheRouterReads() throws Exception {
        Path socket = directory.resolve("s");
        try (ServerSocketChannel router = listen(socket)) {
            var received = new FutureTask<>(() -> {
                try (SocketChannel first = router.accept()) {
                    first.read(ByteBuffer.allocate(1));
                }
                try (SocketChannel second = router.accept()) {
                    return new String(Channels.newInputStream(second).readAllBytes(), UTF_8);
                }
            });
            Thread.startVirtualThread(received);

            assertThatThrownBy(() -> RouterSocket.send(socket, "lost".getBytes(UTF_8), null))
                    .isInstanceOf(IOException.class);
            RouterSocket.send(socket, "read".getBytes(UTF_8), null);
            assertThat(received.get(10, TimeUnit.SECONDS)).isEqualTo("read");
        }
    }

    @Test
    void followsNoLinkOfTheRouter() throws IOException {
        var task = new RouterDirectory(directory.resolve("firelens"), "arn/demo/abc");
        task.create("", null);
        Path outside = Files.createDirectory(directory.resolve("outside"));
        try (ServerSocketChannel other = listen(outside.resolve("s"))) {
            other.configureBlocking(false);
            Files.createSymbolicLink(task.socket(), outside.resolve("s"));
            Files.createSymbolicLink(task.socketDirectory().resolve("directory"), outside);

            assertThatThrownBy(() -> RouterSocket.send(task.socket(), new byte[1], null))
                    .hasMessage("fluent.sock is not a socket");
            assertThat(other.accept()).isNull();

            task.delete();
            assertThat(directory.resolve("firelens")).isEmptyDirectory();
            assertThat(outside.resolve("s")).exists();
        }
    }

    /** Fluent Bit reads up to 1 MB at a time and Fluentd 16 KiB; when full, both then hang up. */
    @ParameterizedTest
    @CsvSource({"1024000, id", "16384,"})
    void aBatchThatAFullRouterReadsAndDropsIsNotDelivered(int readBytes, String chunkId) throws Exception {
        batch.accept(new Chunk(Output.STDOUT, 0, "line\n", new Position(1, 1)));
        byte[] message = batch.take(chunkId);
        Path socket = directory.resolve("s");
        try (ServerSocketChannel router = listen(socket)) {
            var dropped = new FutureTask<>(() -> {
                try (SocketChannel connection = router.accept()) {
                    return Channels.newInputStream(connection).readNBytes(readBytes);
                }
            });
            Thread.startVirtualThread(dropped);

            assertThatThrownBy(() -> RouterSocket.send(socket, message, chunkId))
                    .isInstanceOf(IOException.class);
            assertThat(new String(dropped.get(), ISO_8859_1)).contains("line");
        }
    }
}
