package io.gantry.control.kernel.raft.transport;

import java.time.Duration;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.handler.codec.protobuf.ProtobufDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.protobuf.ProtobufEncoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.protobuf.ProtobufVarint32FrameDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.codec.protobuf.ProtobufVarint32LengthFieldPrepender;
import org.apache.ratis.util.NettyUtils;

/** Sets up what both ends of a Raft connection have in common. */
public final class RpcChannels {
    /** Long enough for a chunk of a snapshot to reach a slow disk. */
    public static final Duration RPC_TIMEOUT = Duration.ofSeconds(3);

    private RpcChannels() {}

    /** With epoll where it is available; a count of 0 is Netty's default. */
    static EventLoopGroup newEventLoops(String name, int count) {
        return NettyUtils.newEventLoopGroup(name, count, true);
    }

    /** Adds the wire format of Ratis' Netty transport: protobuf messages after a varint length. */
    static void addCodec(Channel channel, MessageLite incoming) {
        channel.pipeline()
                .addLast(
                        new ProtobufVarint32FrameDecoder(),
                        new ProtobufDecoder(incoming),
                        new ProtobufVarint32LengthFieldPrepender(),
                        new ProtobufEncoder());
    }
}
