package io.gantry.control.kernel.raft;

import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** The message of {@link ClockPoll} between nodes. */
record ClockQuestion(Group group, PeerLink link) {
    private static final Message QUESTION = Message.valueOf("clock");

    static boolean isAsked(Message message) {
        return message.getContent().equals(QUESTION.getContent());
    }

    static Message answer(long millis) {
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(
                ByteBuffer.allocate(Long.BYTES).putLong(millis).flip()));
    }

    /** Release 0.4.0 answers a question that it does not know with its {@link LogTip}, which is longer. */
    CompletableFuture<OptionalLong> ask(String node) {
        return link.send(group.ask(RaftPeerId.valueOf(node), QUESTION)).thenApply(reply -> {
            if (!reply.isSuccess()) {
                throw new IllegalStateException(node + " does not tell its time");
            }
            ByteBuffer bytes = reply.getMessage().getContent().asReadOnlyByteBuffer();
            return bytes.remaining() == Long.BYTES ? OptionalLong.of(bytes.getLong()) : OptionalLong.empty();
        });
    }
}
