package io.gantry.simulator.forecast;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmState;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.check.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Derives a timeline of scaling activities, alarms and completed drains from applied commands. */
final class Activities {
    private final LongSupplier seconds;
    private final List<Report.Activity> all = new ArrayList<>();
    private final Set<WorkerId> draining = new TreeSet<>();

    Activities(LongSupplier seconds) {
        this.seconds = seconds;
    }

    void applied(Step step) {
        changes(step, ScalingState.ACTIVITIES, (before, after) -> {
            if (before == null) {
                String service = after.resourceId().substring(after.resourceId().indexOf('/') + 1);
                add("service " + service, after.description().replaceFirst("\\.$", "") + " (" + after.cause() + ")");
            }
        });
        changes(step, AutoScalingState.GROUPS, this::group);
        changes(step, Alarms.TYPE, this::alarm);
        drains(step);
    }

    private static <M> void changes(Step step, ResourceType<M> type, BiConsumer<@Nullable M, M> changed) {
        var before = step.before().state().get(type.table());
        step.after().state().get(type.table()).forEachChange(before, (id, after) -> {
            Resource<M> old = before.get(id);
            if (after != null) {
                changed.accept(old == null ? null : old.model(), after.model());
            }
        });
    }

    private void group(@Nullable StoredGroup before, StoredGroup after) {
        if (before == null) {
            return;
        }
        String subject = "Auto Scaling group " + after.name();
        int desired = after.spec().desiredCapacity();
        if (desired != before.spec().desiredCapacity()) {
            add(subject, "Setting desired capacity to " + desired);
        }
        if (after.failures() > before.failures()) {
            after.activities().stream()
                    .filter(each -> each.statusCodeAsString().equals("Failed"))
                    .findFirst()
                    .ifPresent(each -> add(subject, "A launch failed: " + each.statusMessage()));
        }
        Map<String, Machine.Phase> phases =
                before.machines().stream().collect(Collectors.toMap(Machine::id, Machine::phase));
        for (Machine machine : after.machines()) {
            String phase = switch (machine.phase()) {
                case JOINING, AWAITING_CLUSTER -> "booting";
                case IN_SERVICE -> "in service";
                case TERMINATING -> phases.get(machine.id()) == Machine.Phase.LAUNCHING ? null : "terminated";
                case LAUNCHING, DRAINING -> null;
            };
            if (phase != null && machine.phase() != phases.get(machine.id())) {
                add(
                        subject,
                        "%s in %s is %s".formatted(machine.id(), machine.spec().zone(), phase));
            }
        }
    }

    /** Leaves out changes between OK and INSUFFICIENT_DATA, as most metrics are not simulated. */
    private void alarm(@Nullable AlarmRow before, AlarmRow after) {
        if (before != null && (before.state() == AlarmState.ALARM) != (after.state() == AlarmState.ALARM)) {
            add("alarm " + after.name(), "The state is " + after.state());
        }
    }

    private void drains(Step step) {
        ClusterState state = step.after();
        state.workers().forEachChange(step.before().workers(), (id, worker) -> {
            Worker old = step.before().workers().get(id);
            if (worker == null || worker.status() != Worker.Status.DRAINING) {
                draining.remove(id);
            } else if (old != null && old.status() != Worker.Status.DRAINING) {
                draining.add(id);
            }
        });
        for (WorkerId id : List.copyOf(draining)) {
            if (state.aliveOn(id).findAny().isEmpty()) {
                draining.remove(id);
                Worker worker = Check.present(state.workers().get(id), id);
                add(
                        "container instance " + worker.attributes().getOrDefault(Machines.NAME, id.toString()),
                        "Drained; its last task has stopped");
            }
        }
    }

    private void add(String subject, String what) {
        all.add(new Report.Activity(seconds.getAsLong(), subject, what));
    }

    List<Report.Activity> all() {
        return all;
    }
}
