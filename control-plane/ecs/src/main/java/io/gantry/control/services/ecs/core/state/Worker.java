package io.gantry.control.services.ecs.core.state;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Rewind;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Tag;

/**
 * A container instance.
 *
 * @param version counts changes, as ECS shows it
 * @param interruptAtMillis when its tasks are stopped as its capacity is taken back; 0 for never
 * @param claims room that is made and kept for tasks to come
 * @param drain the deadline and rate of its drain; null if none were given
 * @param impairment null unless its agent reports that it cannot run containers
 * @param failedStarts null if there are none; a proxy has those of its own account and region
 */
public record Worker(
        WorkerId id,
        String cluster,
        Status status,
        WorkerRegistration registration,
        WorkerLoad load,
        WorkerLink link,
        long version,
        long interruptAtMillis,
        List<Claim> claims,
        @Nullable Drain drain,
        @Nullable Impairment impairment,
        @Nullable FailedStarts failedStarts)
        implements Rewind.Row<Worker> {

    /** The attribute with the EC2 instance id, if it has one. */
    public static final String INSTANCE_ID_ATTRIBUTE = "gantry.ec2-instance-id";

    /** What operators call it. */
    public static final String NAME_ATTRIBUTE = "gantry.worker-name";

    public Worker {
        claims = List.copyOf(claims);
    }

    /** Decides whether tasks may be placed on the container instance. */
    public enum Status {
        ACTIVE,
        DRAINING,
        INACTIVE
    }

    /** The versions that the agent reported when it connected. */
    public record AgentVersion(
            @Nullable String version,
            @Nullable String hash,
            @Nullable String docker) {}

    /** A container instance that has just registered. */
    public static Worker registered(WorkerId id, String cluster, WorkerRegistration registration) {
        return new Worker(
                id,
                cluster,
                Status.ACTIVE,
                registration,
                WorkerLoad.NONE,
                WorkerLink.NEVER,
                1,
                0,
                List.of(),
                null,
                null,
                null);
    }

    public Map<String, String> attributes() {
        return registration.attributes();
    }

    /** Its EC2 instance id or, if it has none, the last part of its ARN. */
    public String instanceId() {
        return attributes().getOrDefault(INSTANCE_ID_ATTRIBUTE, id.toString());
    }

    public List<Tag> tags() {
        return registration.tags();
    }

    public Resources total() {
        return registration.total();
    }

    public List<HostPort> reservedPorts() {
        return registration.reservedPorts();
    }

    public long registeredAtMillis() {
        return registration.atMillis();
    }

    public @Nullable String clientToken() {
        return registration.clientToken();
    }

    public Resources used() {
        return load.used();
    }

    public List<HostPort> usedPorts() {
        return load.usedPorts();
    }

    public int running() {
        return load.tasks().running();
    }

    public int pending() {
        return load.tasks().pending();
    }

    /** Its tasks that should run, by their groups. */
    public Groups groups() {
        return load.groups();
    }

    public long session() {
        return link.session();
    }

    public @Nullable String node() {
        return link.node();
    }

    public @Nullable AgentVersion agent() {
        return link.agent();
    }

    public boolean connected() {
        return link.node() != null;
    }

    /** When its agent last went from disconnected to connected; 0 for never. */
    public long connectedAtMillis() {
        return link.connectedAtMillis();
    }

    /** When its agent last went from connected to disconnected; 0 for never. */
    public long disconnectedAtMillis() {
        return link.disconnectedAtMillis();
    }

    /** How long nothing had been heard of it when it was disconnected last. */
    public long silentMillis() {
        return link.silentMillis();
    }

    /** Whether it has been silent for so long that tasks on it are given up. */
    public boolean lost() {
        return link.lostAtMillis() != 0;
    }

    /** When it was declared lost; 0 unless it is. */
    public long lostAtMillis() {
        return link.lostAtMillis();
    }

    /** Whether it ends tasks whose lease is over, whatever happens. */
    public boolean leased() {
        return attributes().containsKey(AcsMessage.GantryLeaseMessage.CAPABILITY);
    }

    public boolean impaired() {
        return impairment != null;
    }

    /** Whether it keeps failing to start tasks that other workers start. */
    public boolean failing() {
        return failedStarts != null && failedStarts.overLimit();
    }

    /** Whether it is failing, and must not get a trial task now. */
    public boolean excluded(long nowMillis) {
        return failedStarts != null
                && failedStarts.overLimit()
                && (nowMillis < failedStarts.excludedUntilMillis() || pending() > 0);
    }

    public Worker with(@Nullable Impairment next) {
        return with(next, failedStarts);
    }

    public Worker with(@Nullable FailedStarts next) {
        return with(impairment, next);
    }

    @Override
    public Worker rewound(Rewind rewind) {
        return new Worker(
                id,
                cluster,
                status,
                registration,
                load,
                link.rewound(rewind),
                version,
                rewind.shift(interruptAtMillis),
                claims,
                drain,
                impairment,
                failedStarts == null ? null : failedStarts.rewound(rewind));
    }

    private Worker with(@Nullable Impairment nextImpairment, @Nullable FailedStarts nextStarts) {
        return new Worker(
                id,
                cluster,
                status,
                registration,
                load,
                link,
                version + 1,
                interruptAtMillis,
                claims,
                drain,
                nextImpairment,
                nextStarts);
    }

    public Resources free() {
        return total().minus(used());
    }

    /** Ids of its GPUs, in the order in which it named them. */
    public List<String> gpus() {
        return registration.gpus();
    }

    public List<String> usedGpus() {
        return load.usedGpus();
    }

    /** GPUs that no task has, in the order in which they are given out. */
    public List<String> freeGpus() {
        return gpus().isEmpty()
                ? List.of()
                : gpus().stream().filter(each -> !usedGpus().contains(each)).toList();
    }

    public boolean taken(HostPort port) {
        return usedPorts().contains(port) || reservedPorts().contains(port);
    }

    /** Sets aside what a task needs, and these GPUs. */
    public Worker reserving(Footprint footprint, Collection<String> gpus) {
        return next(status, registration, load.plus(footprint, gpus), link);
    }

    /** As it will be with one more task of a group, whichever GPUs that will get. */
    public Worker expecting(Footprint footprint, String group) {
        List<String> gpus = freeGpus();
        int gpuCount = Math.min(gpus.size(), footprint.gpus());
        WorkerLoad more = load.plus(footprint, gpus.subList(0, gpuCount));
        Worker next = next(status, registration, more.with(groups().plus(group)), link);
        return failedStarts == null ? next : next.with(failedStarts.duringTrial());
    }

    /** Gives back what a task had, and these GPUs. */
    public Worker releasing(Footprint footprint, Collection<String> gpus) {
        return next(status, registration, load.minus(footprint, gpus), link);
    }

    /** Moves one task from one count to another, which ECS does not count as a change. */
    public Worker counting(Task.Status before, Task.Status after) {
        return before == after ? this : uncounted(load.moving(before, after), claims);
    }

    /** Has so many tasks of each group, which ECS does not count as a change. */
    public Worker grouping(Groups groups) {
        return uncounted(load.with(groups), claims);
    }

    /** Keeps room for these tasks to come, and for no others. */
    public Worker claimed(List<Claim> next) {
        return next.equals(claims) ? this : uncounted(load, next);
    }

    private Worker uncounted(WorkerLoad nextLoad, List<Claim> nextClaims) {
        return new Worker(
                id,
                cluster,
                status,
                registration,
                nextLoad,
                link,
                version,
                interruptAtMillis,
                nextClaims,
                drain,
                impairment,
                failedStarts);
    }

    public Worker connected(long session, String holder, AgentVersion agent, long nowMillis) {
        return next(status, registration, load, link.begun(session, holder, agent, nowMillis));
    }

    /**
     * Its session is over.
     *
     * @param silentMillis how long nothing had been heard of it
     */
    public Worker disconnected(long nowMillis, long silentMillis) {
        return next(status, registration, load, link.ended(nowMillis, silentMillis));
    }

    /** Silent for so long that tasks on it are given up, until it connects again. */
    public Worker declaredLost(long nowMillis) {
        return next(status, registration, load, link.lost(nowMillis));
    }

    /** Takes it out of service for new tasks, or back into it, which ends any interruption. */
    public Worker becoming(Status next) {
        return next == Status.ACTIVE ? emptied(next, 0, null) : next(next, registration, load, link);
    }

    /** Its capacity is taken back at that time: it gets no more tasks. */
    public Worker interrupted(long atMillis) {
        return emptied(Status.DRAINING, atMillis, drain);
    }

    /** It is emptied so. */
    public Worker drained(Drain how) {
        return emptied(Status.DRAINING, interruptAtMillis, how);
    }

    private Worker emptied(Status next, long interruptAt, @Nullable Drain how) {
        return new Worker(
                id,
                cluster,
                next,
                registration,
                load,
                link,
                version + 1,
                interruptAt,
                claims,
                how,
                impairment,
                failedStarts);
    }

    public Worker deregistered(long nowMillis) {
        return next(Status.INACTIVE, registration, load, link.ended(nowMillis, 0));
    }

    /**
     * The same container instance, registered once more with what it is now. Its tasks keep what they have, even if it
     * should now have less, and it keeps its custom attributes.
     */
    public Worker reregistered(WorkerRegistration now) {
        return next(status, registration.renewed(now), load, link);
    }

    /** With other attributes. */
    public Worker having(Map<String, String> attributes) {
        return next(status, registration.having(attributes), load, link);
    }

    /** With other tags, which ECS does not count as a change. */
    public Worker tagged(List<Tag> tags) {
        WorkerRegistration other = registration.tagged(tags);
        return new Worker(
                id,
                cluster,
                status,
                other,
                load,
                link,
                version,
                interruptAtMillis,
                claims,
                drain,
                impairment,
                failedStarts);
    }

    private Worker next(Status status, WorkerRegistration registration, WorkerLoad load, WorkerLink link) {
        return new Worker(
                id,
                cluster,
                status,
                registration,
                load,
                link,
                version + 1,
                interruptAtMillis,
                claims,
                drain,
                impairment,
                failedStarts);
    }
}
