package io.gantry.control.kernel.raft;

import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.state.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Asks every node of the group, whatever its role, which feature level it knows. One that does not answer counts as
 * knowing {@link FeatureLevel#MINIMUM}, because it may come back with the previous release, but not with an older one.
 */
final class LevelPoll {
    private static final Message QUESTION = Message.valueOf("level");
    private static final long SECONDS = 3;

    private final Group group;
    private final PeerLink link;
    private final Release release;

    LevelPoll(Group group, PeerLink link, Release release) {
        this.group = group;
        this.link = link;
        this.release = release;
    }

    static boolean isAsked(Message message) {
        return message.getContent().equals(QUESTION.getContent());
    }

    static Message answer(Release release) {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES).putInt(release.level());
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes.flip()));
    }

    /** The highest level that all know. */
    CompletableFuture<Integer> common() {
        return ofOthers().thenApply(levels -> levels.values().stream().reduce(release.level(), Math::min));
    }

    /** The level of each other node, by its id. */
    CompletableFuture<SortedMap<String, Integer>> ofOthers() {
        CompletableFuture<SortedMap<String, Integer>> all = CompletableFuture.completedFuture(new TreeMap<>());
        for (RaftPeerId other : others()) {
            all = all.thenCombine(levelOf(other), (levels, level) -> {
                levels.put(other.toString(), level);
                return levels;
            });
        }
        return all;
    }

    private Set<RaftPeerId> others() {
        RaftConfiguration members = group.division().getRaftConf();
        var ids = new HashSet<RaftPeerId>();
        members.getAllPeers().stream().map(RaftPeer::getId).forEach(ids::add);
        members.getAllPeers(RaftPeerRole.LISTENER).stream().map(RaftPeer::getId).forEach(ids::add);
        ids.remove(group.self());
        return ids;
    }

    private CompletableFuture<Integer> levelOf(RaftPeerId other) {
        return link.send(group.ask(other, QUESTION))
                .orTimeout(SECONDS, TimeUnit.SECONDS)
                .handle((RaftClientReply reply, Throwable failure) -> failure != null || !reply.isSuccess()
                        ? FeatureLevel.MINIMUM.number()
                        : reply.getMessage().getContent().asReadOnlyByteBuffer().getInt());
    }
}
