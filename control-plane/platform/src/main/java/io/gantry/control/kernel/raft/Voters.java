package io.gantry.control.kernel.raft;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The group as one node sees it, for those who must ask a majority. */
public interface Voters {

    /** Who votes, as this node's log says at one moment. */
    interface Roll {

        /** Ids of all nodes that vote, this one included if it does. */
        List<String> ids();

        /** Whether these may decide. */
        boolean isMajority(Set<String> nodes);
    }

    /** Id of this node. */
    String self();

    Roll roll();

    /** The tip of this node's own log. */
    LogTip tip();

    /** The tip of another node's log; fails after a few seconds without an answer. */
    CompletableFuture<LogTip> tipOf(String node);
}
