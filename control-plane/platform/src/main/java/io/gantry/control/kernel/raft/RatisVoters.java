package io.gantry.control.kernel.raft;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * The group as Ratis knows it.
 *
 * @param ownTip that of this node's log
 */
record RatisVoters(Group group, PeerLink link, Supplier<LogTip> ownTip) implements Voters {

    private record MemberRoll(RaftMembers members) implements Roll {

        @Override
        public List<String> ids() {
            return members.ids();
        }

        @Override
        public boolean isMajority(Set<String> nodes) {
            return members.isMajority(id -> nodes.contains(id.toString()));
        }
    }

    @Override
    public String self() {
        return group.self().toString();
    }

    @Override
    public Roll roll() {
        return new MemberRoll(group.members());
    }

    @Override
    public LogTip tip() {
        return ownTip.get();
    }

    @Override
    public CompletableFuture<LogTip> tipOf(String node) {
        return link.send(group.ask(RaftPeerId.valueOf(node), LogTip.QUESTION)).thenApply(reply -> {
            if (!reply.isSuccess()) {
                throw new IllegalStateException(node + " does not tell its tip");
            }
            return LogTip.of(reply.getMessage());
        });
    }
}
