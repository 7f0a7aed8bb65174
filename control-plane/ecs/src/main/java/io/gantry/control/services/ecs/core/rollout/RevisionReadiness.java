package io.gantry.control.services.ecs.core.rollout;

/**
 * The readiness of each revision's tasks during a staged deployment.
 *
 * @param greenReady whether the new revision has all of its tasks, and they are healthy; only asked for while tasks are
 *     to come
 * @param blueReady whether the earlier one has, likewise
 * @param greenGone whether the new one has no tasks
 * @param blueGone whether the earlier one has none
 * @param othersGone whether all further ones have none
 */
public record RevisionReadiness(
        boolean greenReady, boolean blueReady, boolean greenGone, boolean blueGone, boolean othersGone) {}
