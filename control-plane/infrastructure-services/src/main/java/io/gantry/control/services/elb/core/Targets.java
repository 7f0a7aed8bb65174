package io.gantry.control.services.elb.core;

import io.gantry.common.check.Check;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.elb.core.TargetRow.Health;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Registers and drains targets, and stores their health. Only changes of health enter the log. */
public final class Targets {
    public static final Table<String, TargetRow> TABLE = Table.of("elb.targets", TargetRow.class, TargetRow::key);

    private static final Table<String, Present> BY_OWNER =
            TABLE.index("elb.targets.byOwner", row -> row.owner() == null ? null : row.owner() + ' ' + row.key());

    private static final String DELAY_ATTRIBUTE = "deregistration_delay.timeout_seconds";
    private static final int DEFAULT_DELAY_SECONDS = 300;

    /** Stores what the data planes of a balancer agree on. */
    public record ReportHealth(List<TargetReport> reports) implements Command {}

    enum Expiry implements Deadline.Kind {
        END_TARGET_DRAIN
    }

    private Targets() {}

    static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("elb.reportHealth", FeatureLevel.V2, ReportHealth.class, Targets::report)
                .deadline(Expiry.END_TARGET_DRAIN, Targets::endDrain);
    }

    public static Stream<TargetRow> ofGroup(View view, String groupArn) {
        String prefix = groupArn + ' ';
        return view.get(TABLE)
                .streamFrom(prefix)
                .takeWhile(entry -> entry.getKey().startsWith(prefix))
                .map(Map.Entry::getValue);
    }

    public static Map<TargetRow.Health, Long> countByHealth(View view, String groupArn) {
        return ofGroup(view, groupArn).collect(Collectors.groupingBy(TargetRow::health, Collectors.counting()));
    }

    /** The targets of a task. */
    public static Stream<TargetRow> ofOwner(View view, String owner) {
        String prefix = owner + ' ';
        return view.get(BY_OWNER)
                .streamFrom(prefix)
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.startsWith(prefix))
                .map(key -> Check.present(view.get(TABLE, key.substring(prefix.length())), key));
    }

    /** Registers a target, unless the same owner has it registered and it is not draining. */
    public static void register(
            Tx tx, String groupArn, String id, int port, String address, boolean inVpc, @Nullable String owner) {
        TargetRow old = tx.get(TABLE, TargetRow.key(groupArn, id, port));
        if (old != null && old.health() != Health.DRAINING && (owner == null || owner.equals(old.owner()))) {
            return;
        }
        if (old != null) {
            remove(tx, old);
        }
        tx.put(
                TABLE,
                new TargetRow(
                        groupArn,
                        id,
                        port,
                        address,
                        inVpc,
                        owner,
                        tx.sequence(),
                        Health.INITIAL,
                        null,
                        null,
                        tx.nowMillis()));
    }

    /** Stops new requests to a target, and removes it after its group's deregistration delay at the latest. */
    public static void drain(Tx tx, TargetRow target) {
        if (target.health() != Health.DRAINING) {
            tx.put(TABLE, target.with(Health.DRAINING, null, null, tx.nowMillis()));
            tx.schedule(
                    tx.nowMillis() + delayMillis(tx, target.groupArn()),
                    Expiry.END_TARGET_DRAIN,
                    target.registrationKey());
        }
    }

    /** Removes a target at once, as when its task has stopped or its group is deleted. */
    public static void remove(Tx tx, TargetRow target) {
        tx.remove(TABLE, target.key());
    }

    /**
     * A group's deregistration delay. At least a second, so that data planes learn of the drain before the target is
     * stopped.
     */
    public static long delayMillis(View view, String groupArn) {
        Resource<ElbState.GroupRow> group = ElbState.GROUPS.find(view, groupArn);
        String seconds = group == null ? null : group.model().attributes().get(DELAY_ATTRIBUTE);
        return Math.max(1, seconds == null ? DEFAULT_DELAY_SECONDS : Integer.parseInt(seconds)) * 1_000L;
    }

    private static void endDrain(Tx tx, String registrationKey) {
        TargetRow target = find(tx, registrationKey);
        if (target != null) {
            remove(tx, target);
        }
    }

    private static Reply report(Tx tx, ReportHealth command) {
        for (TargetReport report : command.reports()) {
            TargetRow target = find(tx, report.key());
            if (target != null && target.health() != Health.DRAINING) {
                Health health = report.healthy() ? Health.HEALTHY : Health.UNHEALTHY;
                tx.put(TABLE, target.with(health, report.reason(), report.description(), tx.nowMillis()));
            }
        }
        return Reply.DONE;
    }

    /** The target of a {@link TargetRow#registrationKey}; null if it was removed or registered anew. */
    public static @Nullable TargetRow find(View view, String registrationKey) {
        TargetRow target = view.get(TABLE, registrationKey.substring(0, Math.max(0, registrationKey.lastIndexOf(' '))));
        return target != null && target.registrationKey().equals(registrationKey) ? target : null;
    }
}
