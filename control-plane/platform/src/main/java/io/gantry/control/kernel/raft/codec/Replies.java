package io.gantry.control.kernel.raft.codec;

import io.gantry.control.kernel.state.Reply;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** The replies to an entry, encoded only if they leave this process. */
public record Replies(List<Reply> replies) implements Message {

    /** What a message, of this process or from another one, says. */
    public static List<Reply> of(Message message) {
        return message instanceof Replies here
                ? here.replies()
                : LogCodec.decodeReplies(message.getContent().asReadOnlyByteBuffer());
    }

    @Override
    public ByteString getContent() {
        return UnsafeByteOperations.unsafeWrap(LogCodec.encodeReplies(replies));
    }
}
