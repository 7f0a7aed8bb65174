package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.state.Command.Idempotent;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.TokenUse;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates calls that clients retry because a reply was lost. A call that changed the state gets its stored reply;
 * a rejected call changed nothing, so it is validated again.
 */
final class CallEdits {
    /** Longer than SDKs go on with one call: three attempts of a minute, and pauses of 20 s. */
    static final long KEPT_MILLIS = 5L * 60 * 1000;

    /** Rows expire together each minute: a deadline at its own time for each would double the log. */
    private static final long MINUTE_MILLIS = 60_000;

    private final Transaction edit;

    CallEdits(Transaction edit) {
        this.edit = edit;
    }

    Reply once(Idempotent once) {
        TokenUse known = edit.tokenRows().get(once.call());
        if (known != null) {
            return answer(known);
        }
        Reply reply = edit.tx.apply(once.command());
        TokenUse use = use(once.call(), reply);
        if (use != null) {
            long end = edit.nowMillis + KEPT_MILLIS;
            long minute = Math.ceilDiv(end, MINUTE_MILLIS) * MINUTE_MILLIS;
            edit.remember(use, minute - edit.nowMillis);
        }
        return reply;
    }

    void expire(Token call) {
        if (Schema.installed().retainsCall(edit.tx, call)) {
            edit.due(KEPT_MILLIS, EcsDeadline.FORGET_TOKEN, call);
        } else {
            edit.tokenRows().remove(call);
        }
    }

    /** What to remember of a call; null if there is nothing that must not happen twice. */
    private static @Nullable TokenUse use(Token call, Reply reply) {
        return switch (reply) {
            case Reply.Done() -> TokenUse.done(call);
            case EcsReply.Registered(var definition) -> TokenUse.done(call).registered(definition);
            case EcsReply.WorkerRegistered(var worker) -> TokenUse.done(call).registered(worker);
            case EcsReply.TaskSetMade(var number) -> TokenUse.done(call).made(number);
            case EcsReply.Protected(var set, var blocked) when set.isEmpty() && blocked.isEmpty() -> null;
            case EcsReply.Protected(var set, var blocked) -> TokenUse.done(call).tasks(set, blocked);
            default -> null;
        };
    }

    private static Reply answer(TokenUse use) {
        if (use.taskDefinition() != null) {
            return new EcsReply.Registered(use.taskDefinition());
        }
        if (use.worker() != null) {
            return new EcsReply.WorkerRegistered(use.worker());
        }
        if (use.taskSet() != 0) {
            return new EcsReply.TaskSetMade(use.taskSet());
        }
        return use.tasks().isEmpty() && use.blocked().isEmpty()
                ? Transaction.done()
                : new EcsReply.Protected(use.tasks(), use.blocked());
    }
}
