package io.gantry.bench;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;

/**
 * Puts and gets of etcd over one connection. The two messages are written by hand, and the answers are not read, so
 * that as little as possible of the machine goes to the client.
 */
final class EtcdClient implements AutoCloseable {
    private static final MethodDescriptor<byte[], byte[]> PUT = method("Put");
    private static final MethodDescriptor<byte[], byte[]> RANGE = method("Range");

    /** It says at each start what the machine has; nobody asked for that. */
    private static final Logger LIBRARY = Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

    static {
        LIBRARY.setLevel(Level.WARNING);
    }

    private final ManagedChannel channel;

    EtcdClient(int port) {
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }

    private static MethodDescriptor<byte[], byte[]> method(String name) {
        return MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb.KV/" + name)
                .build();
    }

    /** Returns once the value is on the disks of a majority. */
    void put(String key, String value) {
        call(PUT, key, value);
    }

    /** Reads what was written last, wherever that was. */
    void get(String key) {
        call(RANGE, key);
    }

    /** The fields of a message, all of them text, from the first on. */
    private void call(MethodDescriptor<byte[], byte[]> method, String... fields) {
        try {
            var message = ByteString.newOutput();
            CodedOutputStream out = CodedOutputStream.newInstance(message);
            for (int i = 0; i < fields.length; i++) {
                out.writeByteArray(i + 1, fields[i].getBytes(StandardCharsets.UTF_8));
            }
            out.flush();
            byte[] request = message.toByteString().toByteArray();
            ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try (message) {
                return message.readAllBytes();
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }
    }
}
