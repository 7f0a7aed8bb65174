package io.gantry.control.services.autoscaling.core;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.autoscaling.model.Activity;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.ScalingActivityStatusCode;

/**
 * An Auto Scaling group with its machines.
 *
 * @param spec without instances
 * @param activities the newest first
 * @param cause why the desired capacity is what it is
 * @param sequence counts activities; ids derive from it
 * @param failures launches that have failed since the last one that succeeded
 * @param retryAtMillis no machine is launched before then
 */
public record StoredGroup(
        AutoScalingGroup spec,
        List<Machine> machines,
        List<Activity> activities,
        String cause,
        long sequence,
        int failures,
        long retryAtMillis,
        GroupAutomation automation) {
    /** The status of a group that is deleted once its machines are terminated. */
    public static final String DELETING = "Delete in progress";

    private static final int MAX_ACTIVITIES = 100;
    private static final int MAX_TEXT_LENGTH = 1_023;
    private static final long FIRST_RETRY_MILLIS = 15_000;
    private static final int MAX_RETRY_DOUBLINGS = 6;

    public StoredGroup {
        machines = List.copyOf(machines);
        activities = List.copyOf(activities);
        automation = Objects.requireNonNullElse(automation, GroupAutomation.NONE);
    }

    public static StoredGroup created(AutoScalingGroup spec) {
        return new StoredGroup(
                spec,
                List.of(),
                List.of(),
                "A user request created the group with a desired capacity of " + spec.desiredCapacity() + '.',
                0,
                0,
                0,
                GroupAutomation.NONE);
    }

    public String name() {
        return spec.autoScalingGroupName();
    }

    public boolean deleting() {
        return DELETING.equals(spec.status());
    }

    public boolean isSuspended(String process) {
        return !deleting()
                && spec.suspendedProcesses().stream()
                        .anyMatch(each -> each.processName().equals(process));
    }

    public List<Machine> activeMachines() {
        return machines.stream().filter(Machine::active).toList();
    }

    /** The units of the desired capacity that a machine provides. */
    public int weightOf(MachineSpec machine) {
        var mixed = spec.mixedInstancesPolicy();
        return mixed == null
                ? 1
                : mixed.launchTemplate().overrides().stream()
                        .filter(each ->
                                machine.instanceType().equals(each.instanceType()) && each.weightedCapacity() != null)
                        .mapToInt(each -> Integer.parseInt(each.weightedCapacity()))
                        .findFirst()
                        .orElse(1);
    }

    /** The weight of the active machines. */
    public int capacity() {
        return activeMachines().stream()
                .mapToInt(machine -> weightOf(machine.spec()))
                .sum();
    }

    public StoredGroup withAutomation(GroupAutomation changed) {
        return new StoredGroup(spec, machines, activities, cause, sequence, failures, retryAtMillis, changed);
    }

    /** Terminates the machines, after which the controller removes the group. */
    public StoredGroup markedForDeletion() {
        StoredGroup empty = resized(0, "A user request to delete the group");
        return empty.configured(
                empty.spec().toBuilder().minSize(0).maxSize(0).status(DELETING).build());
    }

    public Map<String, String> tags() {
        var tags = new TreeMap<String, String>();
        spec.tags().forEach(tag -> tags.put(tag.key(), tag.value()));
        return tags;
    }

    /** With another configuration, which may repair failed launches: they are retried at once. */
    public StoredGroup configured(AutoScalingGroup next) {
        return new StoredGroup(next, machines, activities, cause, sequence, failures, 0, automation);
    }

    /** With another desired capacity; {@code actor} is the subject of the sentence that says why. */
    public StoredGroup resized(int desired, String actor) {
        if (desired == spec.desiredCapacity()) {
            return this;
        }
        String why = "%s changed the desired capacity from %d to %d.".formatted(actor, spec.desiredCapacity(), desired);
        return new StoredGroup(
                spec.toBuilder().desiredCapacity(desired).build(),
                machines,
                activities,
                why,
                sequence,
                failures,
                retryAtMillis,
                automation);
    }

    /** Replaces the machine of the same id. */
    public StoredGroup with(Machine changed) {
        return withMachines(machines.stream()
                .map(each -> each.id().equals(changed.id()) ? changed : each)
                .toList());
    }

    /** Begins to drain and terminate a machine. */
    public StoredGroup terminating(Machine machine, String why, long nowMillis) {
        StoredGroup group = machine.phase() == Machine.Phase.IN_SERVICE
                ? this
                : finished(machine.activityId(), ScalingActivityStatusCode.CANCELLED, why, nowMillis);
        group = group.begun("Terminating EC2 instance: " + machine.id(), why, nowMillis);
        return group.with(machine.entering(Machine.Phase.DRAINING, nowMillis, group.newestActivityId()));
    }

    StoredGroup withMachines(List<Machine> next) {
        return new StoredGroup(spec, next, activities, cause, sequence, failures, retryAtMillis, automation);
    }

    StoredGroup launchFailed(long nowMillis) {
        return new StoredGroup(
                spec,
                machines,
                activities,
                cause,
                sequence,
                failures + 1,
                nowMillis + (FIRST_RETRY_MILLIS << Math.min(failures, MAX_RETRY_DOUBLINGS)),
                automation);
    }

    StoredGroup launchSucceeded() {
        return new StoredGroup(spec, machines, activities, cause, sequence, 0, 0, automation);
    }

    String newestActivityId() {
        return activities.getFirst().activityId();
    }

    StoredGroup begun(String description, String why, long nowMillis) {
        Instant now = Instant.ofEpochMilli(nowMillis);
        var activity = Activity.builder()
                .activityId(new UUID(spec.autoScalingGroupARN().hashCode(), sequence).toString())
                .autoScalingGroupName(name())
                .description(description)
                .cause(truncated(why))
                .startTime(now)
                .statusCode(ScalingActivityStatusCode.IN_PROGRESS)
                .progress(30)
                .build();
        return new StoredGroup(
                spec,
                machines,
                Stream.concat(Stream.of(activity), activities.stream())
                        .limit(MAX_ACTIVITIES)
                        .toList(),
                cause,
                sequence + 1,
                failures,
                retryAtMillis,
                automation);
    }

    StoredGroup finished(
            String activityId, ScalingActivityStatusCode status, @Nullable String message, long nowMillis) {
        return changing(
                activityId,
                activity -> activity.statusCode(status)
                        .statusMessage(message == null ? null : truncated(message))
                        .progress(100)
                        .endTime(Instant.ofEpochMilli(nowMillis)));
    }

    StoredGroup reporting(String activityId, String message) {
        return changing(activityId, activity -> activity.statusMessage(truncated(message)));
    }

    /** A finished activity never changes. */
    private StoredGroup changing(String activityId, Consumer<Activity.Builder> change) {
        List<Activity> next = activities.stream()
                .map(each -> each.activityId().equals(activityId) && each.endTime() == null ? each.copy(change) : each)
                .toList();
        return new StoredGroup(spec, machines, next, cause, sequence, failures, retryAtMillis, automation);
    }

    private static String truncated(String text) {
        return text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH));
    }
}
