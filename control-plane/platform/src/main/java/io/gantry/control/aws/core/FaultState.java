package io.gantry.control.aws.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import org.jspecify.annotations.Nullable;

/** Stores the faults that operators inject into requests, in the home state. */
public final class FaultState {
    public static final Table<String, RequestFault> TABLE =
            Table.of("requestFaults", RequestFault.class, RequestFault::id);

    /** Each request is matched against all faults. */
    private static final int MAX_FAULTS = 100;

    /**
     * Makes requests fail or wait from now on.
     *
     * @param fault without its end
     * @param forMillis how long it lasts; 0 for no limit
     */
    public record AddRequestFault(RequestFault fault, long forMillis) implements Command {}

    /**
     * Ends a fault.
     *
     * @param id null for all faults
     */
    public record RemoveRequestFault(@Nullable String id) implements Command {}

    /** Counts one hit of a fault with a limited number of hits; rejected if none is left. */
    public record UseRequestFault(String id) implements Command {}

    /** The end of a fault, by its id. */
    public enum Expiry implements Deadline.Kind {
        END_FAULT
    }

    private FaultState() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("fault+", FeatureLevel.V1, AddRequestFault.class, FaultState::add)
                .command("fault-", FeatureLevel.V1, RemoveRequestFault.class, FaultState::remove)
                .command("fault!", FeatureLevel.V1, UseRequestFault.class, FaultState::use)
                .deadline(Expiry.END_FAULT, FaultState::expire);
    }

    private static Reply add(Tx tx, AddRequestFault add) {
        RequestFault fault = add.fault();
        if (tx.get(TABLE, fault.id()) != null) {
            return new Refused(Cause.CONFLICT, "There is a fault %s already.".formatted(fault.id()));
        }
        if (tx.get(TABLE).size() >= MAX_FAULTS) {
            return new Refused(Cause.LIMIT_EXCEEDED, "There are %d faults already.".formatted(MAX_FAULTS));
        }
        long end = add.forMillis() > 0 ? tx.nowMillis() + add.forMillis() : 0;
        if (add.forMillis() > 0) {
            tx.schedule(end, Expiry.END_FAULT, fault.id());
        }
        tx.put(TABLE, fault.until(end));
        return Reply.DONE;
    }

    private static Reply remove(Tx tx, RemoveRequestFault remove) {
        String id = remove.id();
        if (id == null) {
            tx.get(TABLE).forEach((each, _) -> tx.remove(TABLE, each));
            return Reply.DONE;
        }
        if (tx.get(TABLE, id) == null) {
            return notFound(id);
        }
        tx.remove(TABLE, id);
        return Reply.DONE;
    }

    private static Reply use(Tx tx, UseRequestFault use) {
        RequestFault fault = tx.get(TABLE, use.id());
        if (fault == null) {
            return notFound(use.id());
        }
        RequestFault left = fault.used();
        if (left == null) {
            tx.remove(TABLE, use.id());
        } else {
            tx.put(TABLE, left);
        }
        return Reply.DONE;
    }

    private static Reply notFound(String id) {
        return new Refused(Cause.RESOURCE_NOT_FOUND, "There is no fault %s.".formatted(id));
    }

    /** The id may belong to a newer fault by now. */
    private static void expire(Tx tx, String id) {
        RequestFault fault = tx.get(TABLE, id);
        if (fault != null && !fault.lasts(tx.nowMillis())) {
            tx.remove(TABLE, id);
        }
    }
}
