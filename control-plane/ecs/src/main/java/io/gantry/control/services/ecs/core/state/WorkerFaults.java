package io.gantry.control.services.ecs.core.state;

import io.gantry.common.fault.FaultSpec;
import io.gantry.common.fault.FaultStatus;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Stores the faults that workers are to inject, in the account and region of their experiment. */
@NullMarked
public final class WorkerFaults {

    /**
     * One fault on one worker.
     *
     * @param taskArn null for a fault of the whole worker
     * @param cancelled whether it is to end before its time
     * @param status null until the worker has reported one
     */
    public record Row(
            String id,
            WorkerId worker,
            @Nullable String taskArn,
            FaultSpec spec,
            long orderedAtMillis,
            long endMillis,
            boolean cancelled,
            @Nullable FaultStatus status) {
        /** Whether the worker has reported that it does nothing more for this fault. */
        public boolean isOver() {
            return status != null && status.state() != FaultStatus.State.ACTIVE;
        }

        /** Whether the worker is still to keep it up. */
        public boolean isWanted(long nowMillis) {
            return !cancelled && nowMillis < endMillis;
        }

        private Row with(FaultSpec changed, boolean cancel, @Nullable FaultStatus reported) {
            return new Row(id, worker, taskArn, changed, orderedAtMillis, endMillis, cancel, reported);
        }
    }

    /** Adds faults. Of one that exists, only the specification is replaced. */
    public record OrderFaults(List<Row> faults) implements Command {}

    /** Ends the faults whose ids begin with a prefix. */
    public record CancelFaults(String prefix) implements Command {}

    /** Deletes the faults whose ids begin with a prefix. */
    public record DeleteFaults(String prefix) implements Command {}

    /** Stores what a worker has reported of its own faults. */
    public record ReportFaults(WorkerId worker, List<FaultStatus> statuses) implements Command {}

    public static final Table<String, Row> TABLE = Table.of("ecs.faults", Row.class, Row::id);
    private static final Table<String, Present> BY_WORKER =
            TABLE.index("ecs.faults.worker", row -> row.worker() + " " + row.id());

    private WorkerFaults() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("ecs.orderFaults", FeatureLevel.V4, OrderFaults.class, WorkerFaults::order)
                .command("ecs.cancelFaults", FeatureLevel.V4, CancelFaults.class, WorkerFaults::cancel)
                .command("ecs.deleteFaults", FeatureLevel.V4, DeleteFaults.class, WorkerFaults::delete)
                .command("ecs.reportFaults", FeatureLevel.V4, ReportFaults.class, WorkerFaults::report);
    }

    public static List<Row> withPrefix(View view, String prefix) {
        return view.get(TABLE)
                .streamFrom(prefix)
                .map(Map.Entry::getValue)
                .takeWhile(row -> row.id().startsWith(prefix))
                .toList();
    }

    public static Stream<Row> of(View view, WorkerId worker) {
        String prefix = worker + " ";
        return view.get(BY_WORKER)
                .streamFrom(prefix)
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.startsWith(prefix))
                .flatMap(key -> Stream.ofNullable(view.get(TABLE, key.substring(prefix.length()))));
    }

    /** Whether a worker's report would change a row. */
    public static boolean isNew(View view, WorkerId worker, FaultStatus status) {
        Row row = view.get(TABLE, status.id());
        return row != null && row.worker().equals(worker) && !row.isOver() && !status.equals(row.status());
    }

    private static Reply order(Tx tx, OrderFaults command) {
        for (Row row : command.faults()) {
            Row old = tx.get(TABLE, row.id());
            tx.put(TABLE, old == null ? row : old.with(row.spec(), old.cancelled(), old.status()));
        }
        return Reply.DONE;
    }

    private static Reply cancel(Tx tx, CancelFaults command) {
        withPrefix(tx, command.prefix()).forEach(row -> tx.put(TABLE, row.with(row.spec(), true, row.status())));
        return Reply.DONE;
    }

    private static Reply delete(Tx tx, DeleteFaults command) {
        withPrefix(tx, command.prefix()).forEach(row -> tx.remove(TABLE, row.id()));
        return Reply.DONE;
    }

    private static Reply report(Tx tx, ReportFaults command) {
        for (FaultStatus status : command.statuses()) {
            Row row = tx.get(TABLE, status.id());
            if (row != null && isNew(tx, command.worker(), status)) {
                tx.put(TABLE, row.with(row.spec(), row.cancelled(), status));
            }
        }
        return Reply.DONE;
    }
}
