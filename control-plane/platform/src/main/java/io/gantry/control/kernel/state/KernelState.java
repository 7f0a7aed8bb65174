package io.gantry.control.kernel.state;

import io.gantry.common.table.SortedTable;
import java.util.List;
import java.util.Map;

/** Declares and applies the kernel's commands. */
final class KernelState {
    /** Bounds the work of one tick; the remaining deadlines wait for the next. */
    private static final int MAX_DEADLINES_PER_TICK = 1_000;

    private KernelState() {}

    static void declare(Schema.Builder schema) {
        schema.tables(Deadline.TABLE)
                .reply("done", Reply.Done.class)
                .reply("refused", Reply.Refused.class)
                .reply("rejected", Reply.Rejected.class)
                .command("found", FeatureLevel.V1, Command.FoundRealm.class, KernelState::found)
                .command("tick", FeatureLevel.V1, Command.Tick.class, (tx, _) -> runDeadlines(tx))
                .command("rewindTime", FeatureLevel.V5, Command.RewindTime.class, (tx, _) -> Rewind.apply(tx))
                .command("level", FeatureLevel.V1, Command.RaiseLevel.class, KernelState::raiseLevel)
                .command("policy", FeatureLevel.V1, Command.SetPolicy.class, KernelState::setPolicy)
                .command("within", FeatureLevel.V1, Command.Within.class, KernelState::within)
                .command("atomic", FeatureLevel.V2, Command.Atomic.class, KernelState::atomic);
        CallResults.declare(schema);
        AccountKeys.declare(schema);
        RootKeys.declare(schema);
        LostHistory.declare(schema);
    }

    private static Reply found(Tx tx, Command.FoundRealm found) {
        if (tx.before().realm() == null && found.awsEndpoints() != null) {
            tx.setPolicy(tx.before().policy().withAwsEndpoints(found.awsEndpoints()));
        }
        tx.found(found.realm());
        return Reply.DONE;
    }

    private static Reply raiseLevel(Tx tx, Command.RaiseLevel raise) {
        tx.raiseLevel(raise.level());
        return Reply.DONE;
    }

    private static Reply setPolicy(Tx tx, Command.SetPolicy set) {
        // A leader may have proposed this before the installation was founded.
        Policy policy = set.policy();
        tx.setPolicy(
                policy.awsEndpoints() == null
                        ? policy.withAwsEndpoints(tx.before().policy().awsEndpoints())
                        : policy);
        return Reply.DONE;
    }

    private static Reply runDeadlines(Tx tx) {
        SortedTable<Deadline, Present> deadlines = tx.before().get(Deadline.TABLE);
        var first = deadlines.first();
        if (first == null) {
            return Reply.DONE;
        }
        List<Deadline> due = deadlines
                .streamFrom(first.getKey())
                .map(Map.Entry::getKey)
                .takeWhile(deadline -> deadline.atMillis() <= tx.nowMillis())
                .limit(MAX_DEADLINES_PER_TICK)
                .toList();
        for (Deadline deadline : due) {
            tx.editor(Deadline.TABLE).remove(deadline);
            Schema.installed().run(tx, deadline);
        }
        return Reply.DONE;
    }

    private static Reply within(Tx tx, Command.Within within) {
        if (tx.before().realm() == null) {
            return new Reply.Refused(Reply.Cause.STALE, "The installation has not been founded.");
        }
        return tx.before().isHome(within.namespace())
                ? tx.apply(within.command())
                : tx.applyIn(within.namespace(), within.command());
    }

    private static Reply atomic(Tx tx, Command.Atomic atomic) {
        Reply reply = Reply.DONE;
        for (Command command : atomic.nested()) {
            reply = tx.apply(command);
            if (reply instanceof Reply.Rejection) {
                break;
            }
        }
        return reply;
    }
}
