package io.gantry.control.kernel.raft.transport;

import org.apache.ratis.server.leader.LogAppender;

/** Triggers a check that Ratis runs only when a new node answers or the leader is idle. */
public final class NewNodeProgress {
    private NewNodeProgress() {}

    /**
     * Has Ratis check the progress of a node that is being added, and give up a silent one.
     *
     * @return whether the appender's follower is such a node
     */
    public static boolean checkIfAdding(LogAppender appender) {
        boolean adding = appender.getLeaderState().isFollowerBootstrapping(appender.getFollower());
        if (adding) {
            appender.getLeaderState().onFollowerSuccessAppendEntries(appender.getFollower());
        }
        return adding;
    }
}
