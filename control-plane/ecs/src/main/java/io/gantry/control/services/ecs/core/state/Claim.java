package io.gantry.control.services.ecs.core.state;

/**
 * Capacity of a container instance that is reserved for a task which preempted lower-priority ones or whose volume is
 * moving, so that no other task takes it first.
 *
 * @param group of the task
 * @param footprint what it will take
 * @param priority of the task: more important ones may take the room all the same
 * @param untilMillis when it is kept no longer
 */
public record Claim(String group, Footprint footprint, int priority, long untilMillis) {

    /** The priority of a claim for a task whose volume is moving, which no other task can exceed. */
    public static final int MOVE_PRIORITY = Integer.MAX_VALUE;

    public boolean isMove() {
        return priority == MOVE_PRIORITY;
    }

    /** Whether the room is kept from a task. */
    public boolean holdsFrom(String otherGroup, int otherPriority, long nowMillis) {
        return nowMillis < untilMillis && !group.equals(otherGroup) && otherPriority <= priority;
    }
}
