package io.gantry.control.services.engines.core;

/**
 * What the owner of a server has asked for, besides its settings.
 *
 * @param activity its status until the server has caught up
 * @param restarts counts the reboots
 * @param failovers counts the forced failovers
 */
public record Intent(Goal goal, String activity, int restarts, int failovers) {
    public static final Intent CREATE = new Intent(Goal.RUNNING, "creating", 0, 0);

    /** The state that a server is to reach. */
    public enum Goal {
        RUNNING,
        STOPPED,
        DELETED
    }

    public Intent to(Goal next, String status) {
        return new Intent(next, status, restarts, failovers);
    }

    /** A server that needs a final snapshot stops first. */
    public Intent deleted(boolean afterSnapshot) {
        return to(afterSnapshot ? Goal.STOPPED : Goal.DELETED, "deleting");
    }

    public boolean deleting() {
        return activity.equals("deleting");
    }

    public Intent restarted(String status) {
        return new Intent(goal, status, restarts + 1, failovers);
    }

    public Intent failedOver() {
        return new Intent(goal, "rebooting", restarts, failovers + 1);
    }
}
